import { closeSync, constants, fchownSync, fstatSync, openSync, readSync, writeFileSync } from 'node:fs';
import { unique } from '../../../base/collections/lists.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import type { ImageConfig } from '../../../model/topology/image-manifest.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import { listPrivilegeCalls } from '../../../base/linux/process/capabilities.ts';
import { findCommand } from '../../../base/linux/process/container-spawner.ts';
import { killTree } from '../../../base/linux/process/kill-tree.ts';
import { AT_FDCWD, buildLauncher, listProgramPaths, type LauncherCall } from '../../../base/linux/process/launcher.ts';
import { createPipe } from '../../../base/linux/process/pipes.ts';
import {
  OUTPUT_LIMIT_BYTES,
  resolveProcessOwner,
  type CommandResult,
  type NodeUser,
} from '../../../base/linux/process/spawn.ts';
import { openTerminal, useAsConsole } from '../../../base/linux/process/terminal.ts';
import { VforkProcess } from '../../../base/linux/process/vfork.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import {
  resolveContainerCommand,
  type ContainerLaunch,
  type ContainerExec,
  type ContainerProcess,
  type ResourceLimit,
} from '../../../model/topology/container/container-process.ts';
import { diagnoseStartFailure } from '../diagnose-start-failure.ts';
import { createFaketimeSharedMemory } from '../faketime-memory.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { openFile, ownDescriptor } from '../../../base/linux/fs/with-file.ts';
import { logTerminal, openOutputPipe } from './daemon-output.ts';
import type { NetnsNode } from './netns-node.ts';

type Environment = Readonly<Record<string, string>>;

const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const MAX_TEST_OUTPUT_BYTES = 4096;
const [AT_EMPTY_PATH, MFD_CLOEXEC, MNT_DETACH] = [0x1000, 1, 2];
const [PR_SET_DUMPABLE, PR_SET_NAME, SIGTERM, SIGCHLD] = [4, 15, 15, 17];
const [READY_FD, GATE_FD, LAUNCHER_FD] = [3, 4, 5];

/** Containers inherit these limits from Docker's systemd unit. If the host kernel refuses one, the user's limit stays. */
const DEFAULT_LIMITS: readonly ResourceLimit[] = [
  { name: 'nproc', resource: 6, soft: -1, hard: -1 },
  { name: 'nofile', resource: 7, soft: 2 ** 20, hard: 2 ** 20 },
];

/**
 * The first program of PID 1. Like a node's init (init-program.ts), it finishes the mounts. It then waits until the
 * engine has prepared the container and closes a pipe, and becomes the launcher that the engine has written by then.
 */
const BOOT_CALLS: readonly LauncherCall[] = [
  { name: 'umount2', args: ['.', MNT_DETACH], onFailure: 'next' },
  { name: 'mount', args: ['proc', '/proc', 'proc'] },
  { name: 'write', args: [READY_FD, [1], 8] },
  { name: 'read', args: [GATE_FD, '', 1], onFailure: 'retry' },
  { name: 'execveat', args: [LAUNCHER_FD, '', ['init', 0], [0], AT_EMPTY_PATH] },
];

/** Linux has close_range since 5.9. */
const CLOSE_CALLS: readonly LauncherCall[] = [
  ...[READY_FD, GATE_FD, LAUNCHER_FD].map((fd): LauncherCall => ({ name: 'close', args: [fd], onFailure: 'next' })),
  { name: 'close_range', args: [READY_FD, 0xffffffff], onFailure: 'next' },
];

/** With `hasInit`, PID 1 lets the kernel reap orphans, and forwards SIGTERM to the command, which is PID 2. */
const INIT_CALLS: readonly LauncherCall[] = [
  { name: 'prctl', args: [PR_SET_DUMPABLE, 1] },
  { name: 'prctl', args: [PR_SET_NAME, 'docker-init'] },
  { name: 'rt_sigaction', args: [SIGCHLD, [1, 0, 0, 0], 0, 8] },
  { name: 'rt_sigprocmask', args: [0, [1 << (SIGTERM - 1)], 0, 8] },
  { name: 'rt_sigtimedwait', args: [[1 << (SIGTERM - 1)], 0, 0, 8], onFailure: 'retry' },
  { name: 'kill', args: [2, SIGTERM], onFailure: 'next' },
  { name: 'ppoll', args: [], onFailure: 'retry' },
];

/** Returns the variables that Docker gives every process of a container, except for HOME. */
export function getContainerEnvironment({ env, settings, process }: TopologyNode, image: ImageConfig): Environment {
  const defaults = { PATH: DEFAULT_PATH, HOSTNAME: settings?.hostname, TERM: process?.hasTerminal && 'xterm' };
  const all = Object.entries({ ...omitUndefined(defaults), ...image.env, ...env });
  return Object.fromEntries(all.filter(([name]) => process?.unsetVariables?.includes(name) !== true));
}

export interface CommandOptions {
  readonly process: ContainerProcess;
  readonly image: ImageConfig;
  readonly logPath: string;
  readonly extraEnvironment: Environment;
  /** Writes the node's files. It is called between the boot and the start of the command. */
  prepare(): void;
  onLimitRefused(limit: ResourceLimit): void;
}

