import type { TimeSpan } from '../../base/collections/time-span.ts';
import type { PlannedFault } from '../../plugins/fault/planned-fault.ts';
import type { SelectedKey } from '../../plugins/fault/target-selector.ts';
import type { AllowedFailure } from '../../model/topology/allowed-failure.ts';
import type { Topology } from '../../model/topology/topology.ts';
import type { Expression } from '../../model/signal/expression.ts';
import type { Quantity } from '../../model/signal/quantity.ts';
import type { BetterDirection, MeasureForm } from '../../input/scenario/schema/schema-check.ts';
import type { CompareRelation } from '../../input/scenario/schema/schema-compare.ts';
import type { SourcePosition } from '../../base/errors/chaos-error.ts';
import type { SignalProducer } from '../../plugins/observe/signals.ts';

/**
 * A fully resolved scenario, in which all random choices have been made from the seed. It is plain JSON and is stored
 * in run.json. Times are in ns, and "ready" is the moment at which the lab's `ready` conditions were met (t = 0).
 */
export interface Plan {
  readonly schema: 'chaos.plan/1';
  readonly name: string;
  readonly about: string;
  /** The path of the scenario file, as given by the user. */
  readonly file: string;
  readonly seed: number;
  /**
   * Set by `--worst-case`. Any value but 0 changes the random numbers of the kernel, and so the hash that chooses among
   * equal paths. A search does not vary a value that is already set.
   */
  readonly hashRound?: number;
  readonly tags: readonly string[];
  readonly params: Readonly<Record<string, Quantity | string | boolean>>;
  readonly topology: Topology;
  /** The scenario's `date`: `now`, or an ISO 8601 time in UTC. */
  readonly date?: string;
  /** The node names of each declared group and of each selector in use. */
  readonly groups: Readonly<Record<string, readonly string[]>>;
  readonly observers: readonly PlannedObserver[];
  readonly probes: readonly PlannedProbe[];
  readonly ready: PlannedReady;
  /** Sorted by `startNs`. Steps that are timed at run time come last. */
  readonly steps: readonly PlannedStep[];
  /** The checksum of each step as it is written, by its ID. Absent in files of older versions. */
  readonly stepChecksums?: Readonly<Record<string, string>>;
  /** The `about` texts of the parameters, steps and measures. Absent if there are none. */
  readonly descriptions?: readonly {
    readonly of: 'parameter' | 'step' | 'measure';
    readonly name: string;
    readonly text: string;
  }[];
  /** The entries of the scenario's `accept` key, joined with `ACCEPT_SEPARATOR`. */
  readonly accept?: string;
  /** The earlier names of the scenario. */
  readonly formerly?: readonly string[];
  /** Set if `only` has excluded steps, and no fault or action remains. */
  readonly isEmptiedByOnly?: true;
  readonly recovery: PlannedRecovery;
  readonly settled: readonly PlannedCondition[];
  readonly measures: readonly PlannedMeasure[];
  readonly checks: readonly PlannedCheck[];
  /** Absent if the scenario has no `reached` entry. */
  readonly reached?: readonly PlannedReached[];
  /** Absent if the scenario has no `compare`. */
  readonly compare?: PlannedComparison;
  /** Absent if the scenario has no `may-exit`. */
  readonly allowedExits?: readonly AllowedExit[];
  /** Absent if the scenario has no `may-fail`. */
  readonly allowedFailures?: readonly AllowedFailure[];
  /**
   * Sentence templates that answer the question in `about`, which is the scenario's description. Absent in files of
   * older versions.
   */
  readonly answers?: readonly PlannedAnswer[];
  readonly needs: {
    readonly netem: boolean;
    /** Set if the scenario asks for the full embedded kernel. */
    readonly kernel?: 'full';
    /** The total memory of all nodes, if the scenario specifies it. */
    readonly memoryBytes?: number;
    /** The images that must be installed before the run. Never empty. */
    readonly images?: readonly string[];
    /** The nodes whose disks must be block devices. Never empty. */
    readonly blockDiskNodes?: readonly string[];
  };
  readonly wallLimitNs: number | null;
  /** The maximum duration of the run after ready, in lab time. */
  readonly longestNs: number;
  /**
   * The latest time that a check or measure needs to observe, counted from ready. Times that are unknown in advance are
   * ignored. A run that recovers earlier continues until then, so that its checks can be evaluated.
   */
  readonly watchUntilNs?: number;
}

export interface PlannedCondition {
  readonly text: string;
  readonly expression: Expression;
}

export type PlannedObserver = SignalProducer;

export interface PlannedProbe extends PlannedObserver {
  readonly ok: PlannedProbeOk;
}

/**
 * `<id>.ok` is true while the loss over the trailing window is below the limit. If `windowNs` is 0, each packet decides
 * by itself.
 */
