import { z } from 'zod';
import type { TimingKind } from '../signal/signal-timing.ts';
import type { Stored } from '../../base/collections/stored.ts';
import type { Dimension } from '../signal/quantity.ts';
import { anyName, incompleteValue, number, signalValue, text, texts, wireDirection } from './event-fields.ts';
import { labEventSchema } from './lab-events.ts';
import {
  actionFinishedEventSchema,
  conditionStateSchema,
  guardTrippedSchema,
  stepBoundaryEventSchema,
  stepSkippedSchema,
  stepTriggeredSchema,
  targetResolvedEventSchema,
} from './step-events.ts';
import {
  frameEventSchema,
  framesOmittedEventSchema,
  probeSecondSchema,
  probeWaitSchema,
  requestFailedSchema,
  stormAbortedSchema,
} from './wire-events.ts';
import {
  flowDisorderedSchema,
  flowStartedSchema,
  inventoryEventSchema,
  routesChangedSchema,
  routingStepSchema,
  routingTimersSchema,
} from './routing-events.ts';
import {
  databaseClosedEventSchema,
  databaseContentEventSchema,
  databaseProblemEventSchema,
  databaseRequestEventSchema,
} from './ledger-events.ts';

const runPhaseSchema = z.enum(['set-up', 'ready', 'timeline', 'recovery', 'extended-recovery', 'settled', 'tear-down']);
export type RunPhase = Stored<typeof runPhaseSchema>;

/** Declares a signal before its first value. `about` is its description. */
const signalDeclaredSchema = z.object({
  type: z.literal('signal-declared'),
  signal: text,
  about: text,
  valueType: anyName<SignalType>(),
  /** The display unit, such as '', 'ms', '%' or 'masters'. */
  unit: text,
  /** The time precision of a change. */
  resolutionNs: number,
  timing: anyName<TimingKind>().exactOptional(),
});
export type SignalDeclared = Stored<typeof signalDeclaredSchema>;

/** A change of a signal's value. If the change was detected late, `since` is when it happened. It defaults to `t`. */
const signalChangedSchema = z.object({
  type: z.literal('signal'),
  signal: text,
  value: signalValue,
  since: number.exactOptional(),
  /** The limits of a value that is null because some nodes gave no data, or that is an estimate. */
  incomplete: incompleteValue.exactOptional(),
  /** Set if the event withdraws all values, because the subject of the signal never existed. It gives the reason. */
  absence: text.exactOptional(),
});

/** The state of a link direction, read back from the kernel after a step boundary. */
const faultActiveEventSchema = z.object({
  type: z.literal('in-force'),
  step: text,
  readBack: text,
  ...wireDirection.shape,
});

/**
 * The measured effect of a fault on one link direction, from the counters at the point of injection. In stored events
 * it is called a dose.
 */
const faultVerificationEventSchema = z.object({
  type: z.literal('dose'),
  step: text,
  /** The index of the fault in its step. */
  fault: number,
  /** The measured quantity, such as 'loss', 'delay' or 'cut'. */
  quantity: text,
  /** The configured value in canonical units (ratio, ns, ...), or null if the kind configures nothing countable. */
  asked: number.nullable(),
  measured: number.nullable(),
  /** The confidence interval, if the quantity has one. */
  interval: z.tuple([number, number]).exactOptional(),
  /**
   * The number of packets that reached the fault. `hit` is the number of packets that the fault affected, for example
   * by dropping them.
   */
  seen: number,
  hit: number,
  /**
   * For a size filter: the number of packets that were near or above the size limit. If `seen` is 0, the senders stayed
   * within the limit.
   */
  near: number.exactOptional(),
  /** The frames whose headers or sender the fault could not determine. Absent if there were none. */
  undecided: number.exactOptional(),
  /** For a partition: the packets that a router carried from one side to the other. Absent if there were none. */
  routed: number.exactOptional(),
  /** For a partition: the frames to a shared MAC address that the other side had used last. Absent if there were none. */
  misdirected: number.exactOptional(),
  /** In an existing lab: the frames that the node sent around the fault's rules or qdiscs. Absent if there were none. */
  bypassed: number.exactOptional(),
  /** In an existing lab: set if the link had carrier at some time during a carrier loss. */
  raised: z.literal(true).exactOptional(),
  /** For a fault that sends frames: the frames that were due but were not sent. Earlier releases did not record it. */
  unsent: number.exactOptional(),
  /** For a partition: why a node on no side may have carried packets across, such as 'hub has an IPsec tunnel'. */
  relay: text.exactOptional(),
  /** For a fault with `keep`: the packet counts when its step ended. Absent if nothing was counted by then. */
  atStepEnd: z.object({ seen: number, hit: number, near: number }).exactOptional(),
  /** For a Markov loss model: the frames by netem's own count, and how often the model may have started anew. */
  netem: z.object({ frames: number, starts: number }).exactOptional(),
  ...wireDirection.shape,
});
export type FaultVerificationEvent = Stored<typeof faultVerificationEventSchema>;

