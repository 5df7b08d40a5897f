import type { RunEventBody } from '../events/events.ts';
import type { LabEvent, StartedLab } from '../lab/lab.ts';
import type { LinkNamespace, LinkNamespaceReport } from '../wire/link-namespace.ts';
import type { SetSignal } from './observations.ts';
import type { UndoStep } from '../undo/journal.ts';
import type { ControlFrame } from './decode/frame.ts';

/** What an observer or a probe gets from the engine. Times are lab ns (see wire/room.ts). */
export interface WatchContext {
  readonly id: string;
  readonly lab: StartedLab;
  readonly linkNamespace: LinkNamespace;
  readonly signal: AbortSignal;
  /** set a signal; an unchanged value is not written. `sinceNs`: when it became true, if known only later */
  readonly set: SetSignal;
  emit(atNs: number, event: RunEventBody): void;
  /** What it does to the lab that would outlive the run: written down with what undoes it, before it is done. */
  journal(step: UndoStep): Promise<void>;
  /** call `body` at absolute lab times, every `periodNs`, first at `firstNs` (default: after one period); ends with the run */
  every(periodNs: number, body: () => void | Promise<void>, firstNs?: number): void;
  /** Call `body` when the lab is ready; the timeline begins when it has resolved. */
  beforeTimeline(body: () => void | Promise<void>): void;
  /** Be told when nodes and their daemons start and end. */
  onLabEvent(listener: (event: LabEvent) => void): void;
  /** Its source turns out to be less exact than declared: none of its signals is finer than this, in all of the run. */
  limitResolution(resolutionNs: number): void;
}

/** An observer or probe at work. Each report of the room reaches every one of them. */
export interface Watch {
  onReport?(report: LinkNamespaceReport): void;
  /** a control frame of the capture, decoded once for all */
  onFrame?(frame: ControlFrame): void;
  /** what keeps a signal from being what one would want, as far as it is known: sentences for people */
  explain?(path: string): readonly string[];
  /** Resolves when it knows all that it ever will of the time before `toNs`: answers may be on their way. */
  known?(toNs: number): Promise<void>;
  stop(): Promise<void>;
}

/** As of a method, so that a kind with parameters of its own is one of all kinds: the plan has checked them by its schema. */
export type StartWatch<P> = {
  start(params: P, context: WatchContext): Watch | Promise<Watch>;
}['start'];
