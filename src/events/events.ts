import type { Dimension } from '../scenario/quantity.ts';
import type { SignalValue } from '../scenario/expression/ast.ts';
import type { IncompleteValue } from '../scenario/expression/incomplete-value.ts';
import type { LabEvent } from './lab-events.ts';
import type {
  DatabaseClosedEvent,
  DatabaseContentEvent,
  DatabaseProblemEvent,
  DatabaseRequestEvent,
} from './ledger-events.ts';
import type {
  FlowDisordered,
  FlowStarted,
  InventoryEvent,
  RoutesChanged,
  RoutingStep,
  RoutingTimers,
} from './routing-events.ts';
import type {
  ActionFinishedEvent,
  ConditionState,
  GuardTripped,
  StepBoundaryEvent,
  StepSkipped,
  StepTriggered,
  TargetResolvedEvent,
} from './step-events.ts';
import type { FrameEvent, FramesOmittedEvent, ProbeSecond, RequestFailed, StormAborted } from './wire-events.ts';
import type { WireDirection } from '../desired-state/desired-effect.ts';

export type { ConditionState, TargetResolvedEvent } from './step-events.ts';
export type { FrameEvent, ProbeSecond, RequestFailed } from './wire-events.ts';

/**
 * One line of events.ndjson, the authoritative record of a run. Only the engine writes it, using only the lab clock,
 * and it has a checksum. `t` is in integer ns since ready, so it is negative during setup. Lines are sorted by `t`.
 */
export type RunEvent = { readonly t: number } & RunEventBody;

export type SignalType = 'boolean' | 'state' | Dimension;

export type RunPhase = 'set-up' | 'ready' | 'timeline' | 'recovery' | 'settled' | 'tear-down';

export type RunEventBody =
  | { readonly type: 'run-started'; readonly scenario: string; readonly seed: number }
  | { readonly type: 'phase'; readonly phase: RunPhase }
  | LabEvent
  | SignalDeclared
  | SignalChanged
  | { readonly type: 'ready' }
  | { readonly type: 'never-ready'; readonly conditions: readonly ConditionState[] }
  | StepBoundaryEvent
  | StepTriggered
  | StepSkipped
  | TargetResolvedEvent
  | GuardTripped
  | ActionFinishedEvent
  | FaultActiveEvent
  | FaultVerificationEvent
  | NodeFaultEvent
  /** Recovery failures: `what` lists the programs that were restarted after a fault, but are not running. */
  | { readonly type: 'not-back'; readonly what: readonly string[] }
  /** Cleanup failures: `what` lists the changes to nodes that could not be undone at the end of the run. */
  | { readonly type: 'not-undone'; readonly what: readonly string[] }
  /** A storm exceeded its amplification limit. It was stopped, and its frames were removed from all links. */
  | StormAborted
  | FrameEvent
  | FramesOmittedEvent
  | ProbeSecond
  | RequestFailed
  | RoutingStep
  | RoutingTimers
  | RoutesChanged
  | InventoryEvent
  | FlowStarted
  | FlowDisordered
  | DatabaseRequestEvent
  | DatabaseContentEvent
  | DatabaseClosedEvent
  | DatabaseProblemEvent
  /**
   * A gap in the measurements: `lost` records from `source` were dropped. Signals that depend on that source are
   * unknown from `since` until `t`.
   */
  | { readonly type: 'gap'; readonly source: string; readonly lost: number; readonly since: number }
  /**
   * An extra poll, at a step boundary or at the end of the run. Every known signal of `source` was sampled at or after
   * `since`, and the results are in the log by `t`. A change that is logged after `t` therefore happened after `since`.
   * With `signal`, this is true only of that signal.
   */
  | { readonly type: 'polled'; readonly source: string; readonly since: number; readonly signal?: string }
  /**
   * The recovery condition has been true since `since`. If it is not met in time, 'not-recovered' is logged instead.
   */
  | { readonly type: 'recovered'; readonly since: number }
  | { readonly type: 'not-recovered'; readonly conditions: readonly ConditionState[] }
  | {
      readonly type: 'settled';
      readonly holds: boolean;
      readonly conditions: readonly ConditionState[];
    }
  | { readonly type: 'run-ended'; readonly reason: RunEndReason; readonly message?: string };

