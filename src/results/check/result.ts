import type { MeasureForm } from '../../experiment/plan/plan.ts';
import type { RunEndReason } from '../../model/events/events.ts';
import type { BetterDirection } from '../../input/scenario/schema/schema-check.ts';
import type { TimeSpan } from '../../base/collections/time-span.ts';
import type { Stored } from '../../base/collections/stored.ts';
import type { Doubt } from './doubt.ts';
import type {
  claimSchema,
  hostAxisSchema,
  measureStatusSchema,
  randomEffectSchema,
  verificationSchema,
} from './result.schema.ts';

/**
 * The evaluated result of a run, from which all reports are built. It has four independent parts, called axes: the
 * checks (`verdict`), fault verification (`dose`), host speed (`host`) and cleanup (`clean`). Times are in ns since the
 * lab became ready.
 */
export interface RunResult {
  /** The decision about `claims`. In order of precedence: cleanup failed, invalid run, check failed, inconclusive, pass. */
  readonly outcome: Outcome;
  /** One actionable sentence that explains the outcome. */
  readonly reason: string;
  /** For a pass: the notes at the end of `reason` that say what the run has not tested. Absent if there are none. */
  readonly passNotes?: readonly string[];
  /** Further lines of the engine's message, such as the end of a daemon's log or a hint. */
  readonly details: readonly string[];
  /** A sentence that names the missing evidence that a pass would need, or '' if nothing is missing. */
  readonly unknown: string;
  readonly claims: readonly ClaimResult[];
  readonly verdict: VerdictAxis;
  /** Fault verification: whether the faults had their configured effect. */
  readonly dose: VerificationAxis;
  readonly host: HostAxis;
  readonly clean: CleanupAxis;
  readonly checks: readonly CheckResult[];
  /** Absent if the scenario has no `reached` entry. It does not affect `outcome`. */
  readonly reached?: readonly ReachedResult[];
  /** Set if the run leaves it to its batch to decide whether the random faults had an effect. */
  readonly randomEffects?: readonly RandomEffect[];
  readonly measures: readonly MeasureResult[];
  readonly endNs: number;
  /** 'cut' means that the log is truncated. */
  readonly endReason: RunEndReason | 'wall-limit' | 'cut';
}

export type Verdict = 'pass' | 'fail' | 'inconclusive';
export type Outcome = Verdict | 'not-clean';

export type ClaimResult = Stored<typeof claimSchema>;

/** Why a claim has its verdict. Logic reads `type`, and never `text`. */
export interface Cause {
  readonly type:
    | ('shown' | 'expected-failure' | 'violated' | Doubt['type'])
    | (Exclude<RunEndReason, 'completed'> | 'wall-limit' | 'truncated')
    | ('setup-failed' | 'client-failed' | 'invalid-output' | 'manual-change')
    | ('skipped' | 'ended-at-once' | StepProblem['type'])
    | ('slow-host' | 'clock-set' | 'out-of-memory' | 'killed')
    | ('missing-records' | 'left-behind');
  readonly text: string;
  /** One change that removes the cause, as a sentence without a period. */
  readonly advice?: string | undefined;
}

/**
 * A result of fault verification:
 * - interference, wrong-duration, wrong-effect, not-undone: the run differed from the plan, so it is invalid.
 * - no-effect, unverified: the step may have tested nothing, so the run cannot pass.
 */
export interface StepProblem extends Cause {
  readonly type: 'interference' | 'wrong-duration' | 'wrong-effect' | 'not-undone' | 'no-effect' | 'unverified';
  /** Absent if the problem belongs to no single step. */
  readonly step?: string;
}

/** The combined result of the checks alone. */
interface VerdictAxis {
  readonly outcome: Verdict;
  readonly reason: string;
}

/** 'known' is an expected failure: the check failed, and the scenario marks it with `known`. */
export type CheckOutcome = Verdict | 'known';

export interface CheckResult {
  /** Earlier names of the check. Absent if it was never renamed. */
  readonly formerly?: readonly string[];
  readonly name: string;
  readonly form: 'always' | 'never' | 'back' | 'eventually' | 'that' | 'settled';
  readonly outcome: CheckOutcome;
  /** Why the check is inconclusive. Without it, the cause is 'unavailable'. */
  readonly cause?: Cause['type'] | undefined;
  /** The expectation, in the terms of the scenario language. */
  readonly expected: string;
  /** A readable description of the observation. */
  readonly observed: string;
  /** The same without the output of programs. Set only if `observed` can quote such output. */
  readonly observedBrief?: string;
  /** The smallest distance to a limit. It is negative if the limit was exceeded. */
  readonly margin: Margin | null;
  /** The reasons for an inconclusive outcome, and other remarks for the reader. */
  readonly notes: readonly string[];
  /** Text that lab programs wrote. A report masks its secrets and adds it to the notes. */
  readonly quotes?: readonly string[];
  /** The reason from `known:` if the check is marked as an expected failure. */
  readonly known: string | null;
  readonly window: TimeSpan | null;
  /** The parts of `window` that were evaluated. Absent if the check covers the whole window. */
  readonly periods?: readonly TimeSpan[];
  readonly violations: readonly TimeSpan[];
  readonly unknownNs: number;
  readonly budget: readonly BudgetUsage[];
  /** The signals of a failover check, if the fault changed none of them. */
  readonly untouched?: readonly string[];
  /** The signals that the check reads. */
  readonly signals: readonly string[];
}

