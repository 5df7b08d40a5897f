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

/** Resolves the names in a fault's parameters against the scenario's lab. */
export interface FaultResolveContext {
  readonly topology: Topology;
  /**
   * Resolves a node name, group name or selector to nodes, in lab order. Reports an error and returns undefined if no
   * node matches. `at` is the path of the name within the fault's parameters.
   */
  nodes(name: string, at: YamlPath): readonly string[] | undefined;
  /** A random generator for this fault only. */
  readonly random: RandomGenerator;
  /**
   * Reads the file named at `at`, relative to the scenario. Reports an error and returns undefined if it is not
   * readable.
   */
  read(file: string, at: YamlPath): ReferencedFile | undefined;
}

/** A file that a scenario refers to. */
export interface ReferencedFile {
  readonly text: string;
  /** Reports a problem in the file. Line and column are 1-based. */
  refuse(
    at: { readonly line: number; readonly column: number },
    rejection: Omit<ParamRejection, 'path'>,
  ): void;
}

/** The maximum time for which a fault can be active. */
export interface FaultDurationLimit {
  readonly ns: number;
  /** Suggests a fix, given the formatted duration of the step. */
  hint(duration: string): string;
}

export interface ResolvedFaultParams<P> {
  readonly params: P;
  readonly directions?: readonly WireDirection[];
}

export interface ExpandedFaultInput {
  /** The parameters in YAML form, with the shorthands expanded. */
  readonly written: Readonly<Record<string, unknown>>;
}

interface FaultKindBase<P> {
  readonly name: string;
  /** Describes the effect on the link or the node, for the docs. */
  readonly about: string;
  /** Parses the YAML parameters, without the target keys (link, end, toward, direction). */
  readonly schema: z.ZodType<P>;
  /** Expands shorthands, such as a profile name, before the schema parses the parameters. */
  unfold?(input: Readonly<Record<string, unknown>>): ExpandedFaultInput | ParamRejectionDetails;
  /** A working YAML example, shown in the docs and by `chaos list faults`. */
  readonly example: string;
  /** Explains for the docs how the effect is verified, such as 'chaos counts the dropped packets'. */
  readonly knownBy: string;
  /** Returns one line for the timeline, such as 'delay 20ms ±5ms, loss 30% in bursts of 200ms'. */
  describe(params: P): string;
  /**
   * Rejects invalid parameter combinations that the schema does not catch. A plain string is a message about the
   * parameters as a whole.
   */
  refuse?(params: P): ParamRejectionInput | undefined;
  /**
   * Resolves parameters that name parts of the lab, or rejects them. The planner calls it. Returns undefined if it has
   * already reported an error.
   */
  inLab?(
    params: P,
    lab: FaultResolveContext,
  ): ResolvedFaultParams<P> | ParamRejectionDetails | undefined;
  /** The kind resolves its own `directions`, so it takes none of the keys link, end, toward and direction. */
  readonly saysWhere?: true;
  /**
   * Returns the maximum active time. A longer step is rejected, as a safeguard or because the fault's data runs out.
   */
  longest?(params: P): FaultDurationLimit;
  /** Returns whether the fault affects only one class of frames. If so, a link without such frames does not test it. */
  ofClass?(params: P): boolean;
  /** Interfaces lose carrier while the fault is active, so the kernel deletes their next-hop objects. */
  readonly takesCarrier?: true;
  /** Frames may loop or flood the lab, which keeps the machine busy. */
  readonly storms?: true;
}

/** A link fault. It is a pure value that defines the desired state of each link direction. */
export interface WireFaultKind<P> extends FaultKindBase<P> {
  readonly acts: 'wire';
  /** Returns the effects that the counters of each direction should show. */
  asks(params: P): readonly ExpectedEffect[];
  /** For a fault that sends protocol frames: how to verify that the receivers reacted to them. */
  readonly heeded?: FrameReactionCheck<P>;
  /**
   * Returns the desired states, each tagged with the name `fault`. If the fault has `phases`, they apply outside the
   * phases.
   */
  wants(params: P, direction: WireDirection, fault: string): readonly DesiredEffect[];
  /**
   * Returns the phases of a fault that changes while it is active, or undefined if it is constant. Phases are sorted by
   * time, do not overlap, and lie within the span. Each fault and direction has a separate `random`.
   */
  phases?(
    params: P,
    direction: WireDirection,
    fault: string,
    span: FaultSpan,
    random: RandomGenerator,
  ): readonly FaultPhase[] | undefined;
}

/** Defines how to verify that nodes reacted to a fault's frames, and the messages to show if they did not. */
export interface FrameReactionCheck<P> {
  /** The message for receivers that did not react. */
  readonly ignored: string;
  /** The message for frames that never had a receiver. */
  readonly unheard?: string;
  /** Loads the runtime part. Only the engine calls this. */
  load(): Promise<StartReactionCheck<P>>;
}

/** An interval of lab time, in ns since ready. `toNs` is exclusive. */
export interface FaultSpan {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface FaultPhase extends FaultSpan {
  /** The desired states during the phase. They replace the fault's regular ones. */
  readonly wants: readonly DesiredEffect[];
  /** The 1-based row of a trace. If set, the start of the phase is logged as an event. */
  readonly row?: number;
}

/** A fault that is injected inside a node. */
export interface NodeFaultKind<P> extends FaultKindBase<P> {
  readonly acts: 'node';
  /** Loads the runtime part. Only the engine calls this. */
  load(): Promise<InjectNodeFault>;
  /** The target type: interfaces (`end:`, `link:`) or nodes (`node:`). */
  readonly on: 'ends' | 'nodes';
  /** Returns the daemons that every target node must run. In a nested list, any one daemon is enough. */
  services?(params: P): readonly (string | readonly string[])[];
  /** Returns the environment variables that a daemon on a target node needs at lab start for this fault to work. */
  environmentOf?(params: P, service: string): Readonly<Record<string, string>>;
  /** Returns the programs and libraries that the fault requires. */
  needs?(): readonly RequiredFile[];
  /**
   * Returns the reason why this driver, kernel or clock does not support the fault, or undefined if it is supported.
   */
  refuseWhere?(params: P, runTarget: FaultRunTarget): string | undefined;
  /**
   * The element that leaves the network, with its links, while the fault is active. The plan uses it to describe the
   * impact.
   */
  readonly takes?: 'node' | 'end';
  /** Returns additional desired states for the links of the target nodes. */
  wants?(params: P, direction: WireDirection, fault: string): readonly DesiredEffect[];
  /** Returns the effects that the counters should show for the states from `wants`. */
  asks?(params: P): readonly ExpectedEffect[];
}

/** A program or library, and the Debian package that provides it. */
export interface RequiredFile {
  /**
   * Set if a node needs the file. The built-in images include it. Otherwise the engine needs it, and the embedded
   * kernel includes it.
   */
  readonly inNode?: true;
  readonly path: string;
  readonly package: string;
  /** `chaos doctor` runs the program with these arguments. Default: `--version`. */
  readonly trialArguments?: readonly string[];
}

/** The driver, kernel and clock of a run. */
export interface FaultRunTarget {
  /** A key of the driver registry. */
  readonly driver: string;
  readonly kernel: 'host' | 'embedded';
  readonly clock: 'real' | 'warp';
}

export type FaultKind<P> = WireFaultKind<P> | NodeFaultKind<P>;
