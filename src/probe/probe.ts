import type { WatchKind } from '../observe/observer.ts';
import type { Watch, WatchContext } from '../observe/watch.ts';

/** When `<id>.ok` is true: the loss over the trailing window is below the limit. windowNs 0: every single packet. */
export interface ProbeOk {
  readonly lossBelow: number;
  readonly windowNs: number;
}

/** As of a method: see StartWatch. */
export type StartProbe<P> = {
  start(params: P, ok: ProbeOk, context: WatchContext): Watch | Promise<Watch>;
}['start'];

/** A boolean signal that says whether one node reaches another. */
export interface ReachSignal {
  readonly from: string;
  readonly to: string;
  readonly signal: string;
}

/** Traffic that we send to measure. */
export interface ProbeKind<P> extends WatchKind<P> {
  /** what a report draws as a matrix; absent: none */
  reaches?(id: string, params: P): readonly ReachSignal[];
  /** the half that acts (`x-run.ts`): loaded by the engine, and by nobody else */
  load(): Promise<StartProbe<P>>;
}