export type RandomEffect = Stored<typeof randomEffectSchema>;

/** Whether one run got into the state of a `reached` entry. */
export interface ReachedResult {
  readonly name: string;
  readonly condition: string;
  readonly outcome: 'reached' | 'not-reached' | 'unknown';
  /** The first time at which the condition was certainly true. Null unless it was reached. */
  readonly atNs: number | null;
}

/**
 * One limit of a check, compared with the observed value. `of` names the limit: the longest violation, the total
 * violation time, the number of violations, or a deadline.
 */
export interface BudgetUsage {
  readonly of: 'longest' | 'total' | 'episodes' | 'within';
  readonly unit: 'ns' | 'episodes';
  /** Null if the condition was never met. */
  readonly observed: number | null;
  readonly allowed: number;
  /** The precision of `observed`. */
  readonly resolution: number;
  /** The lowest and highest possible value, unless `observed` is exact. Null is an open end. */
  readonly bounds?: readonly [low: number, high: number | null];
  /** Set if slow answers have widened `bounds` by more than the resolution. */
  readonly hasSlowAnswers?: true;
}

/** The distance between the observed value and a limit. It is negative if the limit was exceeded. */
export interface Margin {
  readonly of: BudgetUsage['of'];
  readonly unit: BudgetUsage['unit'];
  readonly value: number;
}

export type MeasureStatus = Stored<typeof measureStatusSchema>;

/** The value of one metric that the scenario defines under `measure:`. */
export interface MeasureResult {
  readonly name: string;
  readonly form: MeasureForm;
  readonly text: string;
  /** Null if unknown. The notes give the reason. */
  readonly value: number | boolean | string | null;
  /** 's' for `time`, `longest` and `convergence`, '' for counts, and otherwise the unit of the expression. */
  readonly unit: string;
  /** The lowest and highest number that fit the samples, in `unit`. Null is an open end. Absent without a number. */
  readonly bounds?: readonly [low: number | null, high: number | null];
  /** Set if slow answers have widened `bounds` by more than the resolution. */
  readonly hasSlowAnswers?: true;
  /** Set if all samples agree with `value`, and the bounds only allow for an outage that no sample shows. */
  readonly hasCleanSamples?: true;
  /** The typical error of the value, in `unit`. It is 0 if the value is exact, and null if the signal declares none. */
  readonly resolution: number | null;
  readonly status: MeasureStatus;
  /** For a probe's latency, the fraction of packets or requests that were answered. */
  readonly answered?: number;
  /** Whether a higher or a lower value is better. Absent if neither the scenario nor the signals declare it. */
  readonly better?: BetterDirection;
  /** The number of episodes for `time`, `count` and `longest`, and otherwise the number of samples or signal values. */
  readonly n: number;
  readonly windowText: string;
  readonly window: TimeSpan | null;
  readonly notes: readonly string[];
}

/** The result of fault verification. */
export interface VerificationAxis {
  /**
   * 'delivered' means that every fault had its configured effect, as far as it can be measured. 'not-asked' means that
   * the run had no faults.
   */
  readonly outcome: 'delivered' | 'not-delivered' | 'not-asked' | 'unknown';
  /** If the outcome is 'unknown', these describe the missing evidence. */
  readonly problems: readonly string[];
  /** The steps whose faults were active but met nothing to act on, such as traffic. */
  readonly idle: readonly string[];
  readonly faults: readonly FaultResult[];
}

/** The verification result of one fault in the plan. */
export interface FaultResult {
  /** The ID of the step. */
  readonly step: string;
  readonly index: number;
  readonly kind: string;
  readonly describe: string;
  readonly target: string;
  /** Null if the fault was never injected. */
  readonly window: TimeSpan | null;
  /** For link faults, the measured effects. */
  readonly doses: readonly VerificationResult[];
  /** For node faults, the state that was read back after each action. */
  readonly acted: readonly string[];
  /** For node faults, the actions that failed. */
  readonly failures: readonly string[];
  /** For node faults, the reasons why the fault had no effect in any of its active periods. */
  readonly unheeded: readonly string[];
  /**
   * Whether the fault needs matching traffic to count as tested, because it has a packet filter. False if packets came
   * close to a size filter without exceeding it: senders are expected to use smaller packets after an MTU black hole.
   */
  readonly needsFrames: boolean;
}

export type VerificationResult = Stored<typeof verificationSchema>;

/** Whether the host was fast enough for a valid run. */
export type HostAxis = Stored<typeof hostAxisSchema>;

export interface CleanupAxis {
  readonly outcome: 'clean' | 'not-clean' | 'unknown';
  /** The resources and changes that were left behind. */
  readonly left: readonly string[];
}
