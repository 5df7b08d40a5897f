import type { TimeSpan } from '../../base/collections/time-span.ts';
import type { RunEventBody } from '../../model/events/events.ts';
import type { LabEvent, StartedLab } from '../../lab/drivers/lab.ts';
import type { LinkNamespace, LinkNamespaceReport } from '../../lab/wire/link-namespace.ts';
import type { SetSignal } from './observations.ts';
import type { UndoStep } from '../../lab/undo/journal.ts';
import type { ControlFrame } from './decode/frame.ts';

/** After this many polls without a response, a query is cancelled and sent again. */
export const TIMEOUT_POLLS = 3;

/** A source that reports everything that happens, but with a delay, such as the results of a probe's packets. */
export interface Feed {
  /**
   * Runs `publish`, which sets signals and returns the time up to which they are now complete. If the calls stop, these
   * signals are unknown from that time on.
   */
  covered(publish: () => number): void;
  /** Resolves when the feed has covered the time before `toNs`, or is overdue. */
  waitUntilCovered(toNs: number): Promise<void>;
}

/** A source that is polled. */
export interface Sampler {
  /**
   * Runs `publish`, which sets signals from a sample that was taken between a query and its response. A slow response
   * makes their resolution coarser. If polls are skipped or stop, the signals are unknown.
   */
  sampled(span: TimeSpan, publish: () => void): void;
}

/** A request that a probe has sent in addition to its regular ones. */
export interface ExtraRequest {
  /** The latency of the probe's last successful request. */
  readonly usualLatencyNs: number;
  readonly isAnswered: Promise<boolean>;
}

export interface PauseListener {
  /** Called when a fault has paused processes of the node. */
  onPause(): Promise<void> | void;
  /** Called just before they resume. */
  onResume(): void;
}

/** The regular samples of a source. */
export interface SampleSchedule {
  /** The lab time of the next sample. */
  readonly dueNs: number;
  readonly stop: () => void;
}

/** The services that the engine provides to an observer or probe. Times are lab time in nanoseconds (see `LinkNamespace`). */
export interface WatchContext {
  readonly id: string;
  readonly lab: StartedLab;
  readonly linkNamespace: LinkNamespace;
  readonly signal: AbortSignal;
  /** The run's logs/ directory, which has a subdirectory for each node. */
  readonly logDirectory: string;
  /**
   * Sets a signal. An unchanged value is not written. `sinceNs` is when the value took effect, if it became known only
   * later.
   */
  readonly set: SetSignal;
  /** @param delayNs the longest time that the feed's data normally takes to arrive */
  openFeed(delayNs: number): Feed;
  openSampler(pollNs: number): Sampler;
  emit(atNs: number, event: RunEventBody): void;
  /** Journals the undo action for a change to the lab that would outlive the run. Call it before making the change. */
  journal(step: UndoStep): Promise<void>;
  /**
   * Calls the function every `periodNs`, without drift, until the run ends. The first call is at `firstNs`, or after
   * one period by default. Returns a function that ends the calls earlier.
   */
  every(periodNs: number, callback: () => void | Promise<void>, firstNs?: number): () => void;
  /** Like `every`, but slightly faster, so that the samples do not stay in step with another periodic source. */
  sampleEvery(periodNs: number, callback: () => void | Promise<void>, firstNs?: number): SampleSchedule;
  /** Calls the function when the lab is ready. The timeline starts after it has resolved. */
  beforeTimeline(callback: () => void | Promise<void>): void;
  /** Subscribes to the start and stop events of nodes and their daemons. */
  onLabEvent(listener: (event: LabEvent) => void): void;
  onPause(node: string, listener: PauseListener): void;
  /**
   * Reports that the data source is less precise than declared. The limit applies for the whole run, by default to all
   * of the caller's signals.
   */
  limitResolution(resolutionNs: number, paths?: readonly string[]): void;
}

/**
 * A running observer or probe. Each one receives all reports from the link namespace, such as interface, address and
 * route changes.
 */
export interface Watch {
  /** The configured time between two samples. A shorter fault gets an extra sample from `sendExtra` or `poll`. */
  readonly intervalNs?: number;
  /** Returns true while events report every change, so that a short fault needs no extra poll. */
  seesEveryChange?(): boolean;
  /** The node or address to which a probe sends its requests. */
  readonly destination?: string | undefined;
  onReport?(report: LinkNamespaceReport): void;
  /** Called for each captured control frame. A frame is decoded once for all watches. */
  onFrame?(frame: ControlFrame): void;
  /** Called just before a fault acts on a node, which may end its processes. The fault does not wait for the result. */
  beforeNodeFault?(node: string, fault: { readonly kind: string; readonly params: unknown }): Promise<void> | undefined;
  /** Called when a step starts or a fault ends, and again when that change of the lab is complete. */
  onStepChange?(isComplete: boolean): void;
  /** Returns readable sentences that explain why a signal does not have its healthy value, as far as that is known. */
  explain?(path: string): readonly string[];
  /**
   * Samples every known signal now, and resolves when the results are set. The engine calls it at the end of the run,
   * and with the warp clock at each start and end of a step.
   */
  poll?(isLast: boolean): Promise<void>;
  /**
   * Lets a probe send an extra request or packet now, to sample a short fault. The result must not count in a share or
   * a mean. A probe that starts a new exchange for the request returns it.
   */
  sendExtra?(): ExtraRequest | undefined;
  /** Returns a time at or after which every known signal was sampled. It dates a change that `poll` finds. */
  getSampledNs?(): number;
  /**
   * Returns a reason if the subject of a signal, such as a session, never existed. The signal then becomes unknown for
   * the whole run. The engine asks after `stop`, because until then the subject may still appear.
   */
  explainAbsence?(path: string): string | undefined;
  /**
   * Resolves when all data for the time before `toNs` has arrived. It is needed because responses may still be in
   * flight.
   */
  waitUntilKnown?(toNs: number): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts an observer or probe. The type is declared through a method to make `params` bivariant, so that every kind
 * fits into the registry. The parameters have already been validated with the kind's schema.
 */
export type StartWatch<P> = {
  start(params: P, context: WatchContext): Watch | Promise<Watch>;
}['start'];
