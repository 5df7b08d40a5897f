import { setTimeout as sleep } from 'node:timers/promises';
import { addAbortListener } from 'node:events';
import { appendTo } from '../../base/collections/maps.ts';
import { ChaosError, errorMessage } from '../../base/errors/chaos-error.ts';
import { DEFAULT_START_INTERVAL_S, HEALTH_CHECK_DEFAULTS } from '../../model/service/health-check.ts';
import type { ImageStartPlan } from '../../model/service/service.ts';
import { formatCommandFailure } from './shell/command-failures.ts';
import type { LabContext, LabEvent, NodeExecOptions } from './lab.ts';
import { COMMAND_SERVICE, applyNodeCommand } from './node-command.ts';
import { startServices, type ServiceNode } from './supervise/node-services.ts';
import { setAddresses } from './network/set-addresses.ts';
import type { DnsSettings, TopologyNode, WaitFor } from '../../model/topology/topology.ts';

/**
 * Tracks the startup stage that each node has reached, so that other nodes can wait for it (`stages.*.wait-for` in the
 * lab file).
 */
export class StartupStageTracker {
  readonly #reached = new Set<string>();
  readonly #waitersByStage = new Map<string, (() => void)[]>();
  readonly #awaited: ReadonlySet<string>;

  constructor(nodes: readonly TopologyNode[]) {
    this.#awaited = new Set(nodes.flatMap(({ settings }) => (settings?.waitFor ?? []).map(stageKey)));
  }

  isAwaited(node: string, state: WaitFor['until']): boolean {
    return this.#awaited.has(stageKey({ node, until: state }));
  }

  markReached(node: string, state: WaitFor['until']): void {
    const key = stageKey({ node, until: state });
    this.#reached.add(key);
    for (const resolve of this.#waitersByStage.get(key) ?? []) resolve();
    this.#waitersByStage.delete(key);
  }

  async wait(wait: Pick<WaitFor, 'node' | 'until'>, signal: AbortSignal): Promise<void> {
    const key = stageKey(wait);
    if (this.#reached.has(key)) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    using _listener = addAbortListener(signal, () => reject(signal.reason));
    appendTo(this.#waitersByStage, key, resolve);
    await promise;
  }
}

function stageKey({ node, until }: Pick<WaitFor, 'node' | 'until'>): string {
  return `${node} ${until}`;
}

/**
 * Starts a node when the lab starts. It waits for other nodes, runs the daemons and `exec` lines, and waits for the
 * health check.
 */
export async function startNodeInStages(
  node: ServiceNode,
  startPlan: ImageStartPlan,
  context: LabContext,
  stages: StartupStageTracker,
): Promise<void> {
  const { waitFor = [], startupDelayS = 0 } = node.topology.settings ?? {};
  const { signal } = context;
  setAddresses(node);
  const waitBefore = async (stage: WaitFor['before']): Promise<void> => {
    for (const wait of waitFor) if (wait.before === stage) await stages.wait(wait, signal);
  };
  await waitBefore('created');
  const delayMs = startupDelayS * 1000 + (context.getStartOffsetMs?.(node.name) ?? 0);
  if (delayMs > 0) await sleep(delayMs, undefined, { signal });
  stages.markReached(node.name, 'created');
  await waitBefore('linked');
  stages.markReached(node.name, 'linked');
  await waitBefore(undefined);
  const onEvent = (event: LabEvent): void => {
    if (event.type === 'service-exited' && event.service === COMMAND_SERVICE) stages.markReached(node.name, 'exited');
    context.onEvent(event);
  };
  await startNodeServices(node, startPlan, { ...context, onEvent });
  stages.markReached(node.name, 'configured');
  await waitUntilHealthy(node, startPlan, signal, stages.isAwaited(node.name, 'healthy'));
  stages.markReached(node.name, 'healthy');
}

/** Starts a node's daemons and `exec` lines after a power loss, without waiting for other nodes. */
export async function restartNodeServices(
  node: ServiceNode,
  startPlan: ImageStartPlan,
  context: LabContext,
): Promise<void> {
  setAddresses(node);
  // Nodes are powered on again at the end of a run, so the run's abort signal must not cancel this.
  const { signal } = new AbortController();
  await startNodeServices(node, startPlan, { ...context, signal });
  if (node.power?.isOn !== false) context.afterRestart?.(node.name);
  await waitUntilHealthy(node, startPlan, signal);
}

function startNodeServices(node: ServiceNode, startPlan: ImageStartPlan, context: LabContext): Promise<void> {
  return startServices(node, applyNodeCommand(node, startPlan, context), context);
}

/**
 * Repeats the node's health check until it succeeds. As in containerlab, a check that only the image declares is ignored
 * unless another node waits for it.
 * @throws ChaosError 'lab-failed' after `retries` failures, not counting those in the start period (as in Docker)
 */
async function waitUntilHealthy(
  node: ServiceNode,
  { healthcheck: imageCheck }: ImageStartPlan,
  signal: AbortSignal,
  isAwaited = false,
): Promise<void> {
  const labCheck = node.topology.settings?.healthcheck;
  const merged = { ...HEALTH_CHECK_DEFAULTS, ...imageCheck, ...labCheck };
  const { argv, intervalS, timeoutS, retries, startPeriodS, startIntervalS, ...execOptions } = merged;
  if (argv.length === 0 || (labCheck === undefined && !isAwaited)) return;
  const startS = process.uptime();
  for (let attempt = 0, failures = 0; ; attempt++) {
    const problem = await checkHealth(node, argv, { ...execOptions, timeoutMs: timeoutS * 1000 });
    if (problem === undefined) return;
    // Docker makes its first test only after one interval.
    const isStarting = process.uptime() - startS < startPeriodS;
    if (attempt > 0 && !isStarting) failures++;
    if (failures >= retries) {
      throw new ChaosError('lab-failed', `node '${node.name}' is unhealthy: ${problem}`, {
        hint:
          labCheck?.argv === undefined
            ? "this is the image's HEALTHCHECK; override its timing or its test with the node's healthcheck in the lab file"
            : "check the node's healthcheck in the lab file",
      });
    }
    const delayS = isStarting ? (startIntervalS ?? Math.min(intervalS, DEFAULT_START_INTERVAL_S)) : intervalS;
    await sleep(delayS * 1000, undefined, { signal });
  }
}

/** Returns the failure, or undefined if the node is healthy. */
async function checkHealth(
  node: ServiceNode,
  argv: readonly string[],
  options: NodeExecOptions,
): Promise<string | undefined> {
  try {
    const result = await node.exec(argv, options);
    return result.code === 0 ? undefined : formatCommandFailure(result);
  } catch (error) {
    return errorMessage(error);
  }
}

/** Returns the resolv.conf(5) for a node's `dns` settings. */
export function createDnsFiles(dns: DnsSettings | undefined): Readonly<Record<string, string>> {
  if (dns === undefined) return {};
  const { servers, search, options } = dns;
  const lines = [
    ...servers.map((server) => `nameserver ${server}`),
    ...(search.length > 0 ? [`search ${search.join(' ')}`] : []),
    ...(options.length > 0 ? [`options ${options.join(' ')}`] : []),
  ];
  return { '/etc/resolv.conf': `${lines.join('\n')}\n` };
}
