import { PassThrough } from 'node:stream';
import type { Io } from '../../../../src/cli/io.ts';

export interface FakeIo {
  readonly io: Io;
  /** Returns everything that was written. */
  readonly output: () => string;
  /** Returns the lines that a terminal would finally show. */
  readonly screenLines: () => readonly string[];
}

/**
 * Creates an `Io` that records its output.
 * @param size the terminal size, or undefined for no terminal
 */
export function createFakeIo(size?: { columns: number; rows: number }, env = {}): FakeIo {
  let output = '';
  const write = (text: string | Uint8Array): boolean => {
    output += String(text);
    return true;
  };
  const terminal = Object.assign(new PassThrough(), { ...size, isTTY: true, write });
  const isTty = size !== undefined;
  const io = {
    out: write,
    err: write,
    outIsTty: isTty,
    errIsTty: isTty,
    env,
    cwd: '/',
    terminal: terminal as unknown as NodeJS.WriteStream,
  };
  return { io, output: () => output, screenLines: () => renderScreen(output) };
}

/** Emulates the cursor movements and erase sequences that chaos uses. */
function renderScreen(output: string): readonly string[] {
  const lines = [''];
  let [row, column] = [0, 0];
  for (const [, code, count, command, text] of output.matchAll(/(\u001b\[([\d?;]*)([A-Za-z]))|([^\u001b])/gu)) {
    const n = Number(count === '' ? 1 : count);
    if (code === undefined) {
      if (text === '\n') [row, column] = [row + 1, 0];
      else {
        const line = (lines[row] ?? '').padEnd(column);
        lines[row] = line.slice(0, column) + (text ?? '') + line.slice(column + 1);
        column += 1;
      }
      lines[row] ??= '';
    } else if (command === 'A') row = Math.max(0, row - n);
    else if (command === 'B') row += n;
    else if (command === 'G') column = n - 1;
    else if (command === 'K') lines[row] = count === '2' ? '' : (lines[row] ?? '').slice(0, column);
  }
  return lines.map((line) => line.trimEnd());
}