export type RunEndReason = 'completed' | 'never-ready' | 'interrupted' | 'lab-failed' | 'stalled' | 'bug';

/** The interval between two samples of a signal differs from its resolution by at most this ratio. */
export const JITTER_RATIO = 0.01;

/** Declares a signal before its first value. `about` is its description. */
export interface SignalDeclared {
  readonly type: 'signal-declared';
  readonly signal: string;
  readonly about: string;
  readonly valueType: SignalType;
  /** The display unit, such as '', 'ms', '%' or 'masters'. */
  readonly unit: string;
  /** The time precision of a change. */
  readonly resolutionNs: number;
}

/** A change of a signal's value. If the change was detected late, `since` is when it happened. It defaults to `t`. */
export interface SignalChanged {
  readonly type: 'signal';
  readonly signal: string;
  readonly value: SignalValue;
  readonly since?: number;
  /** What is known about a value that is null because some nodes gave no data. */
  readonly incomplete?: IncompleteValue;
  /** Set if the event withdraws all values, because the subject of the signal never existed. It gives the reason. */
  readonly absence?: string;
}

/** The state of a link direction, read back from the kernel after a step boundary. */
export interface FaultActiveEvent extends WireDirection {
  readonly type: 'in-force';
  readonly step: string;
  readonly readBack: string;
}

/** A node fault was injected or healed. */
export interface NodeFaultEvent {
  readonly type: 'node-fault';
  readonly step: string;
  /** The index of the fault in its step. */
  readonly fault: number;
  readonly edge: 'on' | 'off';
  readonly scheduled: number;
  /** The interval in which the change was made. */
  readonly from: number;
  readonly to: number;
  /** A description of the observed state of the nodes afterwards. */
  readonly readBack: string;
  /** The operations that failed, if any. */
  readonly problems: readonly string[];
  /** For 'off': the reasons why a successfully injected fault had no effect. */
  readonly unheeded?: readonly string[];
}

/**
 * The measured effect of a fault on one link direction, from the counters at the point of injection. In stored events
 * it is called a dose.
 */
export interface FaultVerificationEvent extends WireDirection {
  readonly type: 'dose';
  readonly step: string;
  /** The index of the fault in its step. */
  readonly fault: number;
  /** The measured quantity, such as 'loss', 'delay' or 'cut'. */
  readonly quantity: string;
  /** The configured value in canonical units (ratio, ns, ...), or null if the kind configures nothing countable. */
  readonly asked: number | null;
  readonly measured: number | null;
  /** The 99.9 % confidence interval. Absent if no packet reached the fault. */
  readonly interval?: readonly [low: number, high: number];
  /**
   * The number of packets that reached the fault. `hit` is the number of packets that the fault affected, for example
   * by dropping them.
   */
  readonly seen: number;
  readonly hit: number;
  /**
   * For a size filter: the number of packets that were near or above the size limit. If `seen` is 0, the senders stayed
   * within the limit.
   */
  readonly near?: number;
  /** The frames whose headers or sender the fault could not determine. Absent if there were none. */
  readonly undecided?: number;
  /** For a partition: the packets that a router carried from one side to the other. Absent if there were none. */
  readonly routed?: number;
  /** For a partition: the frames to a shared MAC address that the other side had used last. Absent if there were none. */
  readonly misdirected?: number;
  /** In an existing lab: the frames that the node sent around the fault's rules or qdiscs. Absent if there were none. */
  readonly bypassed?: number;
  /** For a partition: why a node on no side may have carried packets across, such as 'hub has an IPsec tunnel'. */
  readonly relay?: string;
  /** For a fault with `keep`: the packet counts when its step ended. Absent if nothing was counted by then. */
  readonly atStepEnd?: { readonly seen: number; readonly hit: number; readonly near: number };
  /**
   * The correlation between consecutive frames, as in burst loss. It makes a measured ratio vary more than it would
   * with independent frames.
   */
  readonly dependence?: VerificationDependence;
}

