import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { readProcFile } from '../../../base/linux/process/process-details.ts';
import { readInNode, type ShellNode } from './script-files.ts';

/** Matches the words that can precede the program of a job. */
const PREFIX = /^(?:nohup|setsid|nice|env|(?:ba)?sh|-.*|\w+=.*)$/u;

/** Returns true if the node cannot be read, because a fault has then stopped it. */
export function isRunning(node: ShellNode, pid: number): boolean {
  return readInNode(node, () => /\) [^ZX] /u.test(readProcFile(pid, 'stat'))) ?? true;
}

/** Returns whether the node runs the command's program. */
export function mayBeRunning(node: ShellNode, words: readonly string[]): boolean {
  const program = basename(words.find((word) => !PREFIX.test(word)) ?? '\0');
  const isCandidate = (pid: number): boolean => {
    const commandLine = readProcFile(pid, 'cmdline').split(/[\0/: ]/u);
    return commandLine.includes(program);
  };
  return readInNode(node, () => readdirSync('/proc').map(Number).filter(Number.isInteger).some(isCandidate)) ?? true;
}
