import type { RelayLine } from '../events/relay-line.ts';
import type { ClockName, KernelName } from '../events/run-file.ts';

/** What an engine hears of its starter. */
export type SandboxLine = 'interrupt' | 'resume' | RelayLine;

/** Where an engine runs: fresh namespaces on the host kernel, or the embedded kernel. It dies with its starter. */
export interface SandboxOptions {
  readonly kernel: KernelName;
  readonly clock: ClockName;
  readonly seed: number;
  /** embedded, warp: the date at which the clock starts, ISO 8601 */
  readonly labDate?: string | undefined;
  /** absolute; the engine sees it as `/run-dir` in the embedded kernel (and by its own path on the host) */
  readonly runDirectory: string;
  /** module of ours under dist/ that node runs inside, e.g. 'engine/engine-main.js' */
  readonly module: string;
  readonly args: readonly string[];
  readonly memoryMb: number;
  /** embedded, warp: lab time that stands still for so long (wall clock) is a stall */
  readonly stallAfterMs: number;
  /** embedded, warp: the kernel switches to real time this long after the lab is ready, and signals the engine */
  readonly realTimeAfterNs?: number | undefined;
  /** embedded, warp: the file that the kernel writes every frame of the wires to */
  readonly frames?: string;
  /** embedded: digest of the kernel to take; default: the one that it takes to run labs, or Docker */
  readonly build?: string;
  /** embedded: a Docker of its own is started in there */
  readonly docker?: GuestDocker;
  /**
   * Directories of the layers that nodes are made of, each named by its digest. In the embedded kernel the first one is
   * also the engine's own root, so that nothing of this machine is seen there; without any, that is the machine's root.
   */
  readonly layers?: readonly string[];
  /** embedded: the directory of the Node that runs the engine; default: of the one that runs this */
  readonly node?: string;
  /**
   * host: containers run in a Docker of the sandbox's own, or in the machine's, whose processes the engine must see. In
   * the latter case what the engine has made ends with it, and the containers don't.
   */
  readonly containers?: 'own' | 'host';
}

/** What the guest's init mounts for it. */
export interface GuestDocker {
  /** directory with the stock containerlab */
  readonly programs: string;
  /** file with an ext4 file system that holds images; only read, so that any number of runs may share it */
  readonly disk: string;
}

/** Lab time stood still. */
export interface Stall {
  readonly wallMs: number;
  /** who was running, and where */
  readonly culprit: string;
  /** wires on which frames went round meanwhile, the busiest first: 1 is the first link of the lab */
  readonly busiest: readonly number[];
}

export interface SandboxExit {
  readonly code: number | null;
  readonly signal: string | null;
  readonly stall: Stall | null;
}

export interface Sandbox {
  readonly pid: number;
  /** each line of the engine's standard output that is a JSON object */
  onLine(listener: (line: string) => void): void;
  /** what else came out (kernel messages, stack traces): kept for the error report, bounded */
  output(): string;
  send(line: SandboxLine): void;
  kill(): void;
  readonly exited: Promise<SandboxExit>;
}

export type StartSandbox = (options: SandboxOptions) => Promise<Sandbox>;
