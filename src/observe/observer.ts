import type { z } from 'zod';
import type { RunEvent, SignalType } from '../events/events.ts';
import type { Topology } from '../lab/topology.ts';
import type { SignalValues } from '../scenario/expression/scope.ts';
import type { ParamRejectionInput } from '../scenario/rejection.ts';
import type { SignalPreferences } from './signal-preference.ts';
import type { ChainEvent, ChainLog, SignalOrigin } from './chain.ts';
import type { DiagramSignal } from './diagram-signals.ts';
import type { StartWatch } from './watch.ts';

/** A signal that an observer or a probe of a given scenario produces; known before anything runs. */
export interface SignalSpec extends SignalValues {
  /** full path, e.g. 'gw.masters', 'tree.sw-a.root-port', 'tree.state["sw-a","eth3"]' */
  readonly path: string;
  readonly about: string;
  readonly valueType: SignalType;
  readonly unit: string;
  readonly resolutionNs: number;
}

/** What gives signals: what can be known before anything runs. */
export interface WatchKind<P> {
  readonly name: string;
  readonly about: string;
  readonly schema: z.ZodType<P>;
  readonly example: string;
  /** which values are better, for every signal that it can have */
  readonly better: SignalPreferences;
  /** every signal of one with this id in this lab */
  signals(id: string, params: P, topology: Topology): readonly SignalSpec[];
  /** what they say of parts of the lab, for a picture of it at a moment; absent: nothing that can be drawn */
  shows?(id: string, params: P, topology: Topology): readonly DiagramSignal[];
  /** its rule for the chain of events under a failed check; absent: it adds nothing */
  chain?(log: ChainLog, params: P): readonly ChainEvent[];
  /** Locates the origin of the signal `<id>.<name>` if it is only known at the end. undefined: its own changes give the time. */
  origin?(id: string, name: string, events: readonly RunEvent[]): SignalOrigin | undefined;
  /** what is wrong with the parameters in this lab (no such node, no bridge in it, ...): a text is about all of them */
  refuse?(params: P, topology: Topology): ParamRejectionInput | undefined;
}

/** What watches a protocol without sending. */
export interface ObserverKind<P> extends WatchKind<P> {
  /** the half that acts (`x-run.ts`): loaded by the engine, and by nobody else */
  load(): Promise<StartWatch<P>>;
}
