import type { LinkSettings } from './network-state/link-settings.ts';
import type { SavedSysctls } from './network-state/sysctls.ts';
import type { CertificateFiles, StoreLogin } from '../database/database.ts';
import type { DatabaseName } from '../database/registry.ts';

/**
 * Describes how to revert one change, as plain JSON. `do` is the action type. The action is written to the undo journal
 * before the change starts, so the engine, the watchdog or `chaos cleanup` can execute it. Every action must be
 * idempotent, and safe to run even if the change never started.
 */
export type UndoAction = { [Type in keyof UndoActionFields]: UndoActionOf<Type> }[keyof UndoActionFields];

export type UndoActionOf<Type extends keyof UndoActionFields> = { readonly do: Type } & UndoActionFields[Type];

/** The fields of each type of action. */
interface UndoActionFields {
  readonly nothing: {
    /** The programs that the fault terminated permanently. They are not expected to be running. */
    readonly ended?: readonly TerminatedProgram[];
  };

  /** Runs a command in a node. */
  readonly run: {
    readonly node: NodeRef;
    readonly argv: readonly string[];
    /** The expected exit code. */
    readonly rc: number;
    /** The success message for the user. Defaults to the command and its output. */
    readonly shown?: string;
    /**
     * A snapshot of the state before the change. If the snapshot command prints the same output again, there is nothing
     * to undo.
     */
    readonly look?: CommandSnapshot;
    /** The fallback command. It runs if the state still differs from the snapshot after `argv`. Requires `look.of`. */
    readonly otherwise?: readonly string[];
    /** The name of the program that should be running afterwards (`comm` in proc(5)). */
    readonly starts?: string;
  };

  /** Resumes frozen processes. */
  readonly 'go-on': {
    readonly processes: readonly ProcessRef[];
    /** The freezer cgroup, which is then removed. Null if the processes were stopped with SIGSTOP. */
    readonly group: FrozenCgroup | null;
  };

  /** Stops the strace that chaos attached to these processes. */
  readonly untrace: {
    readonly processes: readonly ProcessRef[];
  };

  /** Restores the soft address space limit of a process: a number of bytes, or 'unlimited'. */
  readonly 'address-space': {
    readonly node: string;
    readonly process: ProcessRef;
    readonly limit: string;
  };

  /** Restores or removes a file in a node. */
  readonly file: {
    readonly node: NodeRef;
    readonly path: string;
    /** The original content, or null if the file did not exist. */
    readonly base64: string | null;
    /** The directories created for the file, innermost first. They are removed if empty. */
    readonly made: readonly string[];
    /**
     * Interim content. `text` is written to the file and left there for `ms` milliseconds before the file is restored.
     * This is for readers that do not notice when a file is removed.
     */
    readonly meanwhile?: { readonly text: string; readonly ms: number };
    /** A daemon to reload with SIGHUP. */
    readonly reload?: { readonly service: string; readonly process: ProcessRef | null };
    /** The success message for the user. Defaults to the file's size and checksum. */
    readonly shown?: string;
  };

  /** Restores the size of a tmpfs. */
  readonly size: {
    readonly node: NodeRef;
    /** The path to show in messages. */
    readonly path: string;
    /** The mount point. */
    readonly at: string;
    readonly bytes: number;
    /**
     * The mount namespace that contains the mount point. Filesystems in the engine's namespace disappear when the engine
     * exits.
     */
    readonly in: 'node' | 'engine';
  };

  /** Brings up an interface. In the journals of earlier releases, it also has the configuration to restore. */
  readonly 'interface-up': Partial<SavedNetwork> & {
    readonly node: NodeRef;
    readonly interface: string;
    readonly index: number;
    /** If false, the interface stays down. */
    readonly wasUp: boolean;
  };

  /** Restores the configuration that the kernel deleted when an interface went down or lost carrier. */
  readonly 'repair-network': SavedNetwork & {
    readonly node: NodeRef;
    readonly interface: string;
  };

  /** Adds deleted kernel routes again. */
  readonly 'restore-routes': SavedNetwork & {
    readonly node: NodeRef;
    readonly prefix: string;
  };

