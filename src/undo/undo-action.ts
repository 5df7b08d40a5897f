import type { DatabaseName } from '../database/registry.ts';

/**
 * What undoes an act, as a value: it is in the journal before the act begins, so that the engine, the watchdog and
 * `chaos cleanup` undo by the same executor. Plain JSON. Every one of them bears being done again, and being done where
 * the act itself was never begun.
 */
export type UndoAction =
  | NoopAction
  | RunCommandAction
  | ResumeAction
  | DetachTracerAction
  | RestoreLimitAction
  | RestoreFileAction
  | RestoreSizeAction
  | RestoreInterfaceAction
  | RestoreRoutesAction
  | RemoveTableAction
  | RemoveQdiscAction
  | StartServiceAction
  | StartProgramsAction
  | PowerOnAction
  | RestoreContainerAction
  | RemoveContainersAction
  | RemoveDirectoriesAction
  | RemoveCgroupAction
  | RemoveRecordsAction;

/** There is nothing to do. */
interface NoopAction {
  readonly do: 'nothing';
  /** what the act has ended for good: that nobody finds it any more is as it was wanted */
  readonly ended?: readonly TerminatedProgram[];
}

export interface TerminatedProgram {
  readonly node: string;
  /** of a daemon of the node, or of a program */
  readonly name: string;
}

/** A process, and no later one with the same pid: proc(5), field `starttime` of /proc/<pid>/stat. */
export interface ProcessRef {
  readonly pid: number;
  readonly startTicks: string;
  /** for people */
  readonly command: string;
}

/** A container of the Docker that answers there: 'unix:///var/run/docker.sock'. */
export interface ContainerRef {
  readonly id: string;
  readonly docker: string;
}

/** A node such that another process finds it again, and never another one. */
export interface NodeRef {
  readonly name: string;
  /** its first process; null: it has none, and ends with the engine, which holds its namespaces open */
  readonly init: ProcessRef | null;
  /** it may have been started again since, and then has another first process */
  readonly container?: ContainerRef;
}

/** Run a command in a node. */
interface RunCommandAction {
  readonly do: 'run';
  readonly node: NodeRef;
  readonly argv: readonly string[];
  /** the exit code that it ends with when all is well */
  readonly rc: number;
  /** what people are told then; default: the command and what it said */
  readonly shown?: string;
  /** A command that changes nothing, and what it said before the act: when it says so again, there is nothing to do. */
  readonly look?: CommandSnapshot;
  /** what is tried where all is not as it was after that; with `look.of` */
  readonly otherwise?: readonly string[];
  /** a program that is to run afterwards, by its name: comm, proc(5) */
  readonly starts?: string;
}

export interface CommandSnapshot {
  readonly argv: readonly string[];
  /** the order of its lines means nothing */
  readonly said: string;
  /** 'its configuration': that must be what it was afterwards, and whether it is decides instead of the exit code */
  readonly of?: string;
  /** Compare only lines that contain one of these words, so that other faults can change the rest meanwhile. */
  readonly only?: readonly string[];
}

/** Let processes that stand still go on. */
interface ResumeAction {
  readonly do: 'go-on';
  readonly processes: readonly ProcessRef[];
  /** they were frozen in this control group, which is removed; null: by SIGSTOP */
  readonly group: FrozenCgroup | null;
}

export interface FrozenCgroup {
  readonly directory: string;
  /** where each came from, pid and directory; what they forked meanwhile goes where the first one goes */
  readonly homes: readonly (readonly [pid: number, directory: string])[];
}

/** End the strace of ours that holds these. */
interface DetachTracerAction {
  readonly do: 'untrace';
  readonly processes: readonly ProcessRef[];
}

/** Give a process the soft limit of its address space again: bytes or 'unlimited'. */
interface RestoreLimitAction {
  readonly do: 'address-space';
  readonly node: string;
  readonly process: ProcessRef;
  readonly limit: string;
}

/** Give a file of a node its content again, or remove it. */
interface RestoreFileAction {
  readonly do: 'file';
  readonly node: NodeRef;
  readonly path: string;
  /** null: there was none */
  readonly base64: string | null;
  /** directories that were made for it, the innermost first: removed when they are empty */
  readonly made: readonly string[];
  /** content for a while before: for a reader that takes no notice when the file is gone */
  readonly meanwhile?: { readonly text: string; readonly ms: number };
  /** a daemon that is told by SIGHUP */
  readonly reload?: { readonly service: string; readonly process: ProcessRef | null };
  /** what people are told; default: what the file is now */
  readonly shown?: string;
}

