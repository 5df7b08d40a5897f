import type { MeasureForm } from '../plan/plan.ts';
import type { RunEndReason } from '../events/events.ts';
import type { BetterDirection } from '../scenario/schema-check.ts';
import type { Span } from './value-intervals.ts';
import type { Direction } from '../desired-state/desired-effect.ts';

/** What a run shows: everything that reports say, as one value. Times in ns since ready. */
export interface RunResult {
  /** one ordered function of the axes below: not clean, then spoiled, then violated, then unknown, then pass */
  readonly outcome: Outcome;
  /** one sentence that a person can act on */
  readonly reason: string;
  /** what the engine said beyond it, line by line: the end of a daemon's log, a hint */
  readonly details: readonly string[];
  /** what a good verdict needs to know and nobody does, as a sentence; '': nothing */
  readonly unknown: string;
  readonly verdict: VerdictAxis;
  readonly dose: VerificationAxis;
  readonly host: HostAxis;
  readonly clean: CleanupAxis;
  readonly checks: readonly CheckResult[];
  readonly measures: readonly MeasureResult[];
  readonly endNs: number;
  /** 'cut': the log is truncated */
  readonly endReason: RunEndReason | 'cut';
}

export type Outcome = 'pass' | 'fail' | 'inconclusive' | 'not-clean';
export type Verdict = 'pass' | 'fail' | 'inconclusive';

export interface VerdictAxis {
  readonly outcome: Verdict;
  readonly reason: string;
}

/** known: it failed, and the scenario says that this is known. */
export type CheckOutcome = Verdict | 'known';

export interface CheckResult {
  /** Earlier names of the check. Absent if it was never renamed. */
  readonly formerly?: readonly string[];
  readonly name: string;
  readonly form: 'always' | 'never' | 'back' | 'eventually' | 'that' | 'settled';
  readonly outcome: CheckOutcome;
  /** what was asked, in words of the language */
  readonly expected: string;
  /** what was seen, for people */
  readonly observed: string;
  /** the narrowest distance to the limit; negative is beyond it */
  readonly margin: Margin | null;
  /** why it is inconclusive, or anything else that a reader must know */
  readonly notes: readonly string[];
  readonly known: string | null;
  readonly window: Span | null;
  readonly violations: readonly Span[];
  readonly unknownNs: number;
  readonly budget: readonly BudgetUse[];
  /** the signals that it reads */
  readonly signals: readonly string[];
}

export interface BudgetUse {
  readonly of: 'longest' | 'total' | 'episodes' | 'within';
  readonly unit: 'ns' | 'episodes';
  /** null: it never came to be */
  readonly observed: number | null;
  readonly allowed: number;
  /** how exactly `observed` is known */
  readonly resolution: number;
}

export interface Margin {
  readonly of: BudgetUse['of'];
  readonly unit: BudgetUse['unit'];
  readonly value: number;
}

/**
 * partial: part of the window was not observed, so a time or a count is only a lower bound. unknown: there is no value.
 * no-change, no-reroute and not-converged: the results of a convergence measure that have no value.
 */
export const MEASURE_STATUSES = [
  'exact',
  'partial',
  'unknown',
  'no-change',
  'no-reroute',
  'not-converged',
] as const;
export type MeasureStatus = (typeof MEASURE_STATUSES)[number];

export interface MeasureResult {
  readonly name: string;
  readonly form: MeasureForm;
  readonly text: string;
  /** null: not known; the notes say why */
  readonly value: number | boolean | string | null;
  /** 's' for time and longest, '' for counts, else the unit of the expression */
  readonly unit: string;
  /** in `unit`: how exactly the value is known; 0 where it is exact, null where the signal does not say */
  readonly resolution: number | null;
  readonly status: MeasureStatus;
  /** for the latency of a probe: the share of packets or requests that were answered */
  readonly answered?: number;
  /** absent: neither the scenario nor the signals declare it */
  readonly better?: BetterDirection;
  /** episodes for time, count, longest; steps of the signal for the others */
  readonly n: number;
  readonly windowText: string;
  readonly window: Span | null;
  /** of the window, where that leaves the value in doubt: time, count and longest may be more */
  readonly unknownNs: number;
  readonly notes: readonly string[];
}

export interface VerificationAxis {
  /** delivered: every fault did what was asked, as far as it can be counted */
  readonly outcome: 'delivered' | 'not-delivered' | 'not-asked' | 'unknown';
  /** of 'unknown': what is not known */
  readonly problems: readonly string[];
  /** steps that no frame met: they were in force, and nothing was there to show it */
  readonly idle: readonly string[];
  readonly faults: readonly FaultResult[];
}

/** One fault of the plan on one direction of one link (or on one endpoint), and one quantity of it. */
export interface FaultResult {
  /** the step */
  readonly step: string;
  readonly index: number;
  readonly kind: string;
  readonly describe: string;
  readonly target: string;
  /** null: never injected */
  readonly window: Span | null;
  readonly doses: readonly VerificationResult[];
  /** faults that act in nodes: what the nodes showed after each act */
  readonly acted: readonly string[];
  /** ... and what could not be done */
  readonly failures: readonly string[];
  /** ... and why nothing came of it, whenever it was in force */
  readonly unheeded: readonly string[];
  /**
   * It is for frames of one class, and nothing shows that any would have met it. Not where senders kept to a smaller size
   * than the one it is for: that is how a hole for large frames is mended.
   */
  readonly needsFrames: boolean;
}

export interface VerificationResult {
  readonly link: string;
  readonly direction: Direction;
  /** 'fw-a:eth1 -> fw-b:eth1' */
  readonly way: string;
  readonly quantity: string;
  readonly asked: number | null;
  readonly measured: number | null;
  /** where the true value lies, 99.9 % sure; null: nothing says so */
  readonly interval: readonly [low: number, high: number] | null;
  readonly seen: number;
  readonly hit: number;
  /** not-reached: an upper limit that the traffic never came to */
  readonly judged: 'as-asked' | 'off' | 'nothing-met-it' | 'not-counted' | 'not-reached';
}

export interface HostAxis {
  readonly outcome: 'valid' | 'spoiled' | 'unknown';
  readonly problems: readonly string[];
  readonly stalledMs: number;
  readonly lateMaxMs: number;
  readonly lateCount: number;
  /** it was a storm in the lab that took the machine's time */
  readonly byLab: boolean;
}

export interface CleanupAxis {
  readonly outcome: 'clean' | 'not-clean' | 'unknown';
  readonly left: readonly string[];
}