  /** Removes an nftables table from a node. */
  readonly 'remove-table': {
    readonly node: NodeRef;
    /** The family and name, such as 'inet chaos-dns-53053'. */
    readonly table: string;
  };

  /** Removes a qdisc that chaos added to a node's interface. A qdisc with another handle is left alone. */
  readonly 'remove-qdisc': {
    readonly node: NodeRef;
    readonly interface: string;
    /** In kernel format: the major number times 0x10000. */
    readonly handle: number;
    /** TC_ROOT, or TC_CLSACT for a clsact qdisc. */
    readonly parent: number;
    /** The interface's original queue length, in packets. The kernel increases it from 0 when a qdisc is added. */
    readonly queueLength?: number;
  };

  /** Lets tc redirect the frames of a VM's tap devices again, and removes the table that has forwarded them. */
  readonly 'restore-taps': {
    readonly node: NodeRef;
    readonly taps: readonly string[];
    /** The family and name. */
    readonly table: string;
  };

  /**
   * Starts a daemon that chaos manages. Only the engine can do this, because it knows the command and watches for the
   * exit.
   */
  readonly 'start-service': {
    readonly node: string;
    readonly service: string;
  };

  /** Starts programs in a node as they were originally started, unless they are already running. */
  readonly 'start-programs': {
    readonly node: NodeRef;
    readonly programs: readonly ProgramRef[];
  };

  /** Powers on a node. Without `boot`, only the engine can do this, because it holds the node's link interfaces. */
  readonly 'turn-on': {
    readonly node: string;
    readonly boot?: ContainerBoot;
  };

  /** Makes sure that FRR has loaded its configuration in a node that has booted again. */
  readonly 'complete-frr-boot': {
    readonly node: NodeRef;
    /** The checksum of the running configuration before the run. */
    readonly checksum: string;
  };

  /** Gives the port of a VM its carrier back. */
  readonly 'vm-link-up': {
    readonly node: NodeRef;
    readonly tap: string;
  };

  /** Starts or unpauses a container through Docker. */
  readonly container: {
    readonly node: string;
    readonly container: ContainerRef;
    /** The state to restore. */
    readonly want: 'started' | 'unpaused';
  };

  /** Removes every container and network with the label 'chaos-run=<id>'. */
  readonly 'remove-containers': {
    readonly docker: string;
    readonly label: string;
  };

  /** Removes a lab that containerlab deployed for the run, or any part of it. */
  readonly 'destroy-lab': {
    readonly docker: string;
    readonly lab: string;
    /** The run's lab directory. Its containers carry this path in a label, unlike another lab with the same name. */
    readonly directory: string;
    /** The management network, unless it existed before the run. */
    readonly network: string | null;
    readonly otherNetworks?: readonly string[];
    /** The host bridges that the run creates. The MAC address tells them from a later bridge with the same name. */
    readonly bridges: readonly { readonly name: string; readonly mac: string }[];
    /** The host's interfaces before the run. */
    readonly interfaces: readonly string[];
    /** The lab's nodes, whose names are part of the names of some host interfaces. */
    readonly nodes: readonly string[];
    /** The values that containerlab overwrites, by path. */
    readonly sysctls: Readonly<Record<string, string>>;
  };

  /** Removes a run's directories recursively. Each name must start with chaos- or clab-chaos-. */
  readonly 'remove-directories': {
    readonly paths: readonly string[];
  };

  /** Removes a cgroup from every hierarchy after its processes have exited. Its name must start with chaos-. */
  readonly 'remove-control-group': {
    readonly name: string;
  };

  /** Removes the records that a ledger's clients wrote to a database that outlives the run. */
  readonly 'remove-records': {
    readonly store: DatabaseName;
    /** The name under which the records are stored. */
    readonly ledger: string;
    readonly port: number;
    /**
     * Every member holds the records, and at least one accepts writes. `addresses` lists where a member may be listening.
     */
    readonly members: readonly {
      readonly node: NodeRef;
      readonly addresses: readonly string[];
      /** Default: the action's `port`. */
      readonly port?: number;
      readonly logins?: readonly StoreLogin[];
      /** The addresses that are known to require TLS. */
      readonly tlsAddresses?: readonly string[];
      /** The journal has only the paths, and never a private key. */
      readonly certificate?: CertificateFiles & { readonly node: NodeRef };
    }[];
  };
}

