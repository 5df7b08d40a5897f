import { randomUUID } from 'node:crypto';
import { openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Report } from '../../../results/report/report.ts';
import { OWNER_ONLY_MODE } from '../../runner/directory/run-directory.ts';

/** A batch with no more reports than this needs no temporary file. */
const REPORTS_IN_MEMORY = 200;

/**
 * Holds the reports of a batch until its outputs are written. They are compressed, and those of a large batch are in an
 * unnamed temporary file. The run directories cannot serve this purpose, because the user may remove them meanwhile.
 */
export class ReportStore {
  #count = 0;
  #fd: number | undefined;
  #fileBytes = 0;

  /** Returns a function that reads the report back. */
  add(report: Report): () => Report {
    const packed = deflateRawSync(JSON.stringify(report), { level: 1 });
    const inFile = ++this.#count > REPORTS_IN_MEMORY ? this.#append(packed) : undefined;
    return inFile ?? createMemoryReader(Buffer.from(packed));
  }

  /** Returns undefined if the temporary directory is full or read-only. */
  #append(packed: Buffer): (() => Report) | undefined {
    const position = this.#fileBytes;
    try {
      this.#fd ??= openUnnamedFile();
      if (writeSync(this.#fd, packed, 0, packed.length, position) < packed.length) return undefined;
    } catch {
      return undefined;
    }
    this.#fileBytes += packed.length;
    return createFileReader(this.#fd, position, packed.length);
  }
}

function openUnnamedFile(): number {
  const path = join(tmpdir(), `reports-${randomUUID()}`);
  const fd = openSync(path, 'wx+', OWNER_ONLY_MODE.file);
  rmSync(path);
  return fd;
}

// The readers are created in separate functions, so that their closures do not keep the report alive.

function createMemoryReader(packed: Buffer): () => Report {
  return () => unpack(packed);
}

function createFileReader(fd: number, position: number, length: number): () => Report {
  return () => {
    const packed = Buffer.allocUnsafe(length);
    readSync(fd, packed, 0, length, position);
    return unpack(packed);
  };
}

function unpack(packed: Buffer): Report {
  return JSON.parse(inflateRawSync(packed).toString()) as Report;
}