/** Give a tmpfs its size again. */
interface RestoreSizeAction {
  readonly do: 'size';
  readonly node: NodeRef;
  /** what people know it by */
  readonly path: string;
  /** where it is mounted */
  readonly at: string;
  readonly bytes: number;
  /** whose mount namespace `at` is of; the engine's is gone with it, and the file system too */
  readonly in: 'node' | 'engine';
}

/** Network configuration of a node, as base64 rtnetlink(7) messages without their netlink headers. */
export interface SavedNetwork {
  readonly addresses: readonly string[];
  readonly routes: readonly string[];
  readonly nextHops?: readonly string[];
  readonly neighbors?: readonly string[];
  /** The interfaces on top of the saved one. The kernel raises every VLAN with its parent, even one that was down. */
  readonly stacked?: readonly { readonly index: number; readonly wasUp: boolean }[];
  /** Subnets that had no connected route. The kernel adds that route when the interface comes up. */
  readonly withoutConnectedRoute?: readonly { readonly index: number; readonly prefix: string }[];
  /** CLOCK_MONOTONIC; lifetimes count from here. */
  readonly savedAtMs?: number;
}

/** Raise an interface, and restore the configuration that the kernel deleted when it went down. */
interface RestoreInterfaceAction extends SavedNetwork {
  readonly do: 'interface-up';
  readonly node: NodeRef;
  readonly interface: string;
  readonly index: number;
  /** it was down before: it stays so */
  readonly wasUp: boolean;
}

/** Add deleted kernel routes again. */
interface RestoreRoutesAction extends SavedNetwork {
  readonly do: 'restore-routes';
  readonly node: NodeRef;
  readonly prefix: string;
}

/** Remove a table of nftables from a node. */
interface RemoveTableAction {
  readonly do: 'remove-table';
  readonly node: NodeRef;
  /** family and name: 'inet chaos-dns-53053' */
  readonly table: string;
}

/** Remove a queueing discipline of ours from an interface of a node; one with another handle is not ours. */
interface RemoveQdiscAction {
  readonly do: 'remove-qdisc';
  readonly node: NodeRef;
  readonly interface: string;
  /** as the kernel has it: major number times 0x10000 */
  readonly handle: number;
  /** TC_ROOT, or of clsact: TC_CLSACT */
  readonly parent: number;
  /** of the interface, packets: the kernel raises it from 0 when it is given a qdisc */
  readonly queueLength?: number;
}

/** Start a daemon of ours in a node. Only the engine can: it knows how, and hears of its end. */
interface StartServiceAction {
  readonly do: 'start-service';
  readonly node: string;
  readonly service: string;
}

/** Start programs of a node as they were started, each unless somebody has done so. */
interface StartProgramsAction {
  readonly do: 'start-programs';
  readonly node: NodeRef;
  readonly programs: readonly ProgramRef[];
}

/** A program that ran in a node, and all that it takes to have it again: proc(5). */
export interface ProgramRef {
  readonly command: string;
  readonly argv: readonly string[];
  /** 'NAME=value' */
  readonly env: readonly string[];
  /** its working directory */
  readonly directory: string;
}

/** Turn a node on. Only the engine can: it has parked its links. */
interface PowerOnAction {
  readonly do: 'turn-on';
  readonly node: string;
}

/** Ask Docker for a container's own state again. */
interface RestoreContainerAction {
  readonly do: 'container';
  readonly node: string;
  readonly container: ContainerRef;
  readonly want: 'started' | 'unpaused';
}

/** Remove every container and network with the label, 'chaos-run=<id>'. */
interface RemoveContainersAction {
  readonly do: 'remove-containers';
  readonly docker: string;
  readonly label: string;
}

/** Remove directories of a run, with all that is in them. Each bears our name: chaos-... or clab-chaos-... */
interface RemoveDirectoriesAction {
  readonly do: 'remove-directories';
  readonly paths: readonly string[];
}

/** Remove a control group of ours, in every hierarchy, when what was in it has ended. It bears our name: chaos-... */
interface RemoveCgroupAction {
  readonly do: 'remove-control-group';
  readonly name: string;
}

/** Remove what clients of a ledger have written to a database that outlives the run. */
interface RemoveRecordsAction {
  readonly do: 'remove-records';
  readonly store: DatabaseName;
  /** what they stand under there */
  readonly ledger: string;
  readonly port: number;
  /** every one holds them, and one or several take writes; `addresses`: where it may listen */
  readonly members: readonly { readonly node: NodeRef; readonly addresses: readonly string[] }[];
}

export type UndoActionOf<Name extends UndoAction['do']> = Extract<
  UndoAction,
  { readonly do: Name }
>;