interface ProcessSettings {
  readonly user: NodeUser;
  readonly cwd: string;
  readonly env: Environment;
  /** The calls that turn a process of the engine into one of the container. */
  readonly calls: readonly LauncherCall[];
}

/** The command of an application container in one boot of its node, with the user and the rights that Docker gives it. */
export class ContainerCommand {
  readonly main: VforkProcess;
  readonly #node: NetnsNode;
  readonly launch: ContainerLaunch;
  readonly #options: CommandOptions;
  readonly #settings: ProcessSettings;

  /**
   * Boots the node and starts the command. All processes of the node end when it exits.
   * @throws if the user or the program does not exist
   */
  constructor(node: NetnsNode, options: CommandOptions) {
    const { process, image, logPath } = options;
    this.#node = node;
    this.#options = options;
    const output = openOutputPipe(logPath);
    const [gate, input] = [createPipe(), process.keepsStdinOpen && createPipe()];
    const stdio = [input?.read ?? openSync('/dev/null', 'r'), output.fd, output.fd] as const;
    const [bootFd, launcherFd] = [createProgram(buildLauncher(BOOT_CALLS, [])), createProgram(Buffer.alloc(0))];
    const keptFds = input === undefined ? [] : [input.write];
    try {
      const init = node.bootWithInit(
        (readyFd) =>
          new VforkProcess(toPath(bootFd), ['init'], {}, { fds: [...stdio, readyFd, gate.read, launcherFd] }),
      );
      options.prepare();
      const argv = resolveContainerCommand(process, image);
      this.#settings = this.#resolveSettings({ argv });
      const { user, cwd, env, calls } = this.#settings;
      this.launch = { argv, env, cwd };
      checkProgram(init.pid, argv, cwd, env);
      // As in runc, the user owns the pipes and can open them again in any mode.
      for (const fd of [output.fd, ...keptFds]) fchownSync(fd, user.uid, -1);
      applyKernelSettings(node, init.pid, options);
      createFaketimeSharedMemory(init.pid, options.extraEnvironment);
      const terminal = process.hasTerminal && node.runInNamespaces(() => openTerminal(user));
      const flush = terminal === undefined ? output.flush : logTerminal(terminal, logPath);
      if (terminal !== undefined) {
        keptFds.push(terminal.slaveFd);
        node.runInNamespaces(() => useAsConsole(terminal.path));
      }
      const launcher = buildSessionLauncher(argv, { ...env, ...options.extraEnvironment }, [
        ...listTerminalCalls(terminal?.path, 0),
        ...calls,
      ]);
      const { domainname = '' } = process;
      if (domainname !== '') node.runInNamespaces(() => libc.setdomainname(domainname, Buffer.byteLength(domainname)));
      if (process.hasInit === true) {
        const initCalls = [...listTerminalCalls(terminal?.path, constants.O_NOCTTY), ...calls, ...INIT_CALLS];
        writeFileSync(launcherFd, buildLauncher(initCalls, []));
        this.main = this.#spawn(launcher, stdio);
      } else {
        writeFileSync(launcherFd, launcher);
        this.main = init;
      }
      const closedAtExit = keptFds.splice(0);
      this.main.onExit(() => {
        init.kill('SIGKILL');
        flush?.();
        for (const fd of closedAtExit) closeSync(fd);
      });
    } finally {
      for (const fd of [stdio[0], output.fd, bootFd, launcherFd, gate.read, gate.write, ...keptFds]) closeSync(fd);
    }
  }

  /** Runs a health check's test like the command. The result has both output streams in `stdout`. */
  runTest(argv: readonly string[], timeoutMs: number): Promise<CommandResult> {
    return this.#run(argv, this.#settings, timeoutMs, (fd) => readText(fd, 0, MAX_TEST_OUTPUT_BYTES));
  }

  /**
   * Like `runTest`, but with other settings, and it keeps the end of a long output. Rejects if the container has stopped,
   * or if the user, the directory or the program does not exist.
   */
  async exec(command: ContainerExec, timeoutMs: number): Promise<CommandResult> {
    if (this.main.exitStatus !== null) throw new Error('the container has exited');
    const [settings, initPid] = [this.#resolveSettings(command), this.#node.initPid!];
    const directory = toNodePath(initPid, settings.cwd);
    if (!directory.exists() || directory.stat()?.isDirectory() !== true) {
      throw new Error(`its working_dir ${settings.cwd} is not a directory in the container`);
    }
    checkProgram(initPid, command.argv, settings.cwd, settings.env);
    return this.#run(command.argv, settings, timeoutMs, readOutputEnd);
  }

  async #run(
    argv: readonly string[],
    { env, calls }: ProcessSettings,
    timeoutMs: number,
    readOutput: (fd: number) => string,
  ): Promise<CommandResult> {
    using input = openFile('/dev/null', 'r');
    using output = ownDescriptor(libc.memfd_create('output', MFD_CLOEXEC));
    const child = this.#spawn(buildSessionLauncher(argv, env, calls), [input.fd, output.fd, output.fd]);
    let timeout: Pick<CommandResult, 'hasTimedOut'> = {};
    using _timer = setTimeout(() => {
      timeout = { hasTimedOut: true };
      killTree(child.pid);
    }, timeoutMs);
    await new Promise((resolve) => child.onExit(resolve));
    const stdout = readOutput(output.fd);
    return { argv, code: null, signal: null, ...child.exitStatus, ...timeout, stdout, stderr: '' };
  }

