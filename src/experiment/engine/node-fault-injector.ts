import type { TimeSpan } from '../../base/collections/time-span.ts';
import { maxOf, minOf, unique } from '../../base/collections/lists.ts';
import { errorMessage } from '../../base/errors/chaos-error.ts';
import { formatFaultName, parseFaultName } from '../../plugins/fault/fault-name.ts';
import type { NodeChange } from './timeline/boundaries.ts';
import type { EffectCheck, MissingEffect, SampledOutage } from '../../plugins/fault/inject.ts';
import type { PlannedFault } from '../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../plugins/fault/registry.ts';
import { loadNodeFault, startNodeFault } from '../../plugins/fault/start-node-fault-runtime.ts';
import type { StartedLab } from '../../lab/drivers/lab.ts';
import type { PlannedStep } from '../plan/plan.ts';
import type { UndoJournal } from '../../lab/undo/journal.ts';
import { KeyedMutex } from '../../lab/undo/keyed-mutex.ts';
import type { LinkNamespace } from '../../lab/wire/link-namespace.ts';
import type { EventLog } from './event-log.ts';
import { NetworkRepair, REPAIR_JOURNAL_OWNER } from './network-repair.ts';
import { LAB_JOURNAL_OWNER } from './lab-lifecycle.ts';
import type { EngineUndoContext } from './engine-undo-context.ts';

export interface NodeFaultInjectorContext {
  readonly linkNamespace: LinkNamespace;
  readonly log: EventLog;
  readonly journal: UndoJournal;
  readonly undoContext: Pick<EngineUndoContext, 'findExitedRestarts' | 'findRestartDifferences' | 'lab'>;
  readonly beforeFault: (node: string, fault: PlannedFault) => void;
  /** Called when a fault has paused processes of a node. Returns the function to call just before they resume. */
  readonly onPause: (node: string) => () => void;
  readonly sampleOutage: (node: string) => SampledOutage;
}

/**
 * Injects and reverts node faults, and logs their timing and the resulting node state. Changes to one node run in
 * order, and changes to different nodes run concurrently.
 */
export class NodeFaultInjector {
  readonly #context: NodeFaultInjectorContext;
  readonly #nodeMutex = new KeyedMutex();
  /** The checks that verify the effect of each active fault, keyed by the fault's owner name in the undo journal. */
  readonly #effectChecks = new Map<string, EffectCheck[]>();
  /** The results of `onPause`, keyed like the effect checks. */
  readonly #resumeHooks = new Map<string, () => void>();
  /** The scheduled time of each fault's latest injection, by the fault's name. */
  readonly #scheduledStarts = new Map<string, number>();
  /** The restart failures that were already logged. */
  readonly #reportedNotRecovered = new Set<string>();
  #networkRepair: NetworkRepair | undefined;

  constructor(context: NodeFaultInjectorContext) {
    this.#context = context;
  }

  /**
   * Injects or reverts the node faults that change at a step boundary. A failure is logged and fails the fault
   * verification, but does not end the run. `scheduledNs` is an absolute lab time.
   */
  async apply(
    changes: readonly NodeChange[],
    scheduledNs: number,
    lab: StartedLab,
    signal: AbortSignal,
  ): Promise<void> {
    await Promise.all(
      changes.map(async (change) => {
        const parts = splitByNode(change);
        const { faultName, isInjection } = change;
        if (isInjection) this.#scheduledStarts.set(faultName, scheduledNs);
        const results = isInjection
          ? await this.#inject(parts, lab, signal)
          : await this.#verifyAndHeal(parts, scheduledNs - (this.#scheduledStarts.get(faultName) ?? scheduledNs));
        this.#log(change, scheduledNs, results);
      }),
    );
  }