export interface PlannedProbeOk {
  readonly lossBelow: number;
  readonly windowNs: number;
}

/** The readiness check. The conditions in `that` must be true for `holdNs`, and `withinNs` is the timeout. */
export interface PlannedReady {
  /** Set if the run measures a lab whose result is already certain, so the wait never ends early. */
  readonly isPatient?: true;
  /** With the warp clock, the timeline starts later by a time that the seed chooses. A short lead-in can be 0. */
  readonly leadIn?: 'full' | 'short';
  readonly withinNs: number;
  readonly holdNs: number;
  readonly that: readonly PlannedCondition[];
}

/** One step of the timeline, or one repetition of it, with its resolved times and faults. */
export interface PlannedStep {
  readonly id: string;
  /** The name of the step's random numbers. In plans that do not have it, the name is `id`. */
  readonly randomKey?: string;
  readonly position: SourcePosition;
  /**
   * The trigger or the other step that starts this step, if its start is known only at run time. If absent, times count
   * from ready.
   */
  readonly starts?: PlannedStart;
  /** An event that ends the step, at `endNs` at the latest. If absent, the step ends at `endNs`. */
  readonly ends?: PlannedEnd;
  /** The latest possible start and end since ready. Present if `starts` or `ends` is set. */
  readonly latest?: { readonly startNs: number; readonly endNs: number };
  /** The step's window, relative to `starts` if that is set, and otherwise to ready. */
  readonly startNs: number;
  readonly endNs: number;
  /** The periods in which the faults are active: the whole window, or the `on` periods of a flap. */
  readonly active: readonly TimeSpan[];
  /**
   * Set if the faults stay active after the window, until the run ends. `active` then covers only the window, unless
   * `chaos why` has fixed the time at which the faults are cleared.
   */
  readonly keep?: true;
  /** Set if the run can pass although a fault of the step met nothing to act on. */
  readonly mayBeIdle?: true;
  readonly faults: readonly PlannedFault[];
  /** An action that runs instead of faults. The step ends when the command exits. */
  readonly act?: PlannedAction;
  /** A condition that ends the step, or the whole timeline, early. */
  readonly guard?: PlannedGuard;
  /** A one-line description of the faults or the action. */
  readonly describe: string;
  /** The description of each fault, in order, if the step has several. */
  readonly describeEach?: readonly string[];
}

export interface PlannedAction {
  /** With `as`, this describes the selector until the step starts. */
  readonly node: string;
  /** Selects the node when the step starts. */
  readonly as?: SelectedKey;
  readonly argv: readonly string[];
  /** The expected exit code. */
  readonly rc: number;
  /** The timeout, after which the command is killed and counts as failed. */
  readonly withinNs: number;
}

/**
 * A guard trips when its conditions have been true for `holdNs` while the step is active. Its signal is `guard.<name>`.
 */
export interface PlannedGuard {
  readonly name: string;
  readonly conditions: readonly PlannedCondition[];
  readonly holdNs: number;
  /** 'heal' ends the step. 'stop' ends all steps and injects no further faults. */
  readonly then: 'heal' | 'stop';
}

export type PlannedStart = ({ readonly type: 'when' } & PlannedTrigger) | ({ readonly type: 'edge' } & WindowBoundary);

/** The trigger of a step. The step starts when the conditions have been true for `holdNs`. */
export interface PlannedTrigger {
  readonly conditions: readonly PlannedCondition[];
  readonly holdNs: number;
  /**
   * Guards against stale signal values. A condition that was already true before `armed` must stay true at least this
   * long. Absent in files of older versions.
   */
  readonly leftoverNs?: number;
  /** The time from which the conditions are checked: a step boundary, or 'ready'. */
  readonly armed: WindowBoundary;
  /** The timeout, counted from `armed`. If the trigger has not fired by then, the step is skipped. */
  readonly atMostNs: number;
}

export type PlannedEnd =
  | {
      readonly type: 'condition';
      readonly conditions: readonly PlannedCondition[];
      readonly holdNs: number;
      /**
       * Guards against stale signal values. A condition that was already true before the step must stay true at least
       * this long. Absent in files of older versions.
       */
      readonly leftoverNs?: number;
    }
  | ({ readonly type: 'edge' } & WindowBoundary)
  /** The step ends when the command of `act` exits. */
  | { readonly type: 'act' }
  /**
   * The step has only one-off faults and no duration, and ends when they have finished. Its `endNs` is the earliest end,
   * which may be its start, and `latest` limits the wait.
   */
  | { readonly type: 'done' }
  /** The step's guard may end it early. */
  | { readonly type: 'guard' };

