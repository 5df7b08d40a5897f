import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import { SYSTEM_PATH } from '../../base/linux/paths/system-path.ts';
import {
  isInSignalMask,
  readProcessMemory,
  readProcFile,
  readProcLink,
  readStatField,
  readStatusField,
} from '../../base/linux/process/process-details.ts';
import {
  listAncestors,
  readArgv,
  processesSharingNetns,
  type ProcessInfo,
} from '../../base/linux/process/processes.ts';
import type { ProgramRef } from './undo-action.ts';
import { ConfinedPath } from '../../base/linux/fs/confined-path.ts';
import { attempt } from '../../base/errors/catch-error.ts';

/** Keys of the auxiliary vector, getauxval(3). */
const AT_UID = 11n;
const AT_GID = 13n;
const AUXV_ENTRY_BYTES = 16;
const STAT_START_STACK = 28;

/** The data needed to restart a program. Journals of older versions have only the fields of `ProgramRef`. */
export interface SavedProgram extends ProgramRef {
  /** Absent for the default user of commands in the node. */
  readonly user?: ProgramUser;
  /** The paths in the node for stdout and stderr. Null if chaos captured the stream, or it cannot be reopened. */
  readonly output?: readonly [stdout: string | null, stderr: string | null];
  /**
   * The name of the service whose main process is an ancestor of the program. If that service has also exited, chaos
   * restarts the service instead of the program.
   */
  readonly service?: string;
  /** The other processes of that service, which must exit before it restarts. */
  readonly siblings?: readonly Pick<ProcessInfo, 'pid' | 'startTicks'>[];
  /**
   * Process attributes such as the nice value. They are compared with those of the restarted program at the end of the
   * run.
   */
  readonly attributes?: Readonly<Record<string, string>>;
  readonly ignoresHangup?: boolean;
  /** Set if chaos cannot restart the program as it was originally started. The value is the reason. */
  readonly unknown?: string;
}

interface ProgramUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/**
 * Reads from /proc how a running process was started.
 * @param initPid the init process of its node, or null if the node has no private filesystem
 */
export function saveProgram(processInfo: ProcessInfo, initPid: number | null): SavedProgram {
  const { pid, command } = processInfo;
  const root = `/proc/${initPid ?? process.pid}/root`;
  const argv = readArgv(pid);
  const env = readProcFile(pid, 'environ')
    .split('\0')
    .filter((pair) => /^[^=]+=/u.test(pair));
  const program = { command, argv, env, directory: findStartDirectory(pid, argv, env, root) };
  const user = findStartUser(pid, initPid ?? process.pid);
  const cannotRestartReason = explainUnrestartable(processInfo, program, user, root);
  return {
    ...program,
    ...(user !== undefined && { user }),
    output: [findOutputPath(processInfo, 1, root), findOutputPath(processInfo, 2, root)],
    ...(isInSignalMask(pid, 'SigIgn', 'SIGHUP') && { ignoresHangup: true }),
    ...(cannotRestartReason !== undefined && { unknown: cannotRestartReason }),
  };
}

/**
 * Returns the working directory in which a process was started. Daemons often change directory after they start, but
 * the PWD variable still has the original. If the arguments name a file that exists only under the current directory,
 * PWD is considered stale.
 */
function findStartDirectory(pid: number, argv: readonly string[], env: readonly string[], root: string): string {
  const current = readProcLink(pid, 'cwd');
  const pwd = getVariable(env, 'PWD');
  if (pwd?.startsWith('/') !== true || !existsInRoot(root, pwd)) return current;
  const isOnlyInCurrent = (word: string): boolean =>
    existsInRoot(root, posix.resolve(current, word)) && !existsInRoot(root, posix.resolve(pwd, word));
  return argv.some(isOnlyInCurrent) ? current : pwd;
}

/**
 * Returns the user at the time of execve(2), from the auxiliary vector. A daemon that drops its privileges itself must
 * start as root again. Returns undefined if that user is the default for commands in the node.
 */
