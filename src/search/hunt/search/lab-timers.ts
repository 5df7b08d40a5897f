import { maxOf } from '../../../base/collections/lists.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import { estimateCostMs, estimateRecoveryMs } from '../run-cost.ts';
import type { RunSummary } from '../run-summary.ts';
import type { ScheduleStep } from '../schedule.ts';
import { routingProtocols } from '../../../model/events/routing-protocols.ts';

/** The default time in which a daemon detects a silent neighbor, and the interval at which it refreshes its state. */
const DEFAULT_TIMERS: Readonly<Record<string, { readonly detectS: number; readonly refreshS?: number }>> = {
  ...Object.fromEntries(routingProtocols.map(({ frr }) => [frr.daemon, frr])),
  bird: { detectS: 240, refreshS: 1800 },
  ldpd: { detectS: 180 },
  pimd: { detectS: 105 },
  ripd: { detectS: 180 },
  ripngd: { detectS: 180 },
  sentinel: { detectS: 30 },
};

/** The aging time of MAC addresses. Many other caches expire sooner. */
const MIN_REFRESH_S = 300;
/** A single run may have hit a node without importance. */
const MIN_MEASURED_RUNS = 3;
/** A faster reaction comes from the fault itself, and not from a timer. */
const MIN_TIMER_MS = 200;
/** Times that differ by less than this factor count as one timer. */
const SAME_TIMER_RATIO = 1.3;

/** Estimates the timers of a lab: first from the reports and the defaults of its daemons, then from its reactions to faults. */
export class LabTimers {
  /** The cost of a run without faults, in lab time. */
  readonly baseCostMs: number;
  /** A little more than the slowest periodic timer, such as the refresh of an OSPF LSA. */
  readonly refreshMs: number;
  /** The reported timers and the measured reaction times. */
  readonly knownMs: number[] = [];
  readonly #guessMs: number;
  readonly #defaultMs: number;
  #slowestReactionMs = 0;
  #measuredCount = 0;

  constructor({ plan, nodes }: HuntedLab, baseline: RunSummary) {
    const recoveryMs = estimateRecoveryMs(plan);
    const known = nodes.flatMap(({ services }) => services.flatMap((name) => DEFAULT_TIMERS[name] ?? []));
    this.baseCostMs = estimateCostMs({ steps: [] }, plan);
    this.refreshMs = (maxOf([MIN_REFRESH_S, ...known.map(({ refreshS = 0 }) => refreshS)]) * 7000) / 6;
    // The author of a scenario chooses a recovery that is longer than the timers of the lab.
    this.#guessMs = Math.min(Math.max(recoveryMs, 15_000), 45_000);
    this.#defaultMs = maxOf([this.#guessMs, ...known.map(({ detectS }) => (detectS + 10) * 1000)]);
    this.#addTimers(baseline.timersMs);
  }

  /** A time in which the lab detects a silent failure and finishes its reaction. */
  get failoverMs(): number {
    if (this.#measuredCount < MIN_MEASURED_RUNS) return this.#defaultMs;
    const measuredMs = Math.max(this.#reactionMs, this.#defaultMs / 4);
    return Math.min(Math.ceil(measuredMs / 1000) * 1000, this.#defaultMs);
  }

  /** The usual length of a burst. Many labs shorten the default timers, so it relies on those only once a run has shown them. */
  get burstMs(): number {
    return Math.min(this.failoverMs, Math.max(this.#guessMs, this.#reactionMs));
  }

  get #reactionMs(): number {
    return this.#slowestReactionMs * 1.5 + 2000;
  }

  /** Learns from a run whose only fault was silent, and lasted for `failoverMs`. */
  learn({ atMs, forMs }: ScheduleStep, { changesMs }: RunSummary): void {
    const reactionsMs = changesMs.map((ms) => ms - atMs).filter((ms) => ms >= 0 && ms < forMs);
    if (reactionsMs.length === 0) return;
    this.#slowestReactionMs = maxOf([this.#slowestReactionMs, ...reactionsMs]);
    this.#measuredCount += 1;
    this.#addTimers(reactionsMs);
  }

  #addTimers(timesMs: readonly number[]): void {
    for (const ms of timesMs) {
      const isKnown = this.knownMs.some((other) => Math.max(ms / other, other / ms) < SAME_TIMER_RATIO);
      if (ms >= MIN_TIMER_MS && !isKnown) this.knownMs.push(ms);
    }
  }
}
