import { closeSync, fstatSync, openSync, readSync, statSync, type BigIntStats } from 'node:fs';
import { watchFile } from './file-watch-runtime.ts';
import type { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';
import { succeeds } from '../../../base/errors/catch-error.ts';

const MAX_READ_BYTES = 8 * 2 ** 20;
const TOO_FAST = `the log grew by more than ${MAX_READ_BYTES / 2 ** 20} MiB in one poll`;
const AMBIGUOUS = 'so old lines cannot be told from new lines';
const MAX_LINE_BYTES = 2 ** 16;
/** The length of the samples that show whether a file still has the content that was read. */
const SAMPLE_BYTES = 256;
const MAX_ROTATED_FILES = 8;
const NEWLINE = 0x0a;
const EMPTY: Buffer = Buffer.alloc(0);
/** The control sequences, operating system commands and other escape sequences of ECMA-48, and "shift in". */
const TERMINAL_CODES = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[ -/]*[0-~])|\x0f/gu;

/** Follows a growing file through truncation, rotation and reboots, and delivers each complete line once. */
export class LogTail {
  #fd: number | undefined;
  /** Identifies the file that was last opened. Its device number may change when the node boots again. */
  #identity = '';
  #offset = 0;
  #firstBytes = EMPTY;
  #lastBytes = EMPTY;
  #partialLine = EMPTY;
  /** Whether the writer has ended since the file last grew. */
  #hasWriterEnded = false;
  /** The earlier files at the same path, oldest first. A program may still write to them. */
  readonly #rotated: LogTail[] = [];
  #watch: { readonly path: ConfinedPath; stop(): void } | undefined;
  /** The result of reading between two calls of `read`. */
  #early: { readonly lines: string[]; length: number; error?: Error } = { lines: [], length: 0 };

  /** The text after the last newline. It is delivered later, as part of its line. */
  get unfinishedLine(): string {
    return decodeLine(this.#partialLine);
  }

  get hasContent(): boolean {
    return this.#offset > 0;
  }

  /** Whether the file has been found since the last `close`. */
  get isOpen(): boolean {
    return this.#fd !== undefined;
  }

  /**
   * Delivers the new lines of the open file, and then those of a new file at `path`.
   * @throws Error if lines cannot be read, or would be skipped
   */
  read(path: ConfinedPath | undefined, onLine: (line: string) => void): void {
    const { lines, error } = this.#early;
    this.#early = { lines: [], length: 0 };
    for (const line of lines) onLine(line);
    if (error !== undefined) throw error;
    this.#readFiles(path, onLine);
  }

  /** Also reads the file whenever it changes, because rotations or a truncation could remove lines before `read`. */
  follow(path: ConfinedPath | undefined): void {
    if (path?.root === this.#watch?.path.root && path?.path === this.#watch?.path.path) return;
    this.#watch?.stop();
    this.#watch = undefined;
    if (path === undefined || !path.exists()) return;
    const stop = watchFile(path, (changedPath) => {
      const early = this.#early;
      if (early.error !== undefined) return;
      try {
        this.#readFiles(changedPath, (line) => {
          early.length += line.length + 1;
          if (early.length > MAX_READ_BYTES) throw new Error(TOO_FAST);
          early.lines.push(line);
        });
      } catch (error) {
        early.error = error as Error;
      }
    });
    this.#watch = { path, stop };
  }

