import { createHash, randomBytes } from 'node:crypto';
import { existsSync, fstatSync, ftruncateSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDiskFull } from '../../../base/linux/fs/full-disk.ts';
import { OWNER_ONLY_MODE, RESERVE_FILE } from './run-directory.ts';
import { openFile } from '../../../base/linux/fs/with-file.ts';
import type { HostEvent } from '../../../model/events/host-events.ts';

type OmitWallTime<E> = E extends unknown ? Omit<E, 'wall'> : never;
export type NewHostEvent = OmitWallTime<HostEvent>;

/**
 * The size of a placeholder file that is deleted when the disk is full, to make room for the last records. It contains
 * random data, because some file systems allocate no space for zeros.
 */
const RESERVE_BYTES = 64 * 1024;

/**
 * Writes host.ndjson, the runner's log in wall-clock time. Each line is appended immediately, so a kill loses nothing.
 * It reserves some disk space, so that it can still record that the disk is full.
 */
export class HostLog {
  readonly #path: string;
  readonly #reservePath: string;
  readonly #now: () => number;
  readonly #startMs: number;
  /** The lines that could not be written yet. */
  #unwrittenText = '';

  /** @param now returns the milliseconds since the Unix epoch */
  constructor(runDirectory: string, now: () => number) {
    this.#path = join(runDirectory, 'host.ndjson');
    this.#reservePath = join(runDirectory, RESERVE_FILE);
    this.#now = now;
    this.#startMs = performance.now();
    try {
      writeFileSync(this.#reservePath, randomBytes(RESERVE_BYTES), { mode: OWNER_ONLY_MODE.file });
    } catch (error) {
      if (!isDiskFull(error)) throw error;
    }
  }

  add(newEvent: NewHostEvent): void {
    const event: HostEvent = { wall: Math.round(this.#now()), ...newEvent };
    this.#unwrittenText += `${JSON.stringify(event)}\n`;
    if (this.#flush()) return;
    rmSync(this.#reservePath, { force: true });
    this.#flush();
  }

  /**
   * Writes the last record of a run. Its checksums show whether the logs are complete.
   * @param eventsChecksum the SHA-256 of events.ndjson
   */
  end(eventsChecksum: string | null): void {
    const wallMs = Math.round(performance.now() - this.#startMs);
    const hostLogChecksum = createHash('sha256').update(this.readText()).digest('hex');
    rmSync(this.#reservePath, { force: true });
    this.add({ type: 'ended', wallMs, events: eventsChecksum, host: hostLogChecksum });
  }

  /**
   * Returns the file's content plus the lines that did not fit. The file is read because the process that cleans up
   * after a dead engine also writes to it.
   */
  readText(): string {
    return (existsSync(this.#path) ? readFileSync(this.#path, 'utf8') : '') + this.#unwrittenText;
  }

  /** Writes whole lines or nothing. Returns false if there is no space. */
  #flush(): boolean {
    using file = openFile(this.#path, 'a', OWNER_ONLY_MODE.file);
    const { size } = fstatSync(file.fd);
    try {
      writeFileSync(file.fd, this.#unwrittenText);
      this.#unwrittenText = '';
      return true;
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      ftruncateSync(file.fd, size);
      return false;
    }
  }
}
