import { createHash, randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { isDiskFull } from '../linux/fs/full-disk.ts';
import type { HostEvent } from '../events/events.ts';
import { OWNER_ONLY_MODE, RESERVE_FILE } from './run-directory.ts';

type WithoutWall<E> = E extends unknown ? Omit<E, 'wall'> : never;
export type NewHostEvent = WithoutWall<HostEvent>;

/** Enough for the last words of a run whose disk is full. Random: some file systems keep no zeros. */
const RESERVE_BYTES = 64 * 1024;

/**
 * host.ndjson: what the outer process saw, by the wall clock. One line an append, so that a kill loses nothing. It keeps
 * some space for itself: that the disk was full must not be lost because the disk is full.
 */
export class HostLog {
  readonly #path: string;
  readonly #reservePath: string;
  readonly #now: () => number;
  readonly #startMs: number;
  /** what has not found its way to the file */
  #pending = '';

  /** @param now ms since the Unix epoch */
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
    this.#pending += `${JSON.stringify(event)}\n`;
    if (this.#write()) return;
    rmSync(this.#reservePath, { force: true });
    this.#write();
  }

  /**
   * The last record of a run, which tells whether the others are all there.
   * @param events SHA-256 of events.ndjson
   */
  end(events: string | null): void {
    const wallMs = Math.round(performance.now() - this.#startMs);
    const host = createHash('sha256').update(this.text()).digest('hex');
    rmSync(this.#reservePath, { force: true });
    this.add({ type: 'ended', wallMs, events, host });
  }

  /** What the file says, and would say with space left. Others write to it, too: who undoes what a dead engine did. */
  text(): string {
    return (existsSync(this.#path) ? readFileSync(this.#path, 'utf8') : '') + this.#pending;
  }

  /** Whole lines or nothing; gives false when there is no space. */
  #write(): boolean {
    const file = openSync(this.#path, 'a', OWNER_ONLY_MODE.file);
    const { size } = fstatSync(file);
    try {
      writeFileSync(file, this.#pending);
      this.#pending = '';
      return true;
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      ftruncateSync(file, size);
      return false;
    } finally {
      closeSync(file);
    }
  }
}