  #resolveSettings(command: ContainerExec): ProcessSettings {
    const { process, image } = this.#options;
    const { topology, initPid } = this.#node;
    const user = resolveUser(
      initPid!,
      command.user ?? topology.settings?.user ?? image.user ?? '',
      process.groups ?? [],
    );
    const env = { ...getContainerEnvironment(topology, image), ...command.env };
    const cwd = command.workingDirectory ?? process.workingDirectory ?? image.workingDirectory ?? '/';
    const capabilities = command.isPrivileged ? undefined : process.capabilities;
    const bounding = capabilities?.reduce((mask, bit) => mask | (1n << BigInt(bit)), 0n) ?? -1n;
    const calls: readonly LauncherCall[] = [
      ...CLOSE_CALLS,
      ...[...DEFAULT_LIMITS, ...(process.limits ?? [])].map(({ resource, soft, hard }): LauncherCall => {
        return { name: 'prlimit64', args: [0, resource, [soft, hard]], onFailure: 'next' };
      }),
      { name: 'chdir', args: [cwd] },
      ...listPrivilegeCalls(bounding, user),
    ];
    return { user, cwd, env: { ...env, HOME: env['HOME'] || user.home }, calls };
  }

  #spawn(launcher: Buffer, stdio: readonly [number, number, number]): VforkProcess {
    using program = ownDescriptor(createProgram(launcher));
    return this.#node.runInNamespaces(() => new VforkProcess(toPath(program.fd), ['chaos'], {}, { fds: stdio }));
  }
}

function readText(fd: number, position: number, maxBytes: number): string {
  const buffer = Buffer.alloc(maxBytes);
  return buffer.toString('utf8', 0, readSync(fd, buffer, 0, maxBytes, position));
}

function readOutputEnd(fd: number): string {
  const { size } = fstatSync(fd);
  if (size <= OUTPUT_LIMIT_BYTES) return readText(fd, 0, size);
  // Reports could not recognize and mask the second half of a secret.
  return readText(fd, size - OUTPUT_LIMIT_BYTES, OUTPUT_LIMIT_BYTES).replace(/^\S*/u, '…');
}

function buildSessionLauncher(argv: readonly string[], variables: Environment, calls: readonly LauncherCall[]): Buffer {
  const env = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  const paths = listProgramPaths(argv[0] ?? '', variables['PATH'] ?? '');
  return buildLauncher([{ name: 'setsid', args: [] }, ...calls], paths, { argv, env });
}

function createProgram(content: Buffer): number {
  const fd = libc.memfd_create('chaos', MFD_CLOEXEC);
  writeFileSync(fd, content);
  return fd;
}

function toPath(fd: number): string {
  return `/proc/self/fd/${fd}`;
}

function resolveUser(initPid: number, name: string, groups: readonly string[]): NodeUser {
  const user = resolveProcessOwner(initPid, name.replace(/^(?=:|$)/u, '0').replace(/:$/u, ''));
  const added = groups.map((group) => resolveProcessOwner(initPid, `0:${group}`).gid);
  return { ...user, groups: unique([...user.groups, ...added]) };
}

function checkProgram(initPid: number, argv: readonly string[], cwd: string, env: Environment): void {
  const [program] = argv;
  if (program === undefined) throw new Error('neither the lab file nor the image has a command');
  if (findCommand(initPid, argv, cwd, env['PATH'] ?? '') !== undefined) return;
  throw new Error(diagnoseStartFailure(initPid, program) ?? `'${program}' was not found, or is not executable`);
}

/** The launcher sets the limits too, but cannot report that the kernel has refused one. */
function applyKernelSettings(node: NetnsNode, initPid: number, options: CommandOptions): void {
  const { limits = [], ipcSysctls = {} } = options.process;
  for (const limit of limits) {
    try {
      libc.prlimit(initPid, limit.resource, BigUint64Array.of(BigInt(limit.soft), BigInt(limit.hard)), null);
    } catch {
      options.onLimitRefused(limit);
    }
  }
  for (const [key, value] of Object.entries(ipcSysctls)) {
    node.runInNamespaces(() => writeFileSync(`/proc/sys/${key.replaceAll('.', '/')}`, value));
  }
}

/** Replaces the standard streams. The first terminal that a session leader opens becomes its controlling terminal. */
function listTerminalCalls(path: string | undefined, flags: number): readonly LauncherCall[] {
  if (path === undefined) return [];
  return [
    { name: 'close', args: [0] },
    { name: 'openat', args: [AT_FDCWD, path, constants.O_RDWR | flags] },
    { name: 'dup3', args: [0, 1] },
    { name: 'dup3', args: [0, 2] },
  ];
}