export interface TerminatedProgram {
  readonly node: string;
  /** The name of a daemon or program. */
  readonly name: string;
}

/** Identifies a process even if its PID is reused, by the `starttime` field of /proc/<pid>/stat (proc(5)). */
export interface ProcessRef {
  readonly pid: number;
  readonly startTicks: string;
  /** For messages only. */
  readonly command: string;
}

/** Identifies a container by its ID and the Docker daemon's address, such as 'unix:///var/run/docker.sock'. */
export interface ContainerRef {
  readonly id: string;
  readonly docker: string;
}

/** Identifies a node unambiguously, so that another process can find it. */
export interface NodeRef {
  readonly name: string;
  /**
   * The node's init process. If null, the node has none and disappears with the engine, which holds its namespaces
   * open.
   */
  readonly init: ProcessRef | null;
  /** The container may have been restarted since, and then has a new init process. */
  readonly container?: ContainerRef;
}

/** A read-only command and its output before a change. It is used to check whether the change was reverted. */
export interface CommandSnapshot {
  readonly argv: readonly string[];
  /** The expected output: the command's output before the change. The order of the lines is ignored. */
  readonly said: string;
  /**
   * A label for the state that the command prints, such as 'the FRR configuration'. If set, the undo succeeds when the
   * output matches again, regardless of the undo command's exit code.
   */
  readonly of?: string;
  /**
   * Filter keywords. Only lines that contain one of them are compared, so that other faults can change the remaining
   * lines in the meantime.
   */
  readonly only?: readonly string[];
}

export interface FrozenCgroup {
  /** The freezer cgroup, relative to each of the `homes`. */
  readonly directory: string;
  /** The original cgroup directory of each process. */
  readonly homes: readonly (readonly [pid: number, directory: string])[];
}

/** Network configuration of a node, as base64 rtnetlink(7) messages without their netlink headers. */
export interface SavedNetwork {
  readonly addresses: readonly string[];
  readonly routes: readonly string[];
  readonly nextHops?: readonly string[];
  readonly neighbors?: readonly string[];
  readonly rules?: readonly string[];
  /**
   * The interfaces stacked on the saved interface, such as VLANs. Their state is saved because the kernel brings up
   * every VLAN with its parent, even a VLAN that was down.
   */
  readonly stacked?: readonly { readonly index: number; readonly wasUp: boolean }[];
  /** Subnets that had no connected route. The kernel adds that route when the interface comes up. */
  readonly withoutConnectedRoute?: readonly { readonly index: number; readonly prefix: string }[];
  /** CLOCK_MONOTONIC time, from which lifetimes count. */
  readonly savedAtMs?: number;
  /** Set if a saved route replaces another route with the same destination and metric. */
  readonly replacesRoutes?: true;
}

/** A program that ran in a node, with the data from /proc that is needed to restart it. */
export interface ProgramRef {
  readonly command: string;
  readonly argv: readonly string[];
  /** Entries of the form 'NAME=value'. */
  readonly env: readonly string[];
  /** The working directory. */
  readonly directory: string;
}

/** The data with which any process can boot a container of an existing lab again. */
export interface ContainerBoot {
  readonly node: string;
  readonly container: ContainerRef;
  /** The container's name, such as 'clab-ring-r1'. */
  readonly name: string;
  /** The interfaces that containerlab has added. They would be deleted with the container's network namespace. */
  readonly interfaces: readonly string[];
  /** The settings that keep the addresses that Docker has chosen, by the name of the network. */
  readonly management: Readonly<Record<string, ManagementEndpoint>>;
  /** The node's `exec` lines. */
  readonly exec: readonly (readonly string[])[];
  /** The addresses, routes, rules and neighbors that the node's own startup does not add. */
  readonly network?: SavedNetwork;
  readonly linkSettings?: readonly LinkSettings[];
  readonly sysctls?: SavedSysctls;
}

/** A part of Docker's `EndpointSettings`. */
interface ManagementEndpoint {
  readonly IPAMConfig: { readonly IPv4Address: string; readonly IPv6Address: string };
  readonly Aliases?: string[] | undefined;
  readonly DriverOpts?: Record<string, string> | undefined;
}
