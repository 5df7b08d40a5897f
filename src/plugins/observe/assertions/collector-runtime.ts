import { existsSync, fstatSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import type { AnyAssertionEvent } from '../../../model/events/assertion-events.ts';
import type { BootedNode } from '../../../lab/drivers/lab.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { DirectoryWatch } from '../../../base/linux/fs/directory-watch.ts';
import { MountWatch } from '../../../base/linux/fs/mount-watch.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { NodeOutput } from './node-output.ts';
import { PROCESS_DIRECTORY, SDK_ENVIRONMENT, SHARED_DIRECTORY } from './output-paths.ts';
import { mountProcessDirectory, ProcessFiles } from './process-files-runtime.ts';
import { mountSharedDirectory, SharedPipe } from './shared-pipe-runtime.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';

const RETRY_DELAYS_MS = [1, 10, 100, 1000];
/** The check also notices a directory that was renamed, and a node that has gone down. */
const MOUNT_CHECK_INTERVAL_MS = 1000;

/** The readers for one boot of a node. */
interface NodeReaders {
  readonly initPid: number | null;
  /** The device number of each output directory. */
  readonly devices: ReadonlyMap<string, number>;
  /** Absent after the node has stopped. */
  mounts: MountWatch | undefined;
  readonly files: ProcessFiles;
  readonly pipe: SharedPipe;
}

/**
 * Collects the assertions of the programs in some nodes. Programs run before the observers start and after they stop,
 * so the engine keeps the collector for the whole run.
 */
export class AssertionCollector {
  readonly #outputs: ReadonlyMap<string, NodeOutput>;
  readonly #readers = new Map<string, NodeReaders>();
  readonly #readersByWatch = new Map<number, ProcessFiles | SharedPipe>();
  /** All nodes share one instance, because a user may have only 128 by default. */
  readonly #inotify = new DirectoryWatch();
  readonly #mountTimer = setInterval(() => {
    for (const node of this.#readers.keys()) this.#checkMounts(node);
  }, MOUNT_CHECK_INTERVAL_MS).unref();
  #retries: readonly NodeJS.Timeout[] = [];
  #isClosed = false;

  constructor(nodes: readonly string[], emit: (event: AnyAssertionEvent) => void) {
    this.#outputs = new Map(nodes.map((node) => [node, new NodeOutput(node, emit)]));
  }

  /** Returns the topology with the SDKs' variables in the environment of the observed nodes. */
  addEnvironment(topology: Topology): Topology {
    const nodes = topology.nodes.map((node) =>
      this.#outputs.has(node.name) ? { ...withMountPoint(node), env: { ...node.env, ...SDK_ENVIRONMENT } } : node,
    );
    return { ...topology, nodes };
  }

  /** Creates the output files in a node that has not started any program yet. */
  onNodeBoot(node: BootedNode): void {
    const output = this.#outputs.get(node.name);
    if (output === undefined || this.#isClosed) return;
    this.#drain();
    this.#closeReaders(node.name);
    try {
      const [processFd, sharedFd] = node.runInNamespaces(() => [mountProcessDirectory(), mountSharedDirectory()]);
      const files = new ProcessFiles(processFd, output, this.#inotify, () => this.#onActivity());
      const pipe = new SharedPipe(sharedFd, output, this.#inotify);
      for (const reader of [files, pipe]) this.#readersByWatch.set(reader.watchDescriptor, reader);
      const devices = new Map([
        [PROCESS_DIRECTORY, fstatSync(processFd).dev],
        [SHARED_DIRECTORY, fstatSync(sharedFd).dev],
      ]);
      const { name, initPid } = node;
      const mounts = initPid === null ? undefined : new MountWatch(initPid, () => this.#checkMounts(name));
      this.#readers.set(name, { initPid, devices, mounts, files, pipe });
    } catch (error) {
      const problem = `cannot create the files for assertions: ${errorMessage(error)}`;
      output.reportProblem(problem);
      throw new ChaosError('lab-failed', `node '${node.name}': ${problem}`);
    }
  }

  /** Call it before the node stops, which removes its mounts. */
  beforePowerOff(node: string): void {
    this.#checkMounts(node);
    stopWatchingMounts(this.#readers.get(node));
  }

  /** Reports a mount that hides the output files, or that may have hidden them. */
  #checkMounts(node: string): void {
    const [readers, output] = [this.#readers.get(node), this.#outputs.get(node)];
    if (readers?.mounts === undefined) return;
    const hasMissedChange = readOrDefault(undefined, () => readers.mounts?.hasMissedChange());
    if (hasMissedChange === undefined || !existsSync(`/proc/${readers.initPid}/root`))
      return stopWatchingMounts(readers);
    const hidden = findHiddenDirectory(readers);
    if (hidden !== undefined) {
      output?.reportProblem(`a program unmounted ${hidden} or mounted over it, so later lines were not read`);
    } else if (hasMissedChange) {
      output?.reportProblem('a mount was removed before chaos could see whether it hid the assertion files');
    }
  }

  /** Reads everything that the programs have written so far, and stops. */
  close(): void {
    this.#drain();
    this.#isClosed = true;
    clearInterval(this.#mountTimer);
    for (const timer of this.#retries) clearTimeout(timer);
    for (const [node, output] of this.#outputs) {
      this.#checkMounts(node);
      this.#closeReaders(node);
      output.close();
    }
    this.#inotify.close();
  }

  /**
   * The kernel queues an event for one inotify instance after the other. If the instance of `fs.watch` comes first, the
   * engine can preempt the writer and find its own instance still empty. It therefore looks again later.
   */
  #onActivity(): void {
    this.#drain();
    for (const timer of this.#retries) clearTimeout(timer);
    this.#retries = RETRY_DELAYS_MS.map((ms) => setTimeout(() => this.#drain(), ms).unref());
  }

  #drain(): void {
    if (this.#isClosed) return;
    this.#inotify.drainEvents((event) => {
      if (event.watchDescriptor !== -1) this.#readersByWatch.get(event.watchDescriptor)?.onEvent(event);
      else {
        for (const output of this.#outputs.values()) {
          output.reportProblem('programs wrote faster than chaos could follow (inotify queue overflow)');
        }
      }
    });
  }

  #closeReaders(node: string): void {
    const readers = this.#readers.get(node);
    if (readers === undefined) return;
    this.#readers.delete(node);
    stopWatchingMounts(readers);
    for (const reader of [readers.files, readers.pipe]) {
      this.#readersByWatch.delete(reader.watchDescriptor);
      reader.close();
    }
  }
}

function stopWatchingMounts(readers: NodeReaders | undefined): void {
  readers?.mounts?.close();
  if (readers !== undefined) readers.mounts = undefined;
}

/** Returns an output directory whose path no longer leads to it in a running node. */
function findHiddenDirectory({ initPid, devices }: NodeReaders): string | undefined {
  const root = `/proc/${initPid}/root`;
  const isReachable = (path: string): boolean => {
    try {
      return toNodePath(initPid, path).use((directory) => statSync(directory).dev) === devices.get(path);
    } catch {
      return !existsSync(root);
    }
  };
  return [...devices.keys()].find((path) => !isReachable(path));
}

/** A read-only root has no place for the output directories. */
function withMountPoint(node: TopologyNode): TopologyNode {
  if (node.mounts?.isRootReadOnly !== true) return node;
  const tmpfs = { type: 'tmpfs', target: dirname(SHARED_DIRECTORY), options: '' } as const;
  return { ...node, mounts: { ...node.mounts, list: [...(node.mounts.list ?? []), tmpfs] } };
}