/** A node fault was injected or healed. */
const nodeFaultEventSchema = z.object({
  type: z.literal('node-fault'),
  step: text,
  /** The index of the fault in its step. */
  fault: number,
  edge: z.enum(['on', 'off']),
  scheduled: number,
  /** The interval in which the change was made. */
  from: number,
  to: number,
  /** A description of the observed state of the nodes afterwards. */
  readBack: text,
  /** The operations that failed, if any. */
  problems: texts,
  /** For 'off': the reasons why a successfully injected fault had no effect. */
  unheeded: texts.exactOptional(),
  /** The reasons in `unheeded` that mean that the fault worked, but met nothing to act on. */
  idle: texts.exactOptional(),
  /** The reasons in `unheeded` that mean that the target escaped from the fault. */
  partial: texts.exactOptional(),
});
export type NodeFaultEvent = Stored<typeof nodeFaultEventSchema>;

const runEndReasonSchema = z.enum(['completed', 'never-ready', 'interrupted', 'lab-failed', 'stalled', 'bug']);
export type RunEndReason = Stored<typeof runEndReasonSchema>;

export const runEventBodySchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('run-started'), scenario: text, seed: number }),
  z.object({ type: z.literal('phase'), phase: runPhaseSchema }),
  labEventSchema,
  signalDeclaredSchema,
  signalChangedSchema,
  z.object({ type: z.literal('ready') }),
  z.object({
    type: z.literal('never-ready'),
    conditions: z.array(conditionStateSchema),
    /** The conditions were met before the lead-in, but not after it. */
    wasReady: z.literal(true).exactOptional(),
    /** The exit of a program that has not recovered, with the errors in its output. */
    crash: text.exactOptional(),
    /** The problems of running daemons that explain the unmet conditions. */
    causes: texts.exactOptional(),
    /** The messages in the daemons' logs on which `causes` rest, as 'NODE PROGRAM: MESSAGE'. */
    logLines: texts.exactOptional(),
    /** The other problems of the daemons, which may be unrelated. */
    otherProblems: texts.exactOptional(),
  }),
  stepBoundaryEventSchema,
  stepTriggeredSchema,
  stepSkippedSchema,
  targetResolvedEventSchema,
  guardTrippedSchema,
  actionFinishedEventSchema,
  faultActiveEventSchema,
  faultVerificationEventSchema,
  nodeFaultEventSchema,
  /** Only earlier releases logged it: a program that a fault stopped was down from `since` on, and is back. */
  z.object({ type: z.literal('program-outage'), step: text, fault: number, node: text, since: number }),
  /** Recovery failures: `what` lists the programs that were restarted after a fault, but are not running. */
  z.object({
    type: z.literal('not-back'),
    what: texts,
    /** Set if `what` is one program, which did start but had exited by the end of the run. */
    restart: z.object({ node: text, program: text, sinceRestartMs: number }).exactOptional(),
  }),
  /** Cleanup failures: `what` lists the changes to nodes that could not be undone at the end of the run. */
  z.object({ type: z.literal('not-undone'), what: texts }),
  /** A storm exceeded its amplification limit. It was stopped, and its frames were removed from all links. */
  stormAbortedSchema,
  frameEventSchema,
  framesOmittedEventSchema,
  probeSecondSchema,
  probeWaitSchema,
  requestFailedSchema,
  routingStepSchema,
  routingTimersSchema,
  routesChangedSchema,
  inventoryEventSchema,
  flowStartedSchema,
  flowDisorderedSchema,
  databaseRequestEventSchema,
  databaseContentEventSchema,
  databaseClosedEventSchema,
  databaseProblemEventSchema,
  /**
   * A gap in the measurements: `lost` records from `source` were dropped. Signals that depend on that source are
   * unknown from `since` until `t`.
   */
  z.object({ type: z.literal('gap'), source: text, lost: number, since: number }),
  /**
   * An extra poll at a step boundary or at the end of the run, or the poll before it. Every known signal of `source` was
   * sampled at or after `since`, and the results are in the log by `t`. A change that is logged after `t` therefore
   * happened after `since`. With `signal`, this is true only of that signal.
   */
  z.object({ type: z.literal('polled'), source: text, since: number, signal: text.exactOptional() }),
  /**
   * The recovery condition has been true since `since`. If it is not met in time, 'not-recovered' is logged instead.
   */
  z.object({ type: z.literal('recovered'), since: number }),
  z.object({ type: z.literal('not-recovered'), conditions: z.array(conditionStateSchema) }),
  z.object({ type: z.literal('settled'), holds: z.boolean(), conditions: z.array(conditionStateSchema) }),
  z.object({ type: z.literal('run-ended'), reason: runEndReasonSchema, message: text.exactOptional() }),
]);
export type RunEventBody = Stored<typeof runEventBodySchema>;

/**
 * One line of events.ndjson, the authoritative record of a run. Only the engine writes it, using only the lab clock,
 * and it has a checksum. `t` is in integer ns since ready, so it is negative during setup. Lines are sorted by `t`.
 */
export type RunEvent = { readonly t: number } & RunEventBody;

export type SignalType = 'boolean' | 'state' | Dimension;
