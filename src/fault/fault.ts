import type { z } from 'zod';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { StartReactionCheck } from './reaction.ts';
import type { InjectNodeFault } from './inject.ts';
import type { Topology } from '../lab/topology.ts';
import type {
  ParamRejection,
  ParamRejectionInput,
  ParamRejectionDetails,
} from '../scenario/rejection.ts';
import type { YamlPath } from '../scenario/yaml.ts';
import type {
  ExpectedEffect,
  WireDirection,
  DesiredEffect,
} from '../desired-state/desired-effect.ts';

/** What names mean in the lab of a scenario. */
export interface FaultResolveContext {
  readonly topology: Topology;
  /**
   * The nodes that a node's name, a group's name or a selector means, in the lab's order. undefined: none, which has
   * been said. `at`: the keys within the fault's parameters where the name stands
   */
  nodes(name: string, at: YamlPath): readonly string[] | undefined;
  /** this fault's own */
  readonly random: RandomGenerator;
  /** The file that is named at `at`, relative to the scenario; undefined: it cannot be read, which has been said. */
  read(file: string, at: YamlPath): ReferencedFile | undefined;
}

/** A file that a scenario names. */
export interface ReferencedFile {
  readonly text: string;
  /** something is wrong in it; line and column from 1 */
  refuse(
    at: { readonly line: number; readonly column: number },
    refusal: Omit<ParamRejection, 'path'>,
  ): void;
}

/** For how long a fault can be in force. */
export interface FaultDurationLimit {
  readonly ns: number;
  /** what to do about it; `lasts` is the time that the step wants */
  hint(duration: string): string;
}

export interface ResolvedFaultParams<P> {
  readonly params: P;
  readonly directions?: readonly WireDirection[];
}

export interface ExpandedFaultInput {
  readonly written: Readonly<Record<string, unknown>>;
}

interface FaultKindBase<P> {
  readonly name: string;
  /** one sentence: what happens to the wire or the node */
  readonly about: string;
  /** the parameters as written in YAML, without the target keys (link, end, toward, direction) */
  readonly schema: z.ZodType<P>;
  /** For names in what is written that stand for more of it (a profile): all of it. Before the schema reads it. */
  unfold?(input: Readonly<Record<string, unknown>>): ExpandedFaultInput | ParamRejectionDetails;
  /** a line of YAML that works, shown by docs and `chaos list faults` */
  readonly example: string;
  /** how it is known that it had an effect, for docs: 'the frames that it took are counted' */
  readonly knownBy: string;
  /** one line for the timeline: 'delay 20ms ±5ms, loss 30% in bursts of 200ms' */
  describe(params: P): string;
  /** what cannot be combined or makes no sense and is not already said by the schema: a text is about all of them */
  refuse?(params: P): ParamRejectionInput | undefined;
  /**
   * For parameters that name parts of the lab: what they mean there, or what is wrong with them. Called by the plan.
   * undefined: what is wrong has been said.
   */
  inLab?(
    params: P,
    lab: FaultResolveContext,
  ): ResolvedFaultParams<P> | ParamRejectionDetails | undefined;
  /** it says itself where it acts (inLab gives `directions`): it has none of the keys link, end, toward, direction */
  readonly saysWhere?: true;
  /** a window in which it would be in force for longer is refused: a safeguard, or there is no more of it */
  longest?(params: P): FaultDurationLimit;
  /** it acts on frames of a class alone: a wire without any is no test of it */
  ofClass?(params: P): boolean;
  /** interfaces lose carrier while it is active, so the kernel deletes their next-hop objects */
  readonly takesCarrier?: true;
  /** frames may go round or flood the lab: that keeps the machine busy */
  readonly storms?: true;
}

/** A network fault is a value: what it wants of each wire direction. Pure. */
export interface WireFaultKind<P> extends FaultKindBase<P> {
  readonly acts: 'wire';
  /** what its counters are expected to show, per direction */
  asks(params: P): readonly ExpectedEffect[];
  /** its frames speak to somebody: whether they do as these say */
  readonly heeded?: FrameReactionCheck<P>;
  /** `fault` is the name that its wants carry. With `phases`: what it wants outside of any phase */
  wants(params: P, direction: WireDirection, fault: string): readonly DesiredEffect[];
  /**
   * For a fault that changes by itself while it is in force: when, and what it wants then. Phases are in order of
   * time, don't overlap, and lie within the span. undefined: it does not change. `random` is this fault's and
   * direction's own.
   */
  phases?(
    params: P,
    direction: WireDirection,
    fault: string,
    span: FaultSpan,
    random: RandomGenerator,
  ): readonly FaultPhase[] | undefined;
}

/** How it is known that frames which a fault sends are heeded, and what it means that they are not. */
export interface FrameReactionCheck<P> {
  /** those whom they are for went on as they were */
  readonly ignored: string;
  /** nobody was ever there whom they are for */
  readonly unheard?: string;
  /** the half that looks (`x-run.ts`): loaded by the engine, and by nobody else */
  load(): Promise<StartReactionCheck<P>>;
}

/** An interval of lab time, ns since ready; `toNs` is not part of it. */
export interface FaultSpan {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface FaultPhase extends FaultSpan {
  /** everything that it wants during the phase, instead of `wants` */
  readonly wants: readonly DesiredEffect[];
  /** which row of a trace it is, from 1: its edge is an event */
  readonly row?: number;
}

/** A fault that acts in a node. */
export interface NodeFaultKind<P> extends FaultKindBase<P> {
  readonly acts: 'node';
  /** the half that acts (`x-run.ts`): loaded by the engine, and by nobody else */
  load(): Promise<InjectNodeFault>;
  /** what it acts on: interfaces (`end:`, `link:`), or nodes (`node:`) */
  readonly on: 'ends' | 'nodes';
  /** daemons that it names: every node of its target must run them; of a nested list, any one is enough */
  services?(params: P): readonly (string | readonly string[])[];
  /** what a daemon of its nodes gets in its environment when the lab starts, so that the fault can come to it */
  environmentOf?(params: P, service: string): Readonly<Record<string, string>>;
  /** what it uses of the machine that it runs on */
  needs?(): readonly RequiredFile[];
  /** why it cannot be had there; undefined: it can */
  refuseWhere?(params: P, runTarget: FaultRunTarget): string | undefined;
  /** what is gone from the network while it is in force, with its wires: for what a plan says of its reach */
  readonly takes?: 'node' | 'end';
  /** what it wants of the wires of its nodes on top, while it is in force; and what their counters are to show */
  wants?(params: P, direction: WireDirection, fault: string): readonly DesiredEffect[];
  asks?(params: P): readonly ExpectedEffect[];
}

/** A program or a library, and the Debian package that brings it. */
export interface RequiredFile {
  /** it is a node that needs it, and our images have it; otherwise the engine, which has it in the embedded kernel */
  readonly inNode?: true;
  readonly path: string;
  readonly package: string;
  /** `chaos doctor` runs the program with these arguments. Default: `--version`. */
  readonly trialArguments?: readonly string[];
}

/** Where a run happens. */
export interface FaultRunTarget {
  /** what makes its lab real: a key of the driver registry */
  readonly driver: string;
  readonly kernel: 'host' | 'embedded';
  readonly clock: 'real' | 'warp';
}

export type FaultKind<P> = WireFaultKind<P> | NodeFaultKind<P>;
