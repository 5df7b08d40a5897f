import type { z } from 'zod';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { TimeSpan } from '../../base/collections/time-span.ts';
import type { StartReactionCheck } from './reaction.ts';
import type { InjectNodeFault } from './inject.ts';
import type { TargetShape } from './target-selector.ts';
import type { Topology, TopologyNode } from '../../model/topology/topology.ts';
import type { ParamRejection, ParamRejectionInput, ParamRejectionDetails } from '../../input/scenario/rejection.ts';
import type { YamlPath } from '../../input/scenario/yaml/yaml.ts';
import type { ExpectedEffect, WireDirection, DesiredEffect } from '../../model/desired-state/desired-effect.ts';
import type { FaultTraits, HuntUsage } from './fault-traits.ts';

/**
 * The lab information and helpers that a fault kind uses to resolve its parameters, such as node names and file paths,
 * at planning time.
 */
export interface FaultResolveContext {
  readonly topology: Topology;
  /**
   * Resolves a node name, group name or selector to node names, in topology order. Reports a validation error and
   * returns undefined if no node matches. `at` is the YAML path of the name within the fault's parameters; it locates
   * the error.
   */
  nodes(name: string, at: YamlPath): readonly string[] | undefined;
  /** Like `nodes`, but returns the addresses that the lab's files give these nodes, or an interface such as `db:eth1`. */
  addresses(name: string, at: YamlPath): readonly string[] | undefined;
  /** If the fault's `node` names the same group of several nodes, returns the link directions toward its members. */
  readonly findGroupDirections?: (name: string) => readonly WireDirection[] | undefined;
  /** A seeded random number generator that no other fault shares. */
  readonly random: RandomGenerator;
  /**
   * Reads a file, given by a path relative to the scenario. Reports a validation error and returns undefined if the
   * file is not readable. `at` is the YAML path of the parameter that names the file.
   */
  read(file: string, at: YamlPath): ReferencedFile | undefined;
}

/** A file that a scenario refers to. */
export interface ReferencedFile {
  readonly text: string;
  /** Reports a validation error at a position in the file. Line and column are 1-based. */
  refuse(at: { readonly line: number; readonly column: number }, rejection: Omit<ParamRejection, 'path'>): void;
}

/** The maximum time for which a fault can be active. */
export interface FaultDurationLimit {
  readonly ns: number;
  /**
   * Returns advice for the error message about a step that is too long. `duration` is the step's formatted duration.
   */
  hint(duration: string): string;
}

/**
 * A fault's parameters after their names were resolved against the lab. `directions` lists the affected link
 * directions, if the fault kind selects its own target, or if its filter narrows the target.
 */
export interface ResolvedFaultParams<P> {
  readonly params: P;
  readonly directions?: readonly WireDirection[];
}

export interface ExpandedFaultInput {
  /** The parameters as a user would write them in YAML, with the shorthands expanded. */
  readonly written: Readonly<Record<string, unknown>>;
}