export type PlannedRecovery = (
  | { readonly type: 'time'; readonly forNs: number }
  | {
      readonly type: 'until';
      readonly conditions: readonly PlannedCondition[];
      readonly holdNs: number;
      readonly atMostNs: number;
    }
) & {
  /** With the warp clock, the recovery is extended to this length. Absent if the scenario sets `recovery`. */
  readonly extendedNs?: number;
};

/** A symbolic window. Its actual times depend on the events of the run, such as the recovery and the end. */
export interface PlannedWindow {
  readonly text: string;
  readonly from: WindowBoundary;
  readonly to: WindowBoundary;
  /**
   * Set for `while no fault is active`. The window then excludes each period with an active fault, and this much time
   * after it.
   */
  readonly graceNs?: number;
  /** Set for a measure with `of`. The window then ends before `to` if a fault starts or ends after `from`. */
  readonly endsAtNextFault?: true;
}

/** A point in time, given as the start or end (`edge`) of a step or phase, plus an offset. */
export interface WindowBoundary {
  /** 'run', 'recovery', 'baseline', `LAST_FAULT`, a step ID, or 'ready' for t = 0. */
  readonly of: string;
  readonly edge: 'start' | 'end';
  readonly offsetNs: number;
}

/** An exit that does not fail the run. Without `code` and `signal`, any exit status is allowed. */
export interface AllowedExit {
  readonly nodes: readonly string[];
  readonly program: string;
  readonly code?: number;
  readonly signal?: string;
  readonly during?: PlannedWindow;
}

export type { MeasureForm };

/** A metric that is computed from a signal expression over one time window. */
export interface PlannedMeasure {
  readonly name: string;
  readonly form: MeasureForm;
  readonly text: string;
  readonly expression: Expression;
  /** `each step` expands to one measure per step, named `<name>[<step>]`, so there is always a single window. */
  readonly window: PlannedWindow;
  /** Absent if the scenario does not specify it. */
  readonly better?: BetterDirection;
  readonly position: SourcePosition;
}

/** The allowed violations of an `always` check: the longest one, their total duration and their number. */
export interface PlannedBudget {
  readonly longestNs?: number;
  readonly totalNs?: number;
  readonly episodes?: number;
}

export interface PlannedCheckBase {
  readonly name: string;
  /** Earlier names, as runs stored them. Absent if the check was never renamed. */
  readonly formerly?: readonly string[];
  readonly text: string;
  readonly expression: Expression;
  /** The reason from `known:` if the check is marked as an expected failure. */
  readonly known: string | null;
  /** Set if every value in the ranges of its signals satisfies the check. It says why the check cannot pass. */
  readonly vacuity?: string;
  readonly position: SourcePosition;
}

/** A state that at least one run of a sweep must get into. It is not part of the outcome of a single run. */
export interface PlannedReached extends PlannedCondition {
  readonly name: string;
  readonly during: PlannedWindow;
}

/** How the runs of a scenario are compared with each other. It is the same in all of them. */
export interface PlannedComparison {
  /** The parameter whose values are compared. It is `variant` for variants. */
  readonly parameter: string;
  /** The value of that parameter in the baseline runs, as their names spell it. */
  readonly baseline: string;
  /** The measures to show. A name also selects its steps, such as `outage[cut]`. Null means all numeric measures. */
  readonly measures: readonly string[] | null;
  readonly expect: readonly PlannedDifference[];
}

/** A required difference between the runs with the parameter value `of` and the baseline runs. */
export interface PlannedDifference {
  readonly measure: string;
  readonly of: string;
  readonly is: CompareRelation;
  readonly tolerance: Quantity | null;
}

/**
 * A sentence with placeholders for measure values. `when` reads measures as signals, and null means that the sentence
 * always applies.
 */
export interface PlannedAnswer {
  readonly when: Expression | null;
  readonly parts: readonly (string | { readonly measure: string })[];
}

/**
 * The deadline of a check: the condition must become true within `withinNs` of the time `of`, and stay true for
 * `holdNs`.
 */
interface DeadlineFields {
  readonly of: WindowBoundary;
  readonly withinNs: number;
  readonly holdNs: number;
}

export type PlannedCheck = PlannedCheckBase &
  (
    | { readonly form: 'always'; readonly during: PlannedWindow; readonly budget: PlannedBudget }
    | { readonly form: 'never'; readonly during: PlannedWindow }
    | ({ readonly form: 'back' } & DeadlineFields)
    | ({ readonly form: 'eventually' } & DeadlineFields)
    | { readonly form: 'that'; readonly at: WindowBoundary }
    /** A check on measures. It has each one under its name in `expression`. */
    | { readonly form: 'that'; readonly measures: Readonly<Record<string, PlannedMeasure>> }
  );

export type MeasureCheck = Extract<PlannedCheck, { measures: unknown }>;

/** Stored runs have always had `accept` as one string. */
export const ACCEPT_SEPARATOR = '; ';
