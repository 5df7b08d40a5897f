import type { ChildProcess } from 'node:child_process';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { toNodePath } from '../fs/node-path.ts';
import { readFileStart } from '../fs/read-file-start.ts';
import { readTextOrEmpty } from '../fs/read-or-default.ts';
import { SYSTEM_PATH } from '../paths/system-path.ts';
import { libc } from '../syscall/libc.ts';
import { inNamespaces } from '../syscall/namespaces.ts';
import { cgroupAncestry } from './cgroup-limits.ts';
import { buildLauncher, listProgramPaths, type LauncherCall } from './launcher.ts';
import { readProcFile, readProcLink, readStatusField, readStatusMask } from './process-details.ts';
import { isAlive, readProcess, type ProcessInfo } from './processes.ts';
import { resolveProcessOwner, spawnInCurrentNamespaces, type NodeSpawnOptions } from './spawn.ts';
import { CAP_SYS_TIME, listPrivilegeCalls } from './capabilities.ts';

/** The user namespace is last, because joining it gives up the right to join the others. */
const LAUNCHER_NAMESPACES = ['cgroup', 'ipc', 'uts', 'time', 'mnt', 'user'];
/** The launcher gets its own file as descriptor 3, followed by the files that it needs. */
const LAUNCHER_FD = 3;
const MFD_CLOEXEC = 1;
const PR_SET_NO_NEW_PRIVS = 38;

/**
 * Starts programs in a container without Docker, which takes about 100 ms for each and refuses while the container is
 * paused. A program gets the container's namespaces, cgroups, capabilities and no_new_privs flag before it runs.
 */
export class ContainerSpawner {
  readonly #init: ProcessInfo | undefined;
  readonly #initialCgroups: readonly string[];

  constructor(initPid: number) {
    this.#init = readProcess(initPid);
    this.#initialCgroups = listCgroups(initPid);
  }

  /** @throws if the container is not running */
  spawn(
    environment: Readonly<Record<string, string>>,
    argv: readonly string[],
    options: NodeSpawnOptions = {},
  ): ChildProcess {
    using opened = new DisposableStack();
    const keep = (fd: number): number => opened.adopt(fd, closeSync);
    const pid = this.#getLivePid();
    const { cwd = '/', ...otherOptions } = options;
    const command = findCommand(pid, argv, cwd, { ...environment, ...options.env }['PATH'] ?? SYSTEM_PATH);
    // This makes Node report ENOENT, as for any other missing program.
    if (command === undefined) return spawnInCurrentNamespaces({}, ['/proc/self/missing'], otherOptions);
    const openNamespace = (kind: string): number => keep(openSync(`/proc/${pid}/ns/${kind}`, 'r'));
    const cgroups = this.#chooseCgroups(pid, options).map((path) => keep(openSync(`${path}/cgroup.procs`, 'w')));
    const namespaces = LAUNCHER_NAMESPACES.filter(
      (kind) => readProcLink(pid, `ns/${kind}`) !== readProcLink(process.pid, `ns/${kind}`),
    ).map(openNamespace);
    const launcher = keep(libc.memfd_create('chaos', MFD_CLOEXEC));
    const passed = [launcher, ...cgroups, ...namespaces];
    const toChildFd = (fd: number): number => LAUNCHER_FD + passed.indexOf(fd);
    const owner = options.user === undefined ? undefined : resolveProcessOwner(pid, options.user);
    const calls: readonly LauncherCall[] = [
      ...cgroups.map((fd): LauncherCall => ({ name: 'write', args: [toChildFd(fd), '0', 1] })),
      ...namespaces.map((fd): LauncherCall => ({ name: 'setns', args: [toChildFd(fd), 0] })),
      ...passed.map((fd): LauncherCall => ({ name: 'close', args: [toChildFd(fd)] })),
      // This process may have inherited descriptors. Linux has close_range since 5.9.
      { name: 'close_range', args: [LAUNCHER_FD, 0xffffffff], onFailure: 'next' },
      ...listRestrictionCalls(pid, owner?.uid ?? 0, owner?.gid ?? 0, options.canSetClock ?? true),
      { name: 'chdir', args: [cwd] },
    ];
    writeFileSync(launcher, buildLauncher(calls, [command.path]));
    const fds = { net: openNamespace('net'), pid: openNamespace('pid') };
    // If init is still alive, its PID was not reused while its files were opened.
    this.#getLivePid();
    const launcherArgv = [`/proc/self/fd/${LAUNCHER_FD}`, ...command.argv];
    return inNamespaces(fds, () =>
      spawnInCurrentNamespaces(environment, launcherArgv, { ...otherOptions, extraFds: passed }),
    );
  }