  #readFiles(path: ConfinedPath | undefined, onLine: (line: string) => void): void {
    const isFound =
      path !== undefined &&
      succeeds(['ENOENT', 'ENOTDIR', 'ESRCH'], () => path.use((pinned) => this.#readUpTo(pinned, onLine)));
    if (!isFound) this.#readOpenFiles(onLine);
  }

  #readOpenFiles(onLine: (line: string) => void): void {
    if (this.#rotated.some((tail) => tail.#hasBecomeCopyOf(this))) {
      throw new Error(`the log was copied over an earlier log, ${AMBIGUOUS}; use only one method of rotation`);
    }
    for (const tail of [...this.#rotated, this]) tail.#readNewLines(onLine);
  }

  #hasBecomeCopyOf(log: LogTail): boolean {
    const hasChanged = !this.#hasLastBytes() || this.#readAt(this.#offset, 1).length > 0;
    return hasChanged && log.hasContent && this.#hasLastBytes(log);
  }

  /** Reads the open files, and then the file at `path` if it is a new one. */
  #readUpTo(path: string, onLine: (line: string) => void): void {
    const stats = statSync(path, { bigint: true });
    this.#readOpenFiles(onLine);
    if (this.isOpen && getIdentity(stats) === this.#identity) return;
    if (!stats.isFile()) throw new Error('the log is not a regular file');
    // After a rotation, the program writes to the old file until it opens the new one.
    if (this.isOpen && stats.size === 0n) return;
    const wasDeleted = this.#fd !== undefined && fstatSync(this.#fd).nlink === 0;
    // `sed -i` and `tail` with `mv` replace a log with a part of itself.
    const replacedText = wasDeleted && !this.#hasWriterEnded ? this.#readOldText() : EMPTY;
    this.#deliverPartialLine(onLine);
    this.#keepRotatedFile(getIdentity(stats));
    this.#open(path, replacedText);
    this.#readNewLines(onLine);
  }

  /** Delivers the last line even though it has no newline, because its writer has ended. */
  endLine(onLine: (line: string) => void): void {
    for (const tail of [...this.#rotated, this]) tail.#deliverPartialLine(onLine);
    this.#hasWriterEnded = true;
  }

  /** Releases the file, but remembers the position in case the file survives a reboot. */
  close(): void {
    this.follow(undefined);
    for (const tail of this.#rotated.splice(0)) tail.close();
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  #deliverPartialLine(onLine: (line: string) => void): void {
    if (this.#partialLine.length > 0) onLine(this.unfinishedLine);
    this.#partialLine = EMPTY;
  }

  #keepRotatedFile(nextIdentity: string): void {
    if (this.#fd === undefined) return;
    if (this.#rotated.some((tail) => tail.#identity === nextIdentity)) {
      throw new Error(`an earlier file became the log again, ${AMBIGUOUS}`);
    }
    const tail = new LogTail();
    [tail.#fd, tail.#identity, tail.#offset] = [this.#fd, this.#identity, this.#offset];
    [tail.#firstBytes, tail.#lastBytes] = [this.#firstBytes, this.#lastBytes];
    this.#fd = undefined;
    if (this.#rotated.push(tail) > MAX_ROTATED_FILES) this.#rotated.shift()?.close();
  }

  #open(path: string, replacedText: Buffer): void {
    this.#fd = openSync(path, 'r');
    const identity = getIdentity(fstatSync(this.#fd, { bigint: true }));
    const head = this.#readAt(0, SAMPLE_BYTES);
    const firstLine = head.includes(NEWLINE) ? head.subarray(0, head.indexOf(NEWLINE)) : head;
    if (replacedText.length > 0 && replacedText.includes(firstLine)) {
      throw new Error(
        `the log was replaced by a file that starts with one of its lines, ${AMBIGUOUS}; rotate it by renaming`,
      );
    }
    if (identity !== this.#identity) this.#rewind();
    this.#identity = identity;
    const start = head.subarray(0, this.#firstBytes.length);
    if (!this.#hasLastBytes() && start.length > 0 && start.equals(this.#firstBytes.subarray(0, start.length))) {
      throw new Error(`the log lost its end when the node stopped, ${AMBIGUOUS}`);
    }
  }

  #readNewLines(onLine: (line: string) => void): void {
    if (this.#fd === undefined) return;
    // A truncated file may already have grown beyond the old position.
    if (!this.#hasLastBytes()) {
      this.#deliverPartialLine(onLine);
      this.#rewind();
    }
    const length = fstatSync(this.#fd).size - this.#offset;
    if (length <= 0) return;
    if (length > MAX_READ_BYTES) throw new Error(TOO_FAST);
    const tail = this.#readAt(this.#offset, length);
    // A preallocated file ends with zeros, which the program overwrites later.
    const added = tail.subarray(0, tail.findLastIndex((byte) => byte !== 0) + 1);
    if (added.length === 0) return;
    this.#hasWriterEnded = false;
    this.#offset += added.length;
    this.#firstBytes = Buffer.concat([this.#firstBytes, added], Math.min(SAMPLE_BYTES, this.#offset));
    this.#lastBytes = Buffer.concat([this.#lastBytes, added.subarray(-SAMPLE_BYTES)]).subarray(-SAMPLE_BYTES);
    // A writer without O_APPEND keeps its position after a truncation, which leaves a hole of zeros.
    const data = Buffer.concat([this.#partialLine, added.subarray(countLeadingZeros(added))]);
    let start = 0;
    for (;;) {
      const end = data.indexOf(NEWLINE, start);
      if ((end < 0 ? data.length : end) - start > MAX_LINE_BYTES) {
        throw new Error(`a line of the log is longer than ${MAX_LINE_BYTES / 2 ** 10} KiB`);
      }
      if (end < 0) break;
      onLine(decodeLine(data.subarray(start, end)));
      start = end + 1;
    }
    this.#partialLine = Buffer.from(data.subarray(start));
  }

  /** Returns whether this file has the bytes that `reader` has read last, at the same position. */
  #hasLastBytes(reader: LogTail = this): boolean {
    const { length } = reader.#lastBytes;
    return length === 0 || this.#readAt(reader.#offset - length, length).equals(reader.#lastBytes);
  }

  /** Returns the start and the end of the text that was read, which is all of it in a short file. */
  #readOldText(): Buffer {
    const length = Math.min(this.#offset, MAX_READ_BYTES);
    return Buffer.concat([this.#firstBytes, this.#readAt(this.#offset - length, length)]);
  }

  #readAt(position: number, length: number): Buffer {
    const buffer = Buffer.alloc(length);
    return buffer.subarray(0, readSync(this.#fd!, buffer, 0, length, position));
  }

  #rewind(): void {
    this.#offset = 0;
    this.#firstBytes = this.#lastBytes = this.#partialLine = EMPTY;
  }
}

function getIdentity({ ino, birthtimeNs }: BigIntStats): string {
  return `${ino} ${birthtimeNs}`;
}

function countLeadingZeros(data: Buffer): number {
  const index = data.findIndex((byte) => byte !== 0);
  return index < 0 ? data.length : index;
}

/** Removes a BOM, a carriage return, and terminal codes such as colors. */
export function decodeLine(line: Buffer | string): string {
  return line
    .toString()
    .replaceAll(TERMINAL_CODES, '')
    .replaceAll(/^\uFEFF|\r$/gu, '');
}