/** The members that link faults and node faults share. `P` is the type of the parsed parameters. */
interface FaultKindBase<P> {
  readonly name: string;
  /** The description of the fault kind, shown in the documentation. */
  readonly about: string;
  readonly traits: FaultTraits;
  readonly hunt: HuntUsage;
  /** Parses the YAML parameters, without the target keys (link, end, toward, direction). */
  readonly schema: z.ZodType<P>;
  /**
   * Preprocesses the raw YAML parameters before `schema` parses them. It expands shorthands, such as a profile name, or
   * returns a validation error.
   */
  expandShorthands?(input: Readonly<Record<string, unknown>>): ExpandedFaultInput | ParamRejectionDetails;
  /** A working YAML example, shown in the docs and by `chaos list faults`. */
  readonly example: string;
  /** A sentence for the documentation about how chaos confirms the effect: 'chaos counts the dropped packets'. */
  readonly verificationMethod: string;
  /** Returns one line for the timeline, such as 'delay 20ms ±5ms, loss 30% in bursts of 200ms'. */
  describe(params: P): string;
  /** True if that line is not clear without the name of the kind, such as the command of `exec`. */
  readonly describesOnlySettings?: true;
  /**
   * Validates the parameter combinations that the schema does not check. Returns a validation error, or undefined if
   * the parameters are valid. A plain string is an error message about the parameters as a whole.
   */
  validate?(params: P): ParamRejectionInput | undefined;
  /**
   * Resolves the parameters that refer to nodes, ports or files. The planner calls it. Returns the resolved parameters
   * or a validation error. Returns undefined if an error was already reported through `lab`.
   */
  resolve?(params: P, lab: FaultResolveContext): ResolvedFaultParams<P> | ParamRejectionDetails | undefined;
  /**
   * True if the fault kind selects its own target: `resolve` returns the affected link directions. Such a kind accepts
   * none of the target keys link, end, toward and direction.
   */
  readonly selectsOwnTarget?: true;
  /**
   * The parameters that name nodes or ports. They accept `now`, `pick` and `hit-by`, like the target keys. `schema` must
   * keep them under the same keys, because the engine replaces their values and then calls `resolve`.
   */
  readonly targetParams?: Readonly<Record<string, TargetShape>>;
  /**
   * Returns the maximum duration of the fault. A longer step is rejected, either as a safeguard or because the fault's
   * input data (such as a trace) is too short.
   */
  getMaxDuration?(params: P): FaultDurationLimit;
  /** Returns true if the fault acts once, at its start, and its end changes nothing in the lab. */
  isOneOff?(params: P): boolean;
  /**
   * Returns whether the fault has a traffic filter, so that it affects only some frames, such as VRRP. Such a fault has
   * no effect on a link that carries no matching frames.
   */
  hasTrafficFilter?(params: P): boolean;
  /**
   * True if the fault makes interfaces lose carrier. The kernel then deletes the next-hop objects of those interfaces.
   */
  readonly dropsCarrier?: true;
  /**
   * The vendor nodes on which the fault does what it says: `all`, only `containers` because it acts on processes, files
   * or interfaces that a VM does not share, or `none` because it needs Linux's network stack. Default: `none`.
   */
  readonly vendorSupport?: 'all' | 'containers' | 'none';
  /** True if the fault can cause a broadcast storm or a forwarding loop, which needs a lot of CPU time. */
  readonly canCauseStorm?: true;
}

/**
 * Defines a type of link fault, such as `black-hole`. The definition has no side effects: it returns the desired state
 * of each link direction, and the engine applies that state.
 */
export interface WireFaultKind<P> extends FaultKindBase<P> {
  readonly scope: 'wire';
  /**
   * Returns the expected effects, such as a loss ratio. Fault verification compares them with the measurements on each
   * link direction.
   */
  getExpectedEffects(params: P): readonly ExpectedEffect[];
  /**
   * Returns the reasons why the fault tested nothing, given its counts in all link directions at the end of its step.
   * Any reason makes the run inconclusive.
   */
  explainMissingEffect?(params: P, counts: readonly FaultCount[]): readonly string[];
  /** The reaction check of a fault that sends protocol frames. It verifies that the receivers acted on the frames. */
  readonly reactionCheck?: FrameReactionCheck<P>;
  /**
   * Returns the desired states for one link direction, such as "drop all frames". Each state must be tagged with
   * `fault`, the name of the fault. If the kind defines `phases`, these states apply whenever no phase is active.
   */
  getDesiredEffects(params: P, direction: WireDirection, fault: string): readonly DesiredEffect[];
  /** Returns true if the number of phases depends on the duration. Such a fault cannot be used with `keep`. */
  variesOverTime?(params: P): boolean;
  /**
   * Returns the phases of a fault that changes over time, such as loss bursts, or undefined if the fault is constant.
   * Phases are sorted by time, do not overlap, and lie within `span`, the fault's active period. Each combination of
   * fault and direction has a separate `random` generator.
   */
  phases?(
    params: P,
    direction: WireDirection,
    fault: string,
    span: FaultSpan,
    random: RandomGenerator,
  ): readonly FaultPhase[] | undefined;
}

/** A count in one link direction. `seen` frames reached the fault, and it affected `hit` of them. */
export interface FaultCount {
  readonly quantity: string;
  readonly seen: number;
  readonly hit: number;
}

