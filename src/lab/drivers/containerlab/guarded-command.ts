import { randomBytes } from 'node:crypto';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { shellQuote } from '../../../base/text/shell-quote.ts';
import { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { SYSTEM_PATH } from '../../../base/linux/paths/system-path.ts';
import { CAP_SYS_TIME, dropCapability } from '../../../base/linux/process/capabilities.ts';
import { buildLauncher, listProgramPaths, type LauncherCall } from '../../../base/linux/process/launcher.ts';
import { AF, SOCK, SOL } from '../../../base/linux/socket/socket-options.ts';
import { getClockFilterArguments } from '../../../base/linux/syscall/clock-filter.ts';
import { nullIfGone } from '../../undo/docker.ts';
import type { LabClockGuard } from '../lab.ts';
import { splitCommand } from '../../../base/text/shlex.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { SCM_RIGHTS, toUnixAddress } from '../../../base/linux/socket/unix-socket.ts';

/**
 * The machine's Docker daemon does not inherit the engine's clock filter, and it ignores seccomp profiles and dropped
 * capabilities for a privileged container. So its programs start through a launcher that installs the filter.
 */

const ENTRYPOINT_LAUNCHER = '/dev/.chaos';
const AT_FDCWD = -100;

export interface GuardedCommand {
  readonly argv: readonly string[];
  /** Call it when the command has ended. */
  release(): void;
}

/** Returns the command for `docker exec`. It is unchanged without a guard, and if the container lacks the program. */
export function guardCommand(
  guard: LabClockGuard | undefined,
  initPid: number,
  argv: readonly string[],
  searchPath: string,
): GuardedCommand {
  const unchanged = { argv, release: () => undefined };
  if (guard === undefined) return unchanged;
  const paths = listProgramPaths(argv[0] ?? '', searchPath);
  const mayExist = argv[0]?.includes('/') === true && !argv[0].startsWith('/');
  if (!mayExist && !paths.some((path) => toNodePath(initPid, path).exists())) return unchanged;
  const path = `${ENTRYPOINT_LAUNCHER}-${randomBytes(6).toString('hex')}`;
  const [launcher, socket] = [toNodePath(initPid, path), toNodePath(initPid, `${path}.sock`)];
  const closeSocket = guard.receiveListeners(socket);
  launcher.write(buildClockLauncher(path, paths, true));
  launcher.use((file) => chmodSync(file, 0o755));
  return {
    argv: [path, ...argv],
    release() {
      closeSocket();
      for (const file of [launcher, socket]) readOrDefault(undefined, () => file.remove());
    },
  };
}

/** The settings of a node in containerlab's format. */
export interface GuardedEntrypoint {
  readonly entrypoint: string;
  readonly cmd?: string;
  readonly binds: readonly string[];
}

/** Returns undefined if the image's command is not known, because containerlab has yet to pull the image. */
export async function guardEntrypoint(
  guard: LabClockGuard,
  { docker, directory }: { readonly docker: Docker; readonly directory: string },
  { name, image, env, foreign = {} }: TopologyNode,
): Promise<GuardedEntrypoint | undefined> {
  const isPulled = foreign['image-pull-policy']?.toLowerCase() === 'always';
  const config = isPulled ? undefined : (await nullIfGone(docker.getImage(image).inspect()))?.Config;
  if (config === undefined && foreign.entrypoint === undefined) return undefined;
  const entrypoint = foreign.entrypoint ?? quote(config?.Entrypoint);
  // Docker ignores the image's CMD when the entrypoint is overridden.
  const cmd = foreign.cmd ?? (foreign.entrypoint === undefined ? quote(config?.Cmd) : '');
  const [program = ''] = splitCommand(`${entrypoint} ${cmd}`);
  const file = `launcher-${name}`;
  const paths = listProgramPaths(program, env['PATH'] ?? findSearchPath(config?.Env));
  writeFileSync(join(directory, file), buildClockLauncher(ENTRYPOINT_LAUNCHER, paths, false), { mode: 0o755 });
  guard.receiveListeners(new ConfinedPath(directory, `${file}.sock`));
  return {
    entrypoint: `${ENTRYPOINT_LAUNCHER} ${entrypoint}`,
    ...(cmd !== '' && { cmd }),
    binds: ['', '.sock'].map((suffix) => `${join(directory, file)}${suffix}:${ENTRYPOINT_LAUNCHER}${suffix}:ro`),
  };
}

/** Whether `docker exec` has CAP_SYS_TIME. The init process may have given it up, so its capabilities do not tell. */
export function canSetClock({ Privileged, CapAdd }: Docker.HostConfig): boolean {
  return (
    Privileged === true ||
    [(CapAdd as string[] | null) ?? []].flat().some((name) => /^(?:CAP_)?(?:SYS_TIME|ALL)$/iu.test(name))
  );
}

/** @param env the `NAME=value` pairs of an image or a container */
export function findSearchPath(env: readonly string[] | null | undefined): string {
  return env?.findLast((pair) => pair.startsWith('PATH='))?.slice('PATH='.length) ?? SYSTEM_PATH;
}

function quote(words: string | readonly string[] | null | undefined): string {
  return [words ?? []].flat().map(shellQuote).join(' ');
}

/** The launcher sends the filter's listener to the socket next to it. Only root can install the filter. */
function buildClockLauncher(ownPath: string, programPaths: readonly string[], removesFiles: boolean): Buffer {
  const [listener, socket] = [3, 4];
  const address = toUnixAddress(`${ownPath}.sock`);
  const control = Buffer.from(Int32Array.of(20, 0, SOL.SOCKET, SCM_RIGHTS, listener, 0).buffer);
  const close = [listener, socket].map((fd): LauncherCall => ({ name: 'close', args: [fd], onFailure: 'next' }));
  const remove = (removesFiles ? [ownPath, `${ownPath}.sock`] : []).map((path): LauncherCall => ({
    name: 'unlinkat',
    args: [AT_FDCWD, path],
    onFailure: 'next',
  }));
  const calls: readonly LauncherCall[] = [
    { ...dropCapability(CAP_SYS_TIME), onFailure: 'next' },
    ...close,
    { name: 'seccomp', args: getClockFilterArguments(), onFailure: 'execute' },
    { name: 'socket', args: [AF.UNIX, SOCK.DGRAM] },
    // The argument is a struct msghdr.
    {
      name: 'sendmsg',
      args: [socket, [address, address.length, ['x', 1], 1, control, control.length, 0]],
      onFailure: 'next',
    },
    ...close,
    ...remove,
  ];
  return buildLauncher(calls, programPaths);
}
