import { setTimeout as wait } from 'node:timers/promises';
import { processesInNetns } from '../../linux/process/processes.ts';
import type { CpuPressureParams } from './cpu-pressure.ts';
import { createFreezer, type Freezer } from '../node/freezer-runtime.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { findProcessTrees } from '../node/process-runtime.ts';

export const injectCpuPressure: InjectNodeFault = injectInEachNode(
  async (node, { fault, undo, now }) => {
    const { service, share, period } = fault.params as CpuPressureParams;
    const processes =
      service === undefined ? processesInNetns(node.netnsFd) : findProcessTrees(node, { service });
    const [first] = processes;
    if (first === undefined) throw new Error(`${node.name} has no processes`);
    const freezer = createFreezer(`cpu-${node.name}-${first.pid}`, processes);
    const throttle = new CpuThrottle(freezer, share, period, now);
    await undo.step({
      about: `${node.name}: stop throttling ${processes.length} processes`,
      apply: () => throttle.start(),
      undo: freezer.undo,
      release: () => throttle.stop(),
      describeUndo: () =>
        `${node.name}: throttled for ${throttle.frozenPercent.toFixed(1)} % of the time, in ${throttle.periodCount} periods`,
    });
    return `${node.name}: ${processes.length} processes are throttled (${freezer.method})`;
  },
);

/** Freezes processes for the first part of each period. It uses absolute times, so the periods do not drift. */
class CpuThrottle {
  readonly #freezer: Freezer;
  readonly #frozenNs: number;
  readonly #periodNs: number;
  readonly #now: () => number;
  readonly #stopped = new AbortController();
  #loop: Promise<void> = Promise.resolve();
  #failure: Error | undefined;
  #fromNs = 0;
  #toNs = 0;
  #totalFrozenNs = 0;
  periodCount = 0;

  constructor(freezer: Freezer, share: number, periodNs: number, now: () => number) {
    this.#freezer = freezer;
    this.#frozenNs = (1 - share) * periodNs;
    this.#periodNs = periodNs;
    this.#now = now;
  }

  async start(): Promise<void> {
    await this.#freezer.freeze();
    this.#fromNs = this.#now();
    this.#loop = this.#run().catch((error: unknown) => {
      if (this.#stopped.signal.aborted) return;
      this.#failure = error instanceof Error ? error : new Error(String(error));
    });
  }

  /** Stops throttling. The undo action that follows thaws the processes permanently. */
  async stop(): Promise<void> {
    if (this.#stopped.signal.aborted) return;
    this.#stopped.abort();
    this.#toNs = this.#now();
    await this.#loop;
  }

  /** The percentage of the time for which the processes were frozen. */
  get frozenPercent(): number {
    if (this.#failure !== undefined) throw this.#failure;
    return (100 * this.#totalFrozenNs) / Math.max(1, this.#toNs - this.#fromNs);
  }

  async #run(): Promise<void> {
    for (; ; this.periodCount++) {
      const atNs = this.#fromNs + this.periodCount * this.#periodNs;
      const frozenFromNs = this.#now();
      try {
        await this.#waitUntil(atNs + this.#frozenNs);
      } finally {
        this.#freezer.setFrozen(false);
        this.#totalFrozenNs += this.#now() - frozenFromNs;
      }
      await this.#waitUntil(atNs + this.#periodNs);
      this.#freezer.setFrozen(true);
    }
  }

  async #waitUntil(atNs: number): Promise<void> {
    const ms = Math.max(0, Math.round((atNs - this.#now()) / 1e6));
    await wait(ms, undefined, { signal: this.#stopped.signal });
  }
}
