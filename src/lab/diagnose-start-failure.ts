import { accessSync, closeSync, constants, openSync, readSync, statSync } from 'node:fs';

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
  const [, interpreter] = /^#!\s*(\/\S+)/.exec(readFirstLine(file)) ?? [];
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

function readFirstLine(file: string): string {
  const text = Buffer.alloc(FIRST_LINE_BYTES);
  const fd = openSync(file, 'r');
  try {
    return text.toString('latin1', 0, readSync(fd, text)).split('\n')[0] ?? '';
  } finally {
    closeSync(fd);
  }
}