export type VerificationDependence =
  /** The correlation time of the underlying process. */
  | { readonly per: 'time'; readonly correlationNs: number }
  /** The correlation between the states of consecutive frames. */
  | { readonly per: 'frame'; readonly correlation: number };

/** The kernel ran out of memory and killed processes. */
export interface OutOfMemory {
  readonly type: 'out-of-memory';
  /** The memory of the embedded kernel. Null if the machine or the run's cgroup ran out. */
  readonly guestMemoryMb: number | null;
  /** The distinct names of the killed processes. */
  readonly killed: readonly string[];
}

/**
 * One line of host.ndjson, which records events on the host in wall-clock time. Only the runner writes it. `wall` is in
 * ms since the Unix epoch.
 */
export type HostEvent = { readonly wall: number } & (
  | { readonly type: 'started'; readonly argv: readonly string[]; readonly pid: number }
  | {
      readonly type: 'engine-started';
      readonly kernel: string;
      readonly clock: string;
      /** Where the run left a checkpoint: after the engine had loaded, or at this time in ns since ready. */
      readonly checkpoint?: 'engine' | number;
    }
  /** The lab time at this wall time, in ns since ready. */
  | { readonly type: 'progress'; readonly t: number }
  | {
      readonly type: 'stall';
      readonly wallMs: number;
      readonly culprit: string;
      /** The links on which frames looped during the stall, busiest first. The lab's first link is 1. */
      readonly busiest?: readonly number[];
    }
  /**
   * The number of packets that were sent late since the previous such record. The engine always sends a final record,
   * even if no packet was late.
   */
  | { readonly type: 'late'; readonly count: number; readonly maxMs: number }
  /** The engine did not run for `ms`, until `t` (lab ns since ready). It was stopped, or the machine was overloaded. */
  | { readonly type: 'stood-still'; readonly t: number; readonly ms: number }
  /** The wall clock was stepped. Frame and packet timestamps around that time are off by the same amount. */
  | { readonly type: 'clock-set'; readonly byMs: number }
  /** The run stopped at the time of `--pause-at`. */
  | { readonly type: 'paused' }
  /**
   * A user ran a command or shell in this node before the observation ended. `node` is empty if the request could not
   * be parsed.
   */
  | { readonly type: 'touched'; readonly node: string }
  /** Writing events.ndjson failed. */
  | { readonly type: 'log-failed'; readonly message: string }
  | OutOfMemory
  | { readonly type: 'interrupt'; readonly signal: string; readonly second: boolean }
  /** The runner asked the engine to stop, because the run had used its real time. */
  | { readonly type: 'wall-limit'; readonly limitMs: number }
  | { readonly type: 'killed'; readonly reason: string }
  | { readonly type: 'engine-ended'; readonly code: number | null; readonly signal: string | null }
  | { readonly type: 'fingerprint'; readonly when: 'before' | 'after'; readonly digest: string }
  | { readonly type: 'left-behind'; readonly what: readonly string[] }
  /** The engine died. Lists the journal steps that another process undid, and those that failed. */
  | {
      readonly type: 'undone';
      readonly by: 'watchdog' | 'runner' | 'cleanup';
      readonly what: readonly string[];
      readonly failures: readonly string[];
    }
  /**
   * The final record, called the seal. `events` is the SHA-256 of events.ndjson as reported by the engine, or null if
   * it reported none. `host` is the SHA-256 of this file up to this line. Both are absent if run.json does not list
   * 'seal' in `records`.
   */
  | {
      readonly type: 'ended';
      readonly wallMs: number;
      readonly events?: string | null;
      readonly host?: string;
    }
);
