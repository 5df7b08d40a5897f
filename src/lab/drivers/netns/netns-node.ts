import type { ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { spawnOnTerminal, type TerminalProcess } from '../../../base/linux/process/terminal.ts';
import {
  BASE_ENVIRONMENT,
  collectCommandResult,
  resolveProcessOwner,
  spawnInNamespaces,
} from '../../../base/linux/process/spawn.ts';
import { libcUnchecked, ERRNO, lastErrno, libc, O } from '../../../base/linux/syscall/libc.ts';
import {
  closeNamespaces,
  inNamespaces,
  inNetns,
  createNamespaces,
  replaceDescriptor,
  type NamespaceFds,
} from '../../../base/linux/syscall/namespaces.ts';
import { withNetlink } from '../../../base/linux/netlink/socket.ts';
import { setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import { addUptime } from '../../../base/linux/process/node-clock.ts';
import { quickSpawn, type CommandProcess } from '../../../base/linux/process/quick-spawn.ts';
import { VforkProcess } from '../../../base/linux/process/vfork.ts';
import type { TmpfsDirectory } from '../../../model/service/service.ts';
import { hasBusyboxShell } from '../../../model/service/busybox-shell.ts';
import type {
  CommandResult,
  ContainerStatus,
  NodeDisk,
  LabContext,
  NodeInitExit,
  NodeExecOptions,
  NodeLevel,
  NodePower,
  NodeService,
  NodeSpawnOptions,
  StartedNode,
} from '../lab.ts';
import type { DaemonProcess, DaemonExit, DaemonOptions, ServiceNode } from '../supervise/node-services.ts';
import { createUnconnectedInterfaces } from '../network/loose-end.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { getInitPath } from './init-program.ts';
import type { ContainerStorage } from './container-storage.ts';
import { NodeDisks } from './node-disks.ts';
import { logTerminal, openOutputPipe, type DaemonOutput } from './daemon-output.ts';
import { createDnsFiles } from '../start-node.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import { protectHostSettings } from '../protect-host.ts';
import { getConfiguredTmpfsDirectories, mountNodeRoot, useBusyboxShell } from './node-root.ts';
import { ReadOnlyBinds } from './read-only-binds.ts';
import { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';

/** The parts of a node's root file system. */
export interface NodeRootFiles {
  /** The layer directories, topmost first. */
  readonly layers: readonly string[];
  /** In-memory directories, in addition to those that every node has. */
  readonly inMemory: readonly TmpfsDirectory[];
  /** The image's environment. The lab file overrides it. */
  readonly env: Readonly<Record<string, string>>;
  /** The image's working directory, in which all programs start. */
  readonly cwd: string;
  /** Returns the content of /etc/hosts, or undefined to keep the default. */
  readonly getHostsFile: () => string | undefined;
  /** Whether the disks are block devices, which can lose unsynced data. */
  readonly hasBlockDisks: boolean;
  /** Set for an application container. It replaces `layers`, `inMemory` and `hasBlockDisks`. */
  readonly storage?: ContainerStorage | undefined;
  /** Whether root in the node is the host's root, without a user namespace in between. */
  readonly isHostRoot: boolean;
}

/**
 * A lab node of the netns driver. At first it is only a network namespace. Its root file system and init process are
 * created when it runs its first command. So a node without commands, such as a host that only answers pings, uses
 * almost no resources.
 */
export class NetnsNode implements StartedNode, ServiceNode {
  readonly name: string;
  readonly topology: TopologyNode;
  /** The driver sets this once it has started the services. */
  services: readonly NodeService[] = [];
  power: NodePower | null = null;
  status: ContainerStatus | undefined;
  /** See `LabContext.onNodeBoot`. */
  onBoot: LabContext['onNodeBoot'];
  readonly #rootFiles: NodeRootFiles;
  readonly #env: TopologyNode['env'];
  readonly #initExitListeners: ((end: NodeInitExit | undefined) => void)[] = [];
  readonly #netnsListeners = new Set<() => void>();
  #namespaceFds: NamespaceFds;
  #init: VforkProcess | null = null;
  /** The eventfd(2) to which init writes once /proc is mounted. Null after init has signaled. */
  #readyFd: number | null = null;
  #tmpfsRootFd: number | null = null;
  #disks: NodeDisks | undefined;
  #readOnlyBinds: ReadOnlyBinds | undefined;
  #poweredOnMs = performance.now();
  /** Whether chaos is killing the init process. */
  #isKilling = false;

  /** @param env The lab's environment for all programs in the node. It overrides the image's. */
  constructor(topology: TopologyNode, files: NodeRootFiles, env: TopologyNode['env']) {
    this.name = topology.name;
    this.#env = env;
    this.topology = topology;
    this.#rootFiles = files;
    this.#namespaceFds = { net: createNodeNetns() };
  }

  get workingDirectory(): string {
    return this.#rootFiles.cwd;
  }

  get level(): NodeLevel {
    return this.#init === null ? 'net' : 'pid';
  }

  /**
   * Synchronously creates the root file system and starts init, unless that is already done. It also works after a
   * crash.
   */
  boot(startInit: StartInit = startNodeInit): void {
    if (this.#namespaceFds.mnt !== undefined) return;
    if (this.power?.isOn === false) throw new Error(`node '${this.name}' is powered off`);
    const { topology } = this;
    const hostname = this.#hostname;
    const enterRoot = this.#prepareRoot();
    const ready = libc.eventfd(0, O.CLOEXEC);
    // The node's mount namespace has another /dev/null.
    getDevNullFd();
    this.#namespaceFds = createNamespaces({ files: true, pid: true, netnsFd: this.#namespaceFds.net }, () => {
      libc.sethostname(hostname, Buffer.byteLength(hostname));
      enterRoot();
      const init = startInit(ready);
      this.#watchInit(init);
      this.#readyFd = ready;
      return init.pid;
    });
    // The node has been up since it got its network namespace.
    addUptime(this.initPid, (performance.now() - this.#poweredOnMs) / 1000);
    createUnconnectedInterfaces(topology, this.#namespaceFds.net);
  }

  /** Boots a node that has no processes with another program as its init. Returns it once it has mounted /proc. */
  bootWithInit(startInit: StartInit): VforkProcess {
    this.boot(startInit);
    this.#ensureBooted();
    return this.#init!;
  }

  /** Returns a function that mounts the node's root and changes to it. Call that in the node's new mount namespace. */
  #prepareRoot(): () => void {
    const { name, topology } = this;
    const hostname = this.#hostname;
    const { layers, inMemory, hasBlockDisks, storage, cwd } = this.#rootFiles;
    const hosts = this.#rootFiles.getHostsFile();
    if (storage !== undefined) {
      const texts = {
        '/etc/hostname': `${hostname}\n`,
        '/etc/hosts': hosts,
        ...createDnsFiles(topology.settings?.dns),
      };
      return () => storage.enterRoot(texts, cwd);
    }
    const directories = [...inMemory, ...getConfiguredTmpfsDirectories(topology)];
    const disks = (this.#disks ??= new NodeDisks(name, directories, topology.disks ?? [], hasBlockDisks));
    const isForeign = topology.foreign !== undefined;
    return () =>
      disks.mountAfter(() => {
        this.#tmpfsRootFd = mountNodeRoot(layers, directories, hostname, disks.imageDisks, isForeign);
        // Docker creates a missing working directory.
        new ConfinedPath('/', cwd).makeDirectory();
        if (hosts !== undefined) new ConfinedPath('/', '/etc/hosts').write(hosts);
        if (!isForeign && hasBusyboxShell(topology.image)) useBusyboxShell();
      });
  }

  /** Boots the node and waits until init has mounted /proc. The wait is deferred until something needs to run. */
  #ensureBooted(): void {
    this.boot();
    if (this.#readyFd === null) return;
    waitForInit(this.#readyFd, this.name);
    this.#closeReadyFd();
    if (this.#rootFiles.isHostRoot) inNamespaces(this.#namespaceFds, protectHostSettings);
    this.onBoot?.(this);
  }

  #closeReadyFd(): void {
    if (this.#readyFd !== null) closeSync(this.#readyFd);
    this.#readyFd = null;
  }

  #watchInit(init: VforkProcess): void {
    this.#init = init;
    this.#isKilling = false;
    for (const listener of this.#initExitListeners) this.#notifyOnInitExit(init, listener);
  }

  /**
   * Calls `listener` when init exits, which ends all processes in the node. The listener gets the exit status, or
   * undefined if chaos killed init.
   */
  onInitExit(listener: (end: NodeInitExit | undefined) => void): void {
    this.#initExitListeners.push(listener);
    if (this.#init !== null) this.#notifyOnInitExit(this.#init, listener);
  }

  #notifyOnInitExit(init: VforkProcess, listener: (end: NodeInitExit | undefined) => void): void {
    init.onExit(({ code, signal }) => {
      // OOM kills are visible only in the kernel log.
      listener(this.#isKilling ? undefined : { code, signal, outOfMemory: false });
    });
  }

  /** The number stays the same when the namespace is replaced. */
  get netnsFd(): number {
    return this.#namespaceFds.net;
  }

  onNetnsReplaced(listener: () => void): () => void {
    this.#netnsListeners.add(listener);
    return () => this.#netnsListeners.delete(listener);
  }

  /** Gives the powered-off node a new network namespace. `prepare` runs in it before the listeners are called. */
  replaceNetns(prepare: () => void): void {
    replaceDescriptor(this.#namespaceFds.net, createNodeNetns());
    this.#poweredOnMs = performance.now();
    this.inNet(prepare);
    for (const listener of [...this.#netnsListeners]) listener();
  }

  /** The PID of the running init, or of the last one that ran. */
  get initPid(): number | null {
    return this.#init?.pid ?? null;
  }

  inNet<T>(body: () => T): T {
    return inNetns(this.#namespaceFds.net, body);
  }

  /** Runs `body` synchronously in all namespaces of the node. */
  runInNamespaces<T>(body: () => T): T {
    this.#ensureBooted();
    return inNamespaces(this.#namespaceFds, body);
  }

  spawn(argv: readonly string[], options?: NodeSpawnOptions): ChildProcess {
    this.#ensureBooted();
    const owner = options?.user === undefined ? {} : resolveProcessOwner(this.initPid, options.user);
    const env = { ...this.#rootFiles.env, ...this.#env };
    return spawnInNamespaces(this.#namespaceFds, env, argv, { cwd: this.#rootFiles.cwd, ...options }, owner);
  }

  async exec(argv: readonly string[], options: NodeExecOptions = {}): Promise<CommandResult> {
    return collectCommandResult(this.#start(argv, { ...options, newSession: true }), argv, options);
  }

  /** Like `spawn`, but much cheaper for a program that runs as root. */
  #start(argv: readonly string[], options: NodeSpawnOptions, outputFd?: number): CommandProcess {
    this.#ensureBooted();
    const { cwd } = this.#rootFiles;
    const env = { ...BASE_ENVIRONMENT, ...this.#rootFiles.env, ...this.#env, ...options.env };
    const startQuickly = (): CommandProcess | undefined =>
      quickSpawn(argv, { env, cwd, newSession: options.newSession === true, outputFd });
    return (
      (options.user === undefined ? this.runInNamespaces(startQuickly) : undefined) ??
      this.spawn(argv, { ...options, ...(outputFd !== undefined && { stdio: ['ignore', outputFd, outputFd] }) })
    );
  }

  startDaemon(argv: readonly string[], options: DaemonOptions, onEnd: (end: DaemonExit) => void): DaemonProcess {
    if (options.isCommand === true) return this.#startCommand(argv, options, onEnd);
    const { env, logPath, user, isPiped = false, newSession = false } = options;
    const output: DaemonOutput = isPiped ? openOutputPipe(logPath) : { fd: openSync(logPath, 'a') };
    const child = this.#start(argv, { env, newSession, ...(user !== undefined && { user }) }, output.fd);
    closeSync(output.fd);
    child.once('error', (error) => {
      onEnd({ error: error.message });
    });
    child.once('exit', (code, signal) => {
      output.flush?.();
      onEnd({ code, signal });
    });
    return { pid: child.pid ?? null };
  }

  #startCommand(argv: readonly string[], options: DaemonOptions, onEnd: (end: DaemonExit) => void): DaemonProcess {
    this.#ensureBooted();
    const user = options.user === undefined ? undefined : resolveProcessOwner(this.initPid, options.user);
    // Docker sets these variables, unless the image or the lab file does.
    const defaults = { TERM: 'xterm', HOSTNAME: this.#hostname, ...(user !== undefined && { HOME: user.home }) };
    const env = { ...BASE_ENVIRONMENT, ...defaults, ...this.#rootFiles.env, ...this.#env, ...options.env };
    let started: TerminalProcess;
    try {
      started = this.runInNamespaces(() => {
        libc.chdir(this.#rootFiles.cwd);
        return spawnOnTerminal(argv, env, user);
      });
    } catch (error) {
      closeSync(openSync(options.logPath, 'a'));
      onEnd({ error: errorMessage(error) });
      return { pid: null };
    }
    const flush = logTerminal(started, options.logPath);
    started.child.onExit((status) => {
      flush();
      closeSync(started.slaveFd);
      onEnd(status);
    });
    return { pid: started.child.pid };
  }

  get #hostname(): string {
    return this.topology.settings?.hostname ?? this.name;
  }

  get tmpfsRootFd(): number | null {
    return this.#tmpfsRootFd;
  }

  get disks(): readonly NodeDisk[] {
    return this.storage?.disks ?? this.#disks?.all ?? [];
  }

  get storage(): ContainerStorage | undefined {
    return this.#rootFiles.storage;
  }

  protectBinds(): void {
    const { binds } = this.topology;
    if (this.power?.isOn === false || !binds.some(({ readOnly }) => readOnly)) return;
    this.#readOnlyBinds ??= this.runInNamespaces(() => new ReadOnlyBinds(binds));
  }

  locateFile(path: string): ConfinedPath | undefined {
    if (this.storage === undefined) return this.#readOnlyBinds?.locate(toNodePath(this.initPid, path));
    const isRunning = this.#namespaceFds.mnt !== undefined;
    return this.storage.locate(isRunning ? toNodePath(this.initPid, path).resolve().path : path);
  }

  /** Kills all processes and discards the node's writes, except those to its disks. The network namespace stays. */
  async crash(): Promise<void> {
    const { net, ...others } = this.#namespaceFds;
    this.#namespaceFds = { net };
    if (await this.#closeAndKill(others)) return;
    throw new Error(
      `the processes of node '${this.name}' did not exit within ${EXIT_TIMEOUT_MS / 1000} s. ` +
        'They may be blocked on an NFS or NBD mount. Unmount it before the node stops',
    );
  }

  /** Kills all processes and closes the node's namespaces. Processes that cannot exit end with the sandbox. */
  async stop(): Promise<void> {
    await this.#closeAndKill(this.#namespaceFds);
  }

  /** Returns false if the node's processes have not exited in time. */
  #closeAndKill(namespaces: Partial<NamespaceFds>): Promise<boolean> {
    this.#closeTmpfsRootFd();
    this.#readOnlyBinds?.close();
    this.#readOnlyBinds = undefined;
    // Close the namespaces before init exits. The process that drops the last reference to the mounts blocks until they
    // are torn down, and that should not be the engine.
    closeNamespaces(namespaces);
    return this.#killInit();
  }

  #closeTmpfsRootFd(): void {
    if (this.#tmpfsRootFd !== null) closeSync(this.#tmpfsRootFd);
    this.#tmpfsRootFd = null;
  }

  /** Returns false if init has not exited in time. */
  async #killInit(): Promise<boolean> {
    const init = this.#init;
    this.#closeReadyFd();
    if (init === null || init.exitStatus !== null) return true;
    const exited = Promise.withResolvers<boolean>();
    using _timer = setTimeout(exited.resolve, EXIT_TIMEOUT_MS, false);
    init.onExit(() => exited.resolve(true));
    this.#isKilling = true;
    init.kill('SIGKILL');
    return await exited.promise;
  }
}

/** SIGKILL does not end a process that is writing back data to an NFS or NBD server that is gone. */
const EXIT_TIMEOUT_MS = 10_000;

/** Starts PID 1 in the node's new namespaces. It must write to `readyFd` when it has mounted /proc. */
type StartInit = (readyFd: number) => VforkProcess;

function startNodeInit(readyFd: number): VforkProcess {
  return new VforkProcess(getInitPath(), ['init'], {}, { fds: [getDevNullFd(), readyFd, getDevNullFd()] });
}

let cachedNullFd: number | undefined;

/** Returns the engine's /dev/null, for processes without input or output. */
function getDevNullFd(): number {
  cachedNullFd ??= openSync('/dev/null', 'r+');
  return cachedNullFd;
}

const INIT_TIMEOUT_MS = 10_000;
const POLLIN = 1;

/** Waits until init writes to the eventfd(2). */
function waitForInit(ready: number, node: string): void {
  const fds = Buffer.alloc(8);
  fds.writeInt32LE(ready, 0);
  fds.writeInt16LE(POLLIN, 4);
  for (;;) {
    const readyCount = libcUnchecked.poll(fds, 1, INIT_TIMEOUT_MS);
    if (readyCount === 1) return;
    if (readyCount === 0 || lastErrno() !== ERRNO.EINTR) {
      throw new Error(`the init process of node '${node}' failed to start`);
    }
  }
}

function createNodeNetns(): number {
  return createNamespaces({ files: false, pid: false }, () => {
    // The loopback interface has index 1 in every network namespace.
    withNetlink((socket) => socket.request([setLinkUp(1, true, 'lo')]));
    return undefined;
  }).net;
}
