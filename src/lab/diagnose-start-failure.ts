import { accessSync, constants, statSync } from 'node:fs';
import { readFileStart } from '../linux/fs/read-file-start.ts';

const FIRST_LINE_BYTES = 256;

/** Inspects a program file in a node to explain why it did not start. Returns undefined if it finds no reason. */
export function diagnoseStartFailure(initPid: number | null, program: string): string | undefined {
  if (!program.startsWith('/')) return undefined;
  const root = `/proc/${String(initPid)}/root`;
  const file = `${root}${program}`;
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  if (stats.isDirectory()) return `${program} is a directory`;
  if (!isExecutable(file)) return `${program} is not executable: run chmod +x on the source file of the bind`;
  const [firstLine = ''] = readFileStart(file, FIRST_LINE_BYTES).toString('latin1').split('\n');
  const [, interpreter] = /^#!\s*(\/\S+)/.exec(firstLine) ?? [];
  if (interpreter === undefined) return undefined;
  return statSync(`${root}${interpreter}`, { throwIfNoEntry: false }) === undefined
    ? `${program} needs the interpreter ${interpreter}, which is not in the image`
    : undefined;
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
