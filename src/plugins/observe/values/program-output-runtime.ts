import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { getPipeLog, readStreamName } from '../../../base/linux/process/background-output.ts';
import { IDLE_PROGRAMS, isShell } from '../../../base/linux/process/process-details.ts';
import { listAncestors, processesInNetns, type ProcessInfo } from '../../../base/linux/process/processes.ts';

/** Where a process writes its stdout and stderr. */
export type ProgramOutput =
  | {
      readonly logPath: string;
      /** False if the output passes through another process, which may or may not write it to the log. */
      readonly isDirect: boolean;
    }
  | { readonly problem: string };

/** Finds the log in the run directory that receives the output of a process. */
export function findProgramOutput(program: ProcessInfo, node: StartedNode, logDirectory: string): ProgramOutput {
  const family = [program, ...listAncestors(program)];
  const service = node.services.find(({ pid }) => family.some((each) => each.pid === pid));
  const serviceLog = service?.logPath;
  // A shell redirects its own output while one of its commands runs.
  if (serviceLog !== undefined && isShell(program.pid)) return { logPath: serviceLog, isDirect: true };
  // Docker owns the pipes of a service in a container.
  const dockerPipes = node.container === undefined ? [] : [1, 2].map((fd) => readStreamName(service?.pid ?? 0, fd));
  const logs = [join(logDirectory, node.name, 'exec.log'), ...node.services.flatMap(({ logPath }) => logPath ?? [])];
  const streams = [1, 2].map((fd) => {
    const target = readStreamName(program.pid, fd);
    const file = getFileId(`/proc/${program.pid}/fd/${fd}`);
    if (file !== undefined) return { target, file, log: logs.find((log) => getFileId(log) === file) };
    return {
      target,
      file,
      log: target !== '/dev/null' && dockerPipes.includes(target) ? serviceLog : getPipeLog(target),
    };
  });
  const redirected = streams.find(({ file, log }) => file !== undefined && log === undefined);
  if (redirected !== undefined) return { problem: `writes its output to ${redirected.target}; set 'file' to read it` };
  const [logPath] = streams.flatMap(({ log }) => log ?? []);
  if (logPath !== undefined)
    return { logPath, isDirect: streams.every(({ log, target }) => log === logPath || target === '/dev/null') };
  if (serviceLog !== undefined) return { logPath: serviceLog, isDirect: false };
  return { problem: "has no output that chaos can read; redirect the output to a file, and set 'file'" };
}

/** Returns whether a program could write to the log. A placeholder such as `sleep infinity` never does. */
export function hasWriter(logPath: string, program: ProcessInfo, node: StartedNode, logDirectory: string): boolean {
  const isIdle = ({ command }: ProcessInfo): boolean => IDLE_PROGRAMS.includes(command);
  return (isIdle(program) ? processesInNetns(node.netnsFd) : [program]).some((each) => {
    const output = isIdle(each) ? undefined : findProgramOutput(each, node, logDirectory);
    return output !== undefined && 'logPath' in output && output.logPath === logPath && output.isDirect;
  });
}

/** Returns undefined for anything but a regular file. */
function getFileId(path: string): string | undefined {
  const stats = readOrDefault(undefined, () => statSync(path));
  return stats?.isFile() === true ? `${stats.dev} ${stats.ino}` : undefined;
}
