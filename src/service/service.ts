import type { TopologyLink, TopologyNode } from '../lab/topology.ts';
import type { NodeLevel } from '../lab/lab.ts';
import type { WarningPatterns } from './log-warnings.ts';

/**
 * An image of ours: what `image:` in a lab file stands for. Its file tree is made of `packages`, and what `start` says is
 * started in it, under every driver.
 */
export interface ImageDefinition {
  readonly name: string;
  readonly about: string;
  /** public images that map onto this one, by repository name without registry and tag: 'frrouting/frr' */
  readonly standsFor: readonly string[];
  /** the level that a node of this image needs */
  readonly level: NodeLevel;
  /** a node of it with its daemons at work, as measured; default: one small daemon */
  readonly takes?: NodeFootprint;
  /** Debian packages of its file tree, on top of the base that all images share (src/image/recipes.ts) */
  readonly packages: readonly string[];
  /** the one whose version is that of the image; default: the only one */
  readonly mainPackage?: string;
  /**
   * What its tree needs beside the other images' stands in a lock of its own (scripts/lock-images.mjs), so that a change of
   * it makes no other image anew: for images that few labs ask for.
   */
  readonly lockedAlone?: true;
  /** programs of that tree which it cannot do without (absolute paths) */
  readonly programs: readonly string[];
  /** directories in memory that begin empty: what a service owns */
  readonly privateDirectories: readonly PrivateDirectory[];
  /** the environment variables of the node that it reads, with what they do; `<if>` stands for an interface name */
  readonly environment: Readonly<Record<string, string>>;
  /** what a node of this image needs on top of `sysctlBaseline`; the lab reader folds it into the node's `sysctls` */
  readonly sysctls: Readonly<Record<string, string>>;
  /** its daemons may turn other nodes off and on (fence-agent.ts) */
  readonly fences?: true;
  /** what is wrong with the environment of a node of this image: by variable, for the lab file's reader */
  refuse?(node: TopologyNode, links: readonly TopologyLink[]): readonly EnvironmentProblem[];
  /** what of the bound files will do nothing, or something else than elsewhere: said before anything runs */
  notices?(node: TopologyNode, files: BoundFiles): readonly string[];
  /** what is done before the services start and what is started; pure */
  start(node: TopologyNode, links: readonly TopologyLink[], files: BoundFiles): ImageStartPlan;
}

export interface NodeFootprint {
  readonly memoryMb: number;
  readonly processes: number;
}

export interface EnvironmentProblem {
  readonly variable: string;
  readonly message: string;
  readonly expected?: string;
}

export interface PrivateDirectory {
  readonly path: string;
  /** octal mode and owner */
  readonly mode?: number;
  readonly user?: string;
  readonly group?: string;
  /** more, as mount(8) takes them of a tmpfs: 'size=64m,noexec' */
  readonly options?: string;
  /** a disk: what is on it is there again when the node is turned on again */
  readonly outlivesPower?: true;
}

/** The text of a file that the node binds, by its path in the node; undefined where nothing is bound there. */
export type BoundFiles = (path: string) => string | undefined;

export interface ImageStartPlan {
  /** files written before anything runs (path in the node -> text) */
  readonly files: Readonly<Record<string, string>>;
  /** commands run once, in order, before the services; the node's interfaces exist by then */
  readonly setUp: readonly (readonly string[])[];
  /** started in this order, each when the one before it is ready */
  readonly services: readonly ServiceSpec[];
  /** commands run once, in order, when all services are ready (e.g. vtysh -b); one that fails is a notice */
  readonly configure: readonly (readonly string[])[];
  /** what those commands print where they fail */
  readonly configureSays?: WarningPatterns;
}

export interface ServiceSpec {
  readonly name: string;
  /** a foreground process; its output goes to logs/<node>/<name>.log */
  readonly argv: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** whose process it is; default: root, or whom it makes itself */
  readonly user?: string;
  /** where it starts; default: the root directory */
  readonly cwd?: string;
  /** ready when this path exists in the node (a socket, a pid file); null: when it has started */
  readonly readyPath: string | null;
  /** ready when that file says this as well */
  readonly readyText?: RegExp;
  /** how long it may take; default: 30 s */
  readonly readyWithinS?: number;
  /** ready when something in the node listens at this TCP port, instead */
  readonly readyPort?: number;
  /** started only where the node's image has its program: another version does without */
  readonly ifPresent?: true;
  /** what is lost where the node's image has no such program: the others are started without it */
  readonly lostWithout?: string;
  /** what its log says of its configuration */
  readonly complaints?: WarningPatterns;
  /** run when this one alone was started again (`configure` of the image is for all of them) */
  readonly reconfigure?: readonly string[];
  /**
   * Start it only after the node's `exec` lines, because it wants the addresses that they give (keepalived,
   * conntrackd). The others are up before, as in containerlab, so that `exec` may talk to them (vtysh).
   */
  readonly afterExec?: true;
  /** With `afterExec`: the index of the first `exec` line that uses this service. The service starts just before that line. */
  readonly beforeExecLine?: number;
}
