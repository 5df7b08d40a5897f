import { constants, lstatSync, readdirSync } from 'node:fs';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { readStreamName } from '../../../base/linux/process/background-output.ts';
import { IDLE_PROGRAMS, isShell, readExecutableName } from '../../../base/linux/process/process-details.ts';
import { readArgv, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { readsBlocks } from './interpreters.ts';

export interface LogWriters {
  /** The processes whose standard output leads to the log, and may be buffered. */
  readonly printers: readonly ProcessInfo[];
  /** The processes that have opened the log themselves, and their file descriptors. */
  readonly handles: readonly (readonly [ProcessInfo, number])[];
  /** The first writer that keeps its input in a buffer. */
  readonly blockReader: ProcessInfo | undefined;
  /** The first writer that is neither a shell nor a copier. It may have a buffer that chaos cannot read. */
  readonly unverified: ProcessInfo | undefined;
}

/** These programs write everything as soon as they have read it. */
const COPIERS: readonly string[] = [...IDLE_PROGRAMS, 'tee'];

/**
 * Follows a log back through the pipes and files that feed it.
 * @param logs the log's file, pipe or terminal, as `readStreamName` names it
 */
export function findLogWriters(logs: readonly string[], processes: readonly ProcessInfo[]): LogWriters {
  const streams = new Set(logs);
  const open = processes.map((info) => ({ info, files: listOpenFiles(info.pid) }));
  const outputs = new Set(open.flatMap(({ files }) => files.filter(({ fd }) => fd === 1).map(({ id }) => id)));
  const printers = new Set<ProcessInfo>();
  const handles: (readonly [ProcessInfo, number])[] = [];
  let blockReader: ProcessInfo | undefined;
  let unverified: ProcessInfo | undefined;
  // The loop also visits the streams that it adds.
  for (const stream of streams) {
    for (const { info, files } of open) {
      const fds = files.filter(({ id, isWritable }) => id === stream && isWritable).map(({ fd }) => fd);
      if (!fds.includes(1) && (fds.length === 0 || !logs.includes(stream))) continue;
      const isCopier = COPIERS.includes(info.command);
      if (!isCopier && !isShell(info.pid)) unverified ??= info;
      if (readsBlocks(readExecutableName(info.pid), readArgv(info.pid))) blockReader ??= info;
      if (fds.includes(1) && !stream.startsWith('terminal:')) printers.add(info);
      if (stream.startsWith('/')) handles.push(...fds.filter((fd) => fd > 2).map((fd) => [info, fd] as const));
      // A filter does not pass its input to its standard error.
      if (fds.every((fd) => fd === 2)) continue;
      const inputs = files.filter(({ fd, id, isWritable }) => !isWritable && (fd === 0 || isCopier) && outputs.has(id));
      for (const { id } of inputs) streams.add(id);
    }
  }
  return { printers: [...printers], handles, blockReader, unverified };
}

/** Files are identified by their names, because `stat` can block on a file system that a fault has cut off. */
function listOpenFiles(pid: number): readonly { fd: number; id: string; isWritable: boolean }[] {
  return readOrDefault([], () => readdirSync(`/proc/${pid}/fd`)).flatMap((name) => {
    const id = readStreamName(pid, Number(name));
    // The permissions of the link show how the file was opened (proc(5)).
    const mode = readOrDefault(0, () => lstatSync(`/proc/${pid}/fd/${name}`).mode);
    return ['', '/dev/null'].includes(id) ? [] : { fd: Number(name), id, isWritable: (mode & constants.S_IWUSR) !== 0 };
  });
}