  #getLivePid(): number {
    if (this.#init === undefined || !isAlive(this.#init)) throw new Error('the container is not running');
    return this.#init.pid;
  }

  #chooseCgroups(pid: number, { ignoresPause = false }: NodeSpawnOptions): readonly string[] {
    // The freezer cgroup of a fault holds only the processes that the fault has selected.
    const current = listCgroups(pid).map((path) => path.replace(/(?:\/chaos-[\w-]+-\d+)+$/u, ''));
    const own = listCgroups(process.pid);
    // An init system moves itself to a child cgroup, whose parent then takes no processes.
    return this.#initialCgroups
      .map((initial) => current.find((path) => path.startsWith(`${initial}/`)) ?? initial)
      .filter((path) => !own.includes(path) && !(ignoresPause && isFrozen(path)));
  }
}

/** Returns a process's cgroup directory in each hierarchy. */
function listCgroups(pid: number): readonly string[] {
  const [groups, mounts] = [readProcFile(pid, 'cgroup'), readProcFile(process.pid, 'mountinfo')];
  const controllers = [...groups.matchAll(/^\d+:([^:,]*)/gmu)].map(([, controller = '']) => controller);
  return [...new Set(controllers.flatMap((controller) => cgroupAncestry(controller, groups, mounts).slice(-1)))];
}

function isFrozen(cgroup: string): boolean {
  const read = (name: string): string => readTextOrEmpty(`${cgroup}/${name}`);
  return /^frozen 1$/mu.test(read('cgroup.events')) || read('freezer.state').startsWith('FR');
}

/** Looks a program up like execvp(3), which also passes a script without `#!` to the shell. */
export function findCommand(
  pid: number,
  argv: readonly string[],
  cwd: string,
  searchPath: string,
): { readonly path: string; readonly argv: readonly string[] } | undefined {
  for (const path of listProgramPaths(argv[0] ?? '', searchPath)) {
    const file = toNodePath(pid, posix.resolve(cwd, path));
    const stats = file.exists() ? file.stat() : undefined;
    if (stats?.isFile() !== true || (stats.mode & 0o111) === 0) continue;
    const start = file.useFile((pinned) => readFileStart(pinned, 256)).toString('latin1');
    const interpreter = /^#!\s*(\/\S+)/u.exec(start)?.[1];
    if (interpreter !== undefined && !toNodePath(pid, interpreter).exists()) continue;
    if (start.startsWith('#!') || start.startsWith('\x7fELF')) return { path, argv };
    return { path: '/bin/sh', argv: ['/bin/sh', path, ...argv.slice(1)] };
  }
  return undefined;
}

/** Returns the calls that give a process the restrictions of the container's first process. */
function listRestrictionCalls(
  initPid: number,
  uid: number,
  gid: number,
  canSetClock: boolean,
): readonly LauncherCall[] {
  const bounding = readStatusMask(initPid, 'CapBnd') & ~(canSetClock ? 0n : 1n << BigInt(CAP_SYS_TIME));
  const hasNoNewPrivs = readStatusField(initPid, 'NoNewPrivs')[0] === '1';
  return [
    ...(hasNoNewPrivs ? [{ name: 'prctl', args: [PR_SET_NO_NEW_PRIVS, 1] } as const] : []),
    ...listPrivilegeCalls(bounding, { uid, gid, groups: [] }),
  ];
}
