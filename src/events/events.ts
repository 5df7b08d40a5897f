import type { Dimension } from '../scenario/quantity.ts';
import type { SignalValue } from '../scenario/expression/ast.ts';
import type { LabEvent } from './lab-events.ts';
import type {
  DatabaseClosedEvent,
  DatabaseContentEvent,
  DatabaseRequestEvent,
} from './ledger-events.ts';
import type {
  FlowDisordered,
  FlowStarted,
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

import type {
  FrameEvent,
  FramesOmittedEvent,
  ProbeSecond,
  RequestFailed,
  StormAborted,
} from './wire-events.ts';
import type { Direction } from '../desired-state/desired-effect.ts';

export type { ConditionState, TargetResolvedEvent } from './step-events.ts';
export type { FrameEvent, ProbeSecond, RequestFailed } from './wire-events.ts';

/**
 * events.ndjson, one JSON object a line: the truth. Written by the engine alone, lab clock only, digested.
 * `t` is integer nanoseconds since *ready* (set-up is negative). Lines are in order of `t`.
 */
export type RunEvent = { readonly t: number } & RunEventBody;

export type SignalType = 'boolean' | 'count' | 'state' | Dimension;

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
  /** what faults had ended was started again, and does not run: 'r1: zebra was started again, and ...' */
  | { readonly type: 'not-back'; readonly what: readonly string[] }
  /** what was done to nodes and could not be undone, at the end of the run */
  | { readonly type: 'not-undone'; readonly what: readonly string[] }
  /** a storm that multiplied beyond its limit was stopped, and its frames were taken out of every wire */
  | StormAborted
  | FrameEvent
  | FramesOmittedEvent
  | ProbeSecond
  | RequestFailed
  | RoutingStep
  | RoutingTimers
  | RoutesChanged
  | FlowStarted
  | FlowDisordered
  | DatabaseRequestEvent
  | DatabaseContentEvent
  | DatabaseClosedEvent
  /** records of a source were lost: what depends on it is unknown from `since` until `t` */
  | { readonly type: 'gap'; readonly source: string; readonly lost: number; readonly since: number }
  /** the recovery condition: held (with the moment from which it holds) or not within its limit */
  | { readonly type: 'recovered'; readonly since: number }
  | { readonly type: 'not-recovered'; readonly conditions: readonly ConditionState[] }
  | {
      readonly type: 'settled';
      readonly holds: boolean;
      readonly conditions: readonly ConditionState[];
    }
  | { readonly type: 'run-ended'; readonly reason: RunEndReason; readonly message?: string };

export type RunEndReason =
  'completed' | 'never-ready' | 'interrupted' | 'lab-failed' | 'stalled' | 'bug';

/** Sent once per signal, before its first value. */
export interface SignalDeclared {
  readonly type: 'signal-declared';
  readonly signal: string;
  readonly about: string;
  readonly valueType: SignalType;
  /** the unit for people: '', 'ms', '%', 'masters', ... */
  readonly unit: string;
  /** how exactly a change is placed in time */
  readonly resolutionNs: number;
}

/** A step of a step function. `since` (default: t) is when it became true, where that is known only later. */
export interface SignalChanged {
  readonly type: 'signal';
  readonly signal: string;
  readonly value: SignalValue;
  readonly since?: number;
}

/** Read back from the kernel after an edge: what the wire does now. */
export interface FaultActiveEvent {
  readonly type: 'in-force';
  readonly step: string;
  readonly link: string;
  /** frames that enter at endpoint a of the link and leave at b ('a>b'), or the other way */
  readonly direction: Direction;
  readonly readBack: string;
}

/** A fault that acts in nodes was brought into force or out of it. */
export interface NodeFaultEvent {
  readonly type: 'node-fault';
  readonly step: string;
  /** index of the fault in its step */
  readonly fault: number;
  readonly edge: 'on' | 'off';
  /** when the timeline wanted it */
  readonly scheduled: number;
  /** the interval in which it was done */
  readonly from: number;
  readonly to: number;
  /** what the nodes showed afterwards */
  readonly readBack: string;
  /** what could not be done; none when all was */
  readonly problems: readonly string[];
  /** at the end of what was done all the same: why nothing came of it, as nobody took notice */
  readonly unheeded?: readonly string[];
}

/** What a fault really did, per direction, from the counters where it acts. */
export interface FaultVerificationEvent {
  readonly type: 'dose';
  readonly step: string;
  /** index of the fault in its step */
  readonly fault: number;
  readonly link: string;
  readonly direction: Direction;
  /** what is measured: 'loss', 'delay', 'cut', ... */
  readonly quantity: string;
  /** in canonical units (ratio, ns, ...); null where the kind asks for nothing that can be counted */
  readonly asked: number | null;
  readonly measured: number | null;
  /** where the true share lies, 99.9 % sure; absent where no packet met it */
  readonly interval?: readonly [low: number, high: number];
  /** packets that met the fault, and packets that it hit */
  readonly seen: number;
  readonly hit: number;
  /** of a fault for large frames: those that were nearly as large, or larger; with nothing `seen` senders keep to that */
  readonly near?: number;
  /** how alike neighbouring frames fare: it makes the spread of a measured ratio wider than that of independent frames */
  readonly dependence?: VerificationDependence;
}

export type VerificationDependence =
  /** correlation time of the process behind it */
  | { readonly per: 'time'; readonly correlationNs: number }
  /** correlation of one frame's state with the next one's */
  | { readonly per: 'frame'; readonly correlation: number };

/** A kernel had no memory left, and has ended processes to get some. */
export interface OutOfMemory {
  readonly type: 'out-of-memory';
  /** what the embedded kernel has; null: it was the machine, or the control group of the run */
  readonly guestMemoryMb: number | null;
  /** names of the processes, each once */
  readonly killed: readonly string[];
}

/** host.ndjson: wall-clock facts, written by the outer process alone. `wall` is ms since the Unix epoch. */
export type HostEvent = { readonly wall: number } & (
  | { readonly type: 'started'; readonly argv: readonly string[]; readonly pid: number }
  | { readonly type: 'engine-started'; readonly kernel: string; readonly clock: string }
  /** lab time (ns since ready) seen at this wall time */
  | { readonly type: 'progress'; readonly t: number }
  | {
      readonly type: 'stall';
      readonly wallMs: number;
      readonly culprit: string;
      /** wires on which frames went round meanwhile, the busiest first: 1 is the first link of the lab */
      readonly busiest?: readonly number[];
    }
  /** sends after their time since the last such record; the engine's last word is one, though nothing was late */
  | { readonly type: 'late'; readonly count: number; readonly maxMs: number }
  /** the engine did not run for so long, up to `t` (lab ns since ready): stopped, or on a machine without time for it */
  | { readonly type: 'stood-still'; readonly t: number; readonly ms: number }
  /** the wall clock was set: time stamps of frames and packets around it are off by as much */
  | { readonly type: 'clock-set'; readonly byMs: number }
  /** the run stopped at the time of `--pause-at` */
  | { readonly type: 'paused' }
  /** somebody ran a command or a shell in this node before the observation ended; empty: the request was not understood */
  | { readonly type: 'touched'; readonly node: string }
  /** events.ndjson could not be written on */
  | { readonly type: 'log-failed'; readonly message: string }
  | OutOfMemory
  | { readonly type: 'interrupt'; readonly signal: string; readonly second: boolean }
  | { readonly type: 'killed'; readonly reason: string }
  | { readonly type: 'engine-ended'; readonly code: number | null; readonly signal: string | null }
  | { readonly type: 'fingerprint'; readonly when: 'before' | 'after'; readonly digest: string }
  | { readonly type: 'left-behind'; readonly what: readonly string[] }
  /** the engine was dead: what others undid from its journal, and what they could not */
  | {
      readonly type: 'undone';
      readonly by: 'watchdog' | 'runner' | 'cleanup';
      readonly what: readonly string[];
      readonly failures: readonly string[];
    }
  /**
   * The seal: `events` is the SHA-256 of events.ndjson by the engine's own word (null: it gave none), `host` that of this
   * file up to here. Absent in logs of runs whose run.json does not promise it.
   */
  | {
      readonly type: 'ended';
      readonly wallMs: number;
      readonly events?: string | null;
      readonly host?: string;
    }
);
