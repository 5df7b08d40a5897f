import { closeSync, constants, fstatSync, openSync, readSync, statSync, type BigIntStats } from 'node:fs';
import { errorCode } from '../../errors/chaos-error.ts';

const MAX_READ_BYTES = 8 * 2 ** 20;
const MAX_LINE_BYTES = 2 ** 16;
/** The length of the samples that show whether a file still has the content that was read. */
const SAMPLE_BYTES = 256;
const NEWLINE = 0x0a;
const EMPTY: Buffer = Buffer.alloc(0);

/** Follows a growing file through truncation, rotation and reboots, and delivers each complete line once. */
export class LogTail {
  #fd: number | undefined;
  /** Identifies the file that was last opened. Its device number may change when the node boots again. */
  #identity = '';
  #offset = 0;
  #firstBytes = EMPTY;
  #lastBytes = EMPTY;
  #partialLine = EMPTY;

  /** Whether the file has been found since the last `close`. */
  get isOpen(): boolean {
    return this.#fd !== undefined;
  }

  /**
   * Delivers the new lines of the open file, and then those of a new file at `path`.
   * @throws Error if lines cannot be read, or would be skipped
   */
  read(path: string | undefined, onLine: (line: string) => void): void {
    const stats = path === undefined ? undefined : statIfExists(path);
    this.#readNewLines(onLine);
    if (path === undefined || stats === undefined || (this.isOpen && getIdentity(stats) === this.#identity)) return;
    if (!stats.isFile()) throw new Error('the log is not a regular file');
    // After a rotation, the program writes to the old file until it opens the new one.
    if (this.isOpen && stats.size === 0n) return;
    this.endLine(onLine);
    this.close();
    this.#open(path);
    this.#readNewLines(onLine);
  }

  /** Delivers the last line even though it has no newline, because its writer has ended. */
  endLine(onLine: (line: string) => void): void {
    if (this.#partialLine.length > 0) onLine(decodeLine(this.#partialLine));
    this.#partialLine = EMPTY;
  }

  /** Releases the file, but remembers the position in case the file survives a reboot. */
  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  #open(path: string): void {
    // The node may have replaced the file with a FIFO or a link since it was examined.
    this.#fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
    const identity = getIdentity(fstatSync(this.#fd, { bigint: true }));
    if (identity !== this.#identity) this.#rewind();
    this.#identity = identity;
    const start = this.#readAt(0, this.#firstBytes.length);
    if (!this.#hasLastBytes() && start.length > 0 && start.equals(this.#firstBytes.subarray(0, start.length))) {
      throw new Error('the log lost its end when the node stopped, so old lines cannot be told from new lines');
    }
  }

  #readNewLines(onLine: (line: string) => void): void {
    if (this.#fd === undefined) return;
    // A truncated file may already have grown beyond the old position.
    if (!this.#hasLastBytes()) this.#rewind();
    const length = fstatSync(this.#fd).size - this.#offset;
    if (length <= 0) return;
    if (length > MAX_READ_BYTES)
      throw new Error(`the log grew by more than ${MAX_READ_BYTES / 2 ** 20} MiB in one poll`);
    const added = this.#readAt(this.#offset, length);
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

  #hasLastBytes(): boolean {
    const { length } = this.#lastBytes;
    return length === 0 || this.#readAt(this.#offset - length, length).equals(this.#lastBytes);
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

function statIfExists(path: string): BigIntStats | undefined {
  try {
    return statSync(path, { bigint: true });
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'ESRCH'].includes(errorCode(error) ?? '')) return undefined;
    throw error;
  }
}

function getIdentity({ ino, birthtimeNs }: BigIntStats): string {
  return `${ino} ${birthtimeNs}`;
}

function countLeadingZeros(data: Buffer): number {
  const index = data.findIndex((byte) => byte !== 0);
  return index < 0 ? data.length : index;
}

/** Removes a BOM, a carriage return, and the escape sequences that color a line. */
function decodeLine(line: Buffer): string {
  return line.toString().replaceAll(/^\uFEFF|\r$|\x1b\[[\d;]*m/gu, '');
}
