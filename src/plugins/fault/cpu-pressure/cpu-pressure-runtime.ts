import { setTimeout as wait } from 'node:timers/promises';
import { processesInNode } from '../../../base/linux/process/processes.ts';
import type { CpuPressureParams } from './cpu-pressure.ts';
import { createFreezer } from '../node/freezer-runtime.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { findProcessTrees } from '../node/process-runtime.ts';
import { verifySameBoot } from '../node/verify-same-boot-runtime.ts';
import { ThrottledProcesses } from './throttled-processes-runtime.ts';
import { formatCount } from '../../../base/text/format.ts';

/** Simulates a CPU quota by repeatedly freezing and thawing the target processes. */
export const injectCpuPressure: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { fault, undo, now } = context;
  verifySameBoot(node, context);
  const { service, share: runFraction, period } = fault.params as CpuPressureParams;
  const processes = service === undefined ? processesInNode(node) : findProcessTrees(node, { service });
  const [first] = processes;
  if (first === undefined) throw new Error(`${node.name} has no processes`);
  const freezer = createFreezer(`cpu-${node.name}-${first.pid}`, processes);
  const throttle = new CpuThrottle(new ThrottledProcesses(node, service, freezer, undo), runFraction, period, now);
  await undo.step({
    about: `${node.name}: stop throttling ${formatCount(processes.length, 'process', 'processes')}`,
    apply: async () => {
      await freezer.freeze();
      throttle.start(context.signal);
    },
    undo: freezer.undoAction,
    release: () => throttle.stop(),
    describeUndo: () =>
      `${node.name}: throttled for ${throttle.frozenPercent.toFixed(1)} % of the time, in ${throttle.periodCount} periods`,
  });
  return `${node.name}: ${formatCount(processes.length, 'process is', 'processes are')} throttled (${freezer.method})`;
});

/** Freezes processes for the first part of each period. It uses absolute times, so the periods do not drift. */
class CpuThrottle {
  readonly #processes: ThrottledProcesses;
  readonly #frozenPerPeriodNs: number;
  readonly #periodNs: number;
  readonly #now: () => number;
  readonly #stopController = new AbortController();
  #loop: Promise<void> = Promise.resolve();
  #failure: Error | undefined;
  #startedAtNs = 0;
  #stoppedAtNs = 0;
  #totalFrozenNs = 0;
  periodCount = 0;

  constructor(processes: ThrottledProcesses, runFraction: number, periodNs: number, now: () => number) {
    this.#processes = processes;
    this.#frozenPerPeriodNs = (1 - runFraction) * periodNs;
    this.#periodNs = periodNs;
    this.#now = now;
  }

  /** The processes must already be frozen. */
  start(runSignal: AbortSignal): void {
    this.#startedAtNs = this.#now();
    this.#loop = this.#run().catch((error: unknown) => {
      if (this.#stopController.signal.aborted || runSignal.aborted) return;
      this.#failure = error instanceof Error ? error : new Error(String(error));
    });
  }

  /** Stops throttling. The undo action that follows thaws the processes permanently. */
  async stop(): Promise<void> {
    if (this.#stopController.signal.aborted) return;
    this.#stopController.abort();
    this.#stoppedAtNs = this.#now();
    await this.#loop;
    this.#processes.setFrozen(false);
  }

  /** The percentage of the time for which the processes were frozen. */
  get frozenPercent(): number {
    if (this.#failure !== undefined) throw this.#failure;
    return (100 * this.#totalFrozenNs) / Math.max(1, this.#stoppedAtNs - this.#startedAtNs);
  }

  async #run(): Promise<void> {
    for (; ; this.periodCount++) {
      const atNs = this.#startedAtNs + this.periodCount * this.#periodNs;
      const frozenFromNs = this.#now();
      try {
        await this.#waitUntil(atNs + this.#frozenPerPeriodNs);
      } finally {
        this.#processes.setFrozen(false);
        this.#totalFrozenNs += this.#now() - frozenFromNs;
      }
      await this.#waitUntil(atNs + this.#periodNs);
      await this.#processes.addNewProcesses();
      this.#processes.setFrozen(true);
    }
  }

  async #waitUntil(atNs: number): Promise<void> {
    const ms = Math.max(0, Math.round((atNs - this.#now()) / 1e6));
    await wait(ms, undefined, { signal: this.#stopController.signal });
  }
}