  /**
   * Resolves when the one-off faults of a step have finished. Their effect checks wait for the work that continues after
   * the injection, such as a slow shutdown or a downtime. The end of the step runs them again and logs the results.
   */
  async waitUntilDone(step: Pick<PlannedStep, 'id' | 'faults'>): Promise<void> {
    const parts = step.faults.flatMap((fault, index) =>
      splitByNode({ faultName: formatFaultName(step, index), fault }),
    );
    await Promise.allSettled(
      parts.map(async ({ node, owner }) => {
        await this.#nodeMutex.runExclusive([node], () => Promise.resolve());
        for (const check of this.#effectChecks.get(owner) ?? []) await check(Infinity);
      }),
    );
  }

  /**
   * Imports the code of the steps' fault kinds in advance, because importing it later would delay the timeline. In
   * an existing lab, it also saves the configuration that they can destroy.
   */
  async prepare(steps: readonly PlannedStep[]): Promise<void> {
    const kinds = new Set(steps.flatMap(({ faults }) => faults.map(({ kind }) => kind)));
    for (const kind of kinds) await loadNodeFault(kind);
    const { lab } = this.#context.undoContext;
    if (lab?.topology.attached === undefined || lab.topology.attached.deploy !== undefined) return;
    if (steps.some(({ faults }) => faults.some(dropsCarrier))) this.#networkRepair ??= new NetworkRepair(lab);
  }

  /**
   * Undoes everything except the lab itself, and logs the failures. Call it at the end of every run, even a failed one.
   */
  async undoAll(): Promise<void> {
    const { linkNamespace, log, journal, undoContext } = this.#context;
    const { failures, notRecovered, notReady } = await journal.undoAll(LAB_JOURNAL_OWNER, REPAIR_JOURNAL_OWNER);
    const repairs = await journal.undo(REPAIR_JOURNAL_OWNER);
    for (const message of repairs.messages) log.add(linkNamespace.now(), { type: 'notice', key: 'cleanup', message });
    const differences = await undoContext.findRestartDifferences();
    this.#logNotRecovered(notRecovered);
    for (const { message, ...restart } of await undoContext.findExitedRestarts()) {
      log.add(linkNamespace.now(), { type: 'not-back', what: [message], restart });
    }
    const problems = [...failures, ...notReady, ...differences, ...repairs.failures];
    if (problems.length > 0) log.add(linkNamespace.now(), { type: 'not-undone', what: problems });
  }

  #logNotRecovered(texts: readonly string[]): void {
    const { linkNamespace, log } = this.#context;
    const messages = texts.filter((text) => !this.#reportedNotRecovered.has(text));
    for (const text of messages) this.#reportedNotRecovered.add(text);
    if (messages.length > 0) log.add(linkNamespace.now(), { type: 'not-back', what: messages });
  }

  /** Injects a fault into all of its nodes, or rolls it back in all of them. */
  async #inject(
    parts: readonly NodeFaultPart[],
    lab: StartedLab,
    signal: AbortSignal,
  ): Promise<readonly NodeFaultPartResult[]> {
    const { journal, linkNamespace } = this.#context;
    const now = (): number => linkNamespace.now();
    const requestedNs = now();
    const results = await this.#forEachPart(parts, async ({ node, owner, fault }) => {
      const undo = journal.scope(owner, signal);
      const checks: EffectCheck[] = [createLateStartCheck(node, requestedNs, now)];
      this.#effectChecks.set(owner, checks);
      try {
        signal.throwIfAborted();
        this.#context.beforeFault(node, fault);
        if (dropsCarrier(fault))
          await this.#networkRepair?.journal(fault.target, journal.scope(REPAIR_JOURNAL_OWNER, signal));
        const message = await startNodeFault({
          fault,
          allNodes: parts.map((part) => part.node),
          lab,
          undo,
          signal,
          now,
          verifyEffect: (check) => void checks.push(check),
          reportPause: () => void this.#resumeHooks.set(owner, this.#context.onPause(node)),
          reportNotice: (key, text) => this.#context.log.add(now(), { type: 'notice', node, key, message: text }),
          sampleOutage: () => this.#context.sampleOutage(node),
          reportNotRecovered: (text) => this.#logNotRecovered([text]),
        });
        return { messages: [message], problems: [] };
      } catch (error) {
        return { messages: [], problems: [prefixWithNode(node, errorMessage(error))] };
      }
    });
    signal.throwIfAborted();
    if (results.every(({ problems }) => problems.length === 0)) return results;
    for (const { owner } of parts) this.#effectChecks.delete(owner);
    const undone = await this.#forEachPart(parts, ({ owner }) => this.#undo(owner));
    return [...results, ...undone].map((result) => ({ ...result, messages: [] }));
  }

  /** Checks whether an active fault had an effect, and then heals it. */
  #verifyAndHeal(parts: readonly NodeFaultPart[], activeNs: number): Promise<readonly NodeFaultPartResult[]> {
    return this.#forEachPart(parts, async ({ owner }) => {
      const noEffectReasons: MissingEffect[] = [];
      for (const check of this.#effectChecks.get(owner) ?? []) {
        try {
          noEffectReasons.push(...[(await check(activeNs)) ?? []].flat());
        } catch (error) {
          noEffectReasons.push(`its effect could not be verified: ${errorMessage(error)}`);
        }
      }
      return { ...(await this.#undo(owner)), noEffectReasons };
    });
  }

  async #undo(owner: string): Promise<Pick<NodeFaultPartResult, 'messages' | 'problems'>> {
    this.#resumeHooks.get(owner)?.();
    this.#resumeHooks.delete(owner);
    const { messages, failures, notRecovered, notReady } = await this.#context.journal.undo(owner);
    this.#logNotRecovered(notRecovered);
    // Programs that are not ready yet are checked again at the end of the run.
    return { messages: [...messages, ...notReady], problems: failures };
  }

  #forEachPart(
    parts: readonly NodeFaultPart[],
    body: (part: NodeFaultPart) => Promise<Omit<NodeFaultPartResult, 'fromNs' | 'toNs'>>,
  ): Promise<readonly NodeFaultPartResult[]> {
    const { linkNamespace } = this.#context;
    return Promise.all(
      parts.map((part) =>
        this.#nodeMutex.runExclusive([part.node], async () => {
          const fromNs = linkNamespace.now();
          return { ...(await body(part)), fromNs, toNs: linkNamespace.now() };
        }),
      ),
    );
  }

  #log({ faultName, isInjection }: NodeChange, scheduledNs: number, results: readonly NodeFaultPartResult[]): void {
    const { linkNamespace, log } = this.#context;
    const nowNs = linkNamespace.now();
    const { step, index } = parseFaultName(faultName);
    const noEffectReasons = results.flatMap((each) => each.noEffectReasons ?? []);
    const unheeded = noEffectReasons.map((reason) =>
      typeof reason === 'string' ? reason : 'idle' in reason ? reason.idle : reason.partial,
    );
    const idle = noEffectReasons.flatMap((reason) =>
      typeof reason !== 'string' && 'idle' in reason ? reason.idle : [],
    );
    const partial = noEffectReasons.flatMap((reason) =>
      typeof reason !== 'string' && 'partial' in reason ? reason.partial : [],
    );
    log.add(nowNs, {
      type: 'node-fault',
      step,
      fault: index,
      edge: isInjection ? 'on' : 'off',
      scheduled: scheduledNs,
      from: Math.min(nowNs, minOf(results.map(({ fromNs }) => fromNs))),
      to: Math.max(maxOf(results.map(({ toNs }) => toNs)), results.length === 0 ? nowNs : 0),
      readBack: results.flatMap(({ messages }) => messages).join('; '),
      problems: results.flatMap(({ problems }) => problems),
      ...(unheeded.length > 0 && { unheeded }),
      ...(idle.length > 0 && { idle }),
      ...(partial.length > 0 && { partial }),
    });
  }
}

