import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { errorCode } from '../../../base/errors/chaos-error.ts';
import { createEventReader, type ParsedLog, type LogReader } from '../../../results/check/log/read-log.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import { toFileError } from '../../../base/linux/fs/file-error.ts';
import { CorruptGzipError, gunzipChunks } from '../../../base/linux/gunzip/gunzip-chunks.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { disablePretenuring, limitHeapGrowth } from '../../../base/linux/process/heap-growth.ts';
import { readChunks } from '../../../base/linux/fs/read-chunks.ts';

const LARGE_LOG_EVENTS = 100_000;
/** Reading leaves little garbage, so the heap may grow freely until this many events are read. */
const HUGE_LOG_EVENTS = 500_000;
const LARGE_LOG_HEAP_GROWTH_PERCENT = 75;

export interface EventsFile extends ParsedLog<RunEvent> {
  /** The SHA-256 of the uncompressed text. */
  readonly digest: string;
  /** A sentence that explains why a compressed log could not be read to its end. */
  readonly damage?: string;
}

/**
 * Returns the path of events.ndjson or events.ndjson.gz, or undefined if there is neither. If both exist, one is still
 * being written. The plain file is preferred, because it is either complete or detectably incomplete.
 */
export function findEventsFile(runDirectory: string): string | undefined {
  const plain = join(runDirectory, 'events.ndjson');
  return [plain, `${plain}.gz`].find((path) => exists(path));
}

/**
 * Reads an event log of any size, and computes its checksum.
 * @param path events.ndjson, compressed or not
 */
export function readEventsFile(path: string): EventsFile {
  try {
    return isCompressed(path) ? readCompressed(path) : readPlain(path);
  } catch (cause) {
    const compressedPath = `${path}.gz`;
    // The log may have been compressed just now.
    if (errorCode(cause) === 'ENOENT' && exists(compressedPath)) {
      return readEventsFile(compressedPath);
    }
    throw toFileError(cause, { operation: 'read', path }) ?? cause;
  }
}

export function isCompressed(path: string): boolean {
  return path.endsWith('.gz');
}

function readPlain(path: string): EventsFile {
  const log = new HashingLogReader(path);
  for (const chunk of readChunks(path)) log.add(chunk);
  return log.end();
}

function readCompressed(path: string): EventsFile {
  const log = new HashingLogReader(path);
  let parseError: Error | undefined;
  try {
    for (const chunk of gunzipChunks(path)) {
      try {
        if (parseError === undefined) log.add(chunk);
      } catch (error) {
        // Delay this error. A damaged file can yield invalid text before gzip detects the damage, which is the real
        // cause.
        parseError = error as Error;
      }
    }
  } catch (error) {
    if (!(error instanceof CorruptGzipError)) throw error;
    return { ...log.getPartialResult(), damage: `${path} is damaged: ${error.message}` };
  }
  if (parseError !== undefined) throw parseError;
  return log.end();
}

class HashingLogReader {
  readonly #reader: LogReader<RunEvent>;
  readonly #hash = createHash('sha256');
  readonly #decoder = new StringDecoder('utf8');

  constructor(path: string) {
    this.#reader = createEventReader(path);
  }

  add(chunk: Uint8Array): void {
    if (this.#reader.records.length > HUGE_LOG_EVENTS) limitHeapGrowth(LARGE_LOG_HEAP_GROWTH_PERCENT);
    this.#hash.update(chunk);
    this.#reader.add(this.#decoder.write(chunk));
  }

  getPartialResult(): EventsFile {
    return { ...this.#reader.partialLog(), digest: this.#hash.digest('hex') };
  }

  end(): EventsFile {
    this.#reader.add(this.#decoder.end());
    // The evaluation builds and drops long lists for each check and measure.
    if (this.#reader.records.length > LARGE_LOG_EVENTS) {
      limitHeapGrowth(LARGE_LOG_HEAP_GROWTH_PERCENT);
      disablePretenuring();
    }
    return { ...this.#reader.end(), digest: this.#hash.digest('hex') };
  }
}
