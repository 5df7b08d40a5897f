import { constants } from 'node:os';
import { readFileSync, readlinkSync, readSync } from 'node:fs';
import { basename } from 'node:path';
import { readOrDefault, readTextOrEmpty } from '../fs/read-or-default.ts';
import { withFile } from '../fs/with-file.ts';

const SHELLS: readonly string[] = ['sh', 'dash', 'bash', 'ash', 'zsh', 'ksh', 'busybox'];

/** Reads a file of /proc/<pid>. Returns '' if the process is gone. */
export function readProcFile(pid: number, name: string): string {
  return readTextOrEmpty(`/proc/${pid}/${name}`);
}

/** Reads a link of /proc/<pid>, such as 'exe' or 'fd/1'. Returns '' if it is gone. */
export function readProcLink(pid: number, name: string): string {
  return readOrDefault('', () => readlinkSync(`/proc/${pid}/${name}`));
}

/** Returns the values of a line of /proc/<pid>/status, such as 'Groups'. */
export function readStatusField(pid: number, name: string): readonly string[] {
  const line = new RegExp(`^${name}:(.*)$`, 'mu').exec(readProcFile(pid, 'status'))?.[1] ?? '';
  return line.split(/\s+/u).filter((value) => value !== '');
}

/** Returns a hexadecimal line of /proc/<pid>/status, such as a set of capabilities, as a bit mask. */
export function readStatusMask(pid: number, name: SignalMask | 'CapBnd' | 'CapPrm'): bigint {
  return BigInt(`0x${readStatusField(pid, name)[0] ?? '0'}`);
}

export type SignalMask = 'SigPnd' | 'ShdPnd' | 'SigBlk' | 'SigIgn' | 'SigCgt';

/** Looks up a signal in one of the masks of /proc/<pid>/status. */
export function isInSignalMask(pid: number, mask: SignalMask, signal: NodeJS.Signals): boolean {
  return ((readStatusMask(pid, mask) >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
}

/**
 * Returns true if the executable is a shell. This includes shell scripts, whose processes are named after the script.
 */
export function isShell(pid: number): boolean {
  return SHELLS.includes(basename(readProcLink(pid, 'exe')));
}

/**
 * Splits the content of /proc/<pid>/stat into the fields after the command name, so index 0 is field 3 of proc(5). The
 * name is in parentheses and may contain any character.
 */
export function splitStatFields(stat: string): readonly string[] {
  return stat === '' ? [] : stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/**
 * Returns a field of /proc/<pid>/stat by its number in proc(5), which must be 3 or higher. Returns '0' if the process
 * is gone.
 */
export function readStatField(pid: number, number: number): string {
  return splitStatFields(readProcFile(pid, 'stat'))[number - 3] ?? '0';
}

/** Reads the environment that a process was started with. */
export function readEnvironment(pid: number): Readonly<Record<string, string>> {
  const pairs = readFileSync(`/proc/${pid}/environ`, 'utf8')
    .split('\0')
    .filter((pair) => pair.includes('='))
    .map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)] as const);
  return Object.fromEntries(pairs);
}

/**
 * Programs that are run only to keep a node alive. They never start children, so any child was started by a shell
 * before it called `exec` on one of them.
 */
export const IDLE_PROGRAMS: readonly string[] = ['sleep', 'tail', 'cat'];

/** Reads at most `length` bytes of a process's memory. */
export function readProcessMemory(pid: number, address: number | bigint, length: number): Buffer {
  const data = Buffer.alloc(length);
  return data.subarray(
    0,
    withFile(`/proc/${pid}/mem`, 'r', (fd) => readSync(fd, data, 0, length, address)),
  );
}