/** An ordinary change to a node, such as a vtysh command, takes less time. */
const MAX_START_DELAY_NS = 2e9;

/** Reports a fault that spent most of its step waiting for another change to its node, such as a slow shutdown. */
function createLateStartCheck(node: string, requestedNs: number, now: () => number): EffectCheck {
  const startedNs = now();
  return () =>
    startedNs - requestedNs > Math.max(MAX_START_DELAY_NS, now() - startedNs)
      ? { partial: `it started late, because ${node} was still busy with another fault` }
      : undefined;
}

/** The part of a fault that affects one node. */
interface NodeFaultPart {
  readonly node: string;
  /** The owner name in the journal. */
  readonly owner: string;
  /** The fault, with only this node as its target. */
  readonly fault: PlannedFault;
}

interface NodeFaultPartResult extends TimeSpan {
  readonly messages: readonly string[];
  readonly problems: readonly string[];
  readonly noEffectReasons?: readonly MissingEffect[];
}

/** Adds the node's name to an error from a lower layer, such as a program that could not be started. */
export function prefixWithNode(node: string, message: string): string {
  return message.startsWith(`${node}:`) || message.startsWith(`${node} `) ? message : `${node}: ${message}`;
}

function dropsCarrier({ kind }: PlannedFault): boolean {
  return faultKinds[kind]?.dropsCarrier === true;
}

function splitByNode({ faultName, fault }: Omit<NodeChange, 'isInjection'>): readonly NodeFaultPart[] {
  const { nodes = [], endpoints } = fault.target;
  const getNodeName = (endpoint: string): string => endpoint.slice(0, endpoint.indexOf(':'));
  return unique([...nodes, ...endpoints.map(getNodeName)]).map((node) => {
    const target = {
      directions: fault.target.directions,
      ...(nodes.includes(node) && { nodes: [node] }),
      endpoints: endpoints.filter((endpoint) => getNodeName(endpoint) === node),
    };
    return { node, owner: `${faultName} ${node}`, fault: { ...fault, target } };
  });
}