/** Defines how to verify that nodes reacted to a fault's frames, and the messages to show if they did not. */
export interface FrameReactionCheck<P> {
  /** The message to show if nodes received the frames but did not react. */
  readonly ignored: string;
  /** The message to show if no node was found that could receive the frames. */
  readonly unheard?: string;
  /** Lazily imports the code that performs the check. Only the engine calls this. */
  load(): Promise<StartReactionCheck<P>>;
}

/** An interval of lab time, in nanoseconds since the lab became ready. `toNs` is exclusive. */
export type FaultSpan = TimeSpan;

/** A part of a fault's active period with different desired states, such as one loss burst or one row of a trace. */
export interface FaultPhase extends FaultSpan {
  /** The desired states during the phase. They replace the states that `WireFaultKind.getDesiredEffects` returns. */
  readonly wants: readonly DesiredEffect[];
  /** The 1-based row number, if the phase comes from a CSV trace. The start of such a phase is logged as an event. */
  readonly row?: number;
}

/** Defines a type of fault that is injected inside a node, such as `kill`. */
export interface NodeFaultKind<P> extends FaultKindBase<P> {
  readonly scope: 'node';
  /** Lazily imports the function that injects the fault. Only the engine calls this. */
  load(): Promise<InjectNodeFault>;
  /** The target type: interfaces (`end:`, `link:`) or nodes (`node:`). */
  readonly targetType: 'ends' | 'nodes';
  /** Set if the fault acts on one program, which these keys select. The planner fills in a node's only service. */
  readonly programKeys?: readonly ('service' | 'process')[];
  /**
   * Returns the names of the daemons that every target node must run. A nested list holds alternatives:
   * `[['bgpd', 'cmd']]` requires either bgpd, or a command of the node's own, which may start bgpd.
   */
  getRequiredServices?(params: P): readonly (string | readonly string[])[];
  /**
   * Returns the extra environment variables for the daemon `service` on a target node. They are set when the lab
   * starts on the host kernel, to preload a library that does the work of the embedded kernel.
   */
  getServiceEnvironment?(params: P, service: string): Readonly<Record<string, string>>;
  /**
   * Returns the reason why the parameters do not suit a target node, or undefined if they do.
   * @param diskPaths the node's disks, including those of its image
   */
  validateNode?(params: P, node: TopologyNode, diskPaths: readonly string[]): string | undefined;
  /** Returns whether the disks of the target nodes must be block devices. They need the full embedded kernel. */
  needsBlockDisks?(params: P): boolean;
  /** Returns the programs and libraries that the fault requires. */
  getRequiredFiles?(): readonly RequiredFile[];
  /**
   * Checks whether the run's driver, kernel and clock support the fault. Returns the reason if they do not, and
   * undefined otherwise.
   */
  checkSupport?(params: P, runTarget: FaultRunTarget): string | undefined;
  /**
   * The element that the fault takes offline, together with its links: a whole node, or one interface ('end'). The plan
   * uses it to describe the impact on the topology.
   */
  readonly disconnects?: 'node' | 'end';
  /**
   * Returns the desired states for the links of the target nodes, if the fault also affects them. For example,
   * `node-pause` drops all frames.
   */
  getDesiredEffects?(params: P, direction: WireDirection, fault: string): readonly DesiredEffect[];
  /**
   * Returns the expected effects of the states from `getDesiredEffects`. Fault verification compares them with the link counters.
   */
  getExpectedEffects?(params: P): readonly ExpectedEffect[];
}

/** A program or library, and the Debian package that provides it. */
export interface RequiredFile {
  /**
   * True if the file must exist inside the node; the built-in images include such files. Otherwise the engine needs the
   * file, and the embedded kernel provides it.
   */
  readonly inNode?: true;
  readonly path: string;
  readonly package: string;
  /** The arguments with which `chaos doctor` tests that the program works. Default: `--version`. */
  readonly trialArguments?: readonly string[];
}

/** The driver, kernel and clock of a run. */
export interface FaultRunTarget {
  /** The name of the lab driver, such as 'attach'. */
  readonly driver: string;
  readonly kernel: 'host' | 'embedded';
  readonly clock: 'real' | 'warp';
}

export type FaultKind<P> = WireFaultKind<P> | NodeFaultKind<P>;