function findStartUser(pid: number, initPid: number): ProgramUser | undefined {
  const auxv = readOrDefault(Buffer.alloc(0), () => readFileSync(`/proc/${pid}/auxv`));
  const values = new Map<bigint, number>();
  for (let offset = 0; offset + AUXV_ENTRY_BYTES <= auxv.length; offset += AUXV_ENTRY_BYTES) {
    values.set(auxv.readBigUInt64LE(offset), Number(auxv.readBigUInt64LE(offset + 8)));
  }
  const currentUid = Number(readStatusField(pid, 'Uid')[0]);
  const uid = values.get(AT_UID) ?? currentUid;
  const gid = values.get(AT_GID) ?? Number(readStatusField(pid, 'Gid')[0]);
  const groups = uid === currentUid ? readStatusField(pid, 'Groups').map(Number) : [];
  const defaultGroups = [gid, ...readStatusField(initPid, 'Groups').map(Number)];
  const isDefault =
    uid === process.getuid?.() && gid === process.getgid?.() && groups.every((group) => defaultGroups.includes(group));
  return isDefault ? undefined : { uid, gid, groups };
}

/**
 * Returns a path through which an output stream can be reopened in the node. This is either a regular path, or
 * /proc/<pid>/fd/<n> of an ancestor with the same stream, such as the log of a service or container.
 */
function findOutputPath(processInfo: ProcessInfo, fd: number, root: string): string | null {
  const target = readProcLink(processInfo.pid, `fd/${fd}`);
  if (target.startsWith('/') && existsInRoot(root, target)) return target;
  if (target === '' || target.startsWith('socket:')) return null;
  const namespace = readProcLink(processInfo.pid, 'ns/pid');
  const ancestorWithStream = listAncestors(processInfo).findLast(
    ({ pid }) => readProcLink(pid, 'ns/pid') === namespace && readProcLink(pid, `fd/${fd}`) === target,
  );
  const pidInNode = ancestorWithStream && readStatusField(ancestorWithStream.pid, 'NSpid').at(-1);
  return pidInNode === undefined ? null : `/proc/${pidInNode}/fd/${fd}`;
}

function explainUnrestartable(
  { pid }: ProcessInfo,
  program: ProgramRef,
  user: ProgramUser | undefined,
  root: string,
): string | undefined {
  // A process that overwrites its command line with a shorter title leaves zero bytes behind, which appear as empty
  // arguments.
  const isPadded = program.argv.at(-1) === '' && readOriginalArgc(pid) !== program.argv.length;
  if (isPadded || !argv0ResolvesToExecutable(program, readProcLink(pid, 'exe'), root)) {
    const title = program.argv.join(' ').trim();
    return `its original command is unknown, because it has changed its process title to "${title}"`;
  }
  if (isInPipeline(pid)) return 'it is part of a pipeline';
  if (user === undefined) return undefined;
  if (/[^0]/u.test(readStatusField(pid, 'CapAmb')[0] ?? '')) return 'it has ambient capabilities';
  // The setpriv of BusyBox cannot change the user.
  const hasSetpriv = SYSTEM_PATH.split(':')
    .map((directory) => new ConfinedPath(root, `${directory}/setpriv`))
    .some((file) => file.exists() && file.resolve().path.endsWith('/setpriv'));
  return hasSetpriv ? undefined : `it ran as user ${user.uid}, and the node has no setpriv`;
}

/** The kernel puts argc at the start of the stack. Returns undefined if the memory of the process cannot be read. */
function readOriginalArgc(pid: number): number | undefined {
  return attempt(() => readProcessMemory(pid, BigInt(readStatField(pid, STAT_START_STACK)), 4).readUInt32LE());
}

/** Returns whether running argv[0] again starts the same executable. */
function argv0ResolvesToExecutable(
  { argv: [name = ''], env, directory }: ProgramRef,
  executable: string,
  root: string,
): boolean {
  const directories = name.includes('/') ? ['.'] : (getVariable(env, 'PATH') ?? SYSTEM_PATH).split(':');
  return directories
    .map((each) => posix.resolve(directory, each, name))
    .some((path) => existsInRoot(root, path) && new ConfinedPath(root, path).resolve().path === executable);
}

/** Returns whether another process in the node writes this one's stdin or reads its stdout. */
function isInPipeline(pid: number): boolean {
  const [input, output] = [readProcLink(pid, 'fd/0'), readProcLink(pid, 'fd/1')];
  const hasPipePeer = (pipe: string, fd: number): boolean =>
    pipe.startsWith('pipe:') &&
    processesSharingNetns(pid).some((other) => readProcLink(other.pid, `fd/${fd}`) === pipe);
  return hasPipePeer(input, 1) || hasPipePeer(output, 0);
}

function getVariable(env: readonly string[], name: string): string | undefined {
  return env.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1);
}

/**
 * Returns whether a path exists under `root`. Any error counts as "no", because callers also pass arbitrary command
 * arguments as paths.
 */
function existsInRoot(root: string, path: string): boolean {
  return new ConfinedPath(root, path).exists();
}
