import { createHash, type Hash } from 'node:crypto';
import { writeFileSync, closeSync, fsyncSync, openSync } from 'node:fs';
import type { RunEvent, RunEventBody } from '../../model/events/events.ts';

/**
 * How long events are buffered for sorting, in lab time. Reports from the link namespace arrive in batches, so events
 * can arrive out of order. A killed run loses only its most recent events.
 */
const REORDER_WINDOW_NS = 500_000_000;

const TIMESTAMP_FIELDS = ['since', 'scheduled', 'from', 'to'] as const;

interface BufferedEvent {
  readonly labNs: number;
  readonly sequence: number;
  readonly event: RunEventBody;
}

/**
 * Writes events.ndjson. Callers pass absolute lab times, but the file stores nanoseconds since the lab became ready.
 * Events are therefore buffered until that time is known. Timestamp fields such as `since` and `from` are converted in
 * the same way.
 */
export class EventLog {
  readonly #fd: number;
  readonly #hash: Hash = createHash('sha256');
  readonly #onWritten: (event: RunEvent) => void;
  #buffer: BufferedEvent[] = [];
  #nextSequence = 0;
  #originNs: number | null = null;
  #failure: Error | null = null;

  constructor(path: string, onWritten: (event: RunEvent) => void) {
    // Only the owner can read the file, because it contains the output of lab commands.
    this.#fd = openSync(path, 'w', 0o600);
    this.#onWritten = onWritten;
  }

  add(labNs: number, event: RunEventBody): void {
    this.#buffer.push({ labNs, sequence: this.#nextSequence++, event });
  }

  /** The first write error, such as a full disk. Nothing is written after it. */
  get failure(): Error | null {
    return this.#failure;
  }

  /** Whether the lab has become ready. */
  get hasOrigin(): boolean {
    return this.#originNs !== null;
  }

  /** The events that have not been written yet. Until the lab is ready, these are all events. */
  get buffered(): readonly BufferedEvent[] {
    return this.#buffer;
  }

  /** Sets the lab time that becomes t = 0. */
  setOrigin(labNs: number): void {
    this.#originNs = labNs;
  }

  /** Writes the events that are older than the reorder window. */
  flush(nowNs: number): void {
    if (this.#originNs !== null) this.#write(nowNs - REORDER_WINDOW_NS);
  }

  /** Writes all events and syncs the file. Returns its checksum, or null if it is incomplete. */
  close(nowNs: number): string | null {
    this.#originNs ??= nowNs;
    this.#write(Number.POSITIVE_INFINITY);
    this.#recordFailure(() => {
      fsyncSync(this.#fd);
      closeSync(this.#fd);
    });
    return this.#failure === null ? this.#hash.digest('hex') : null;
  }

  #recordFailure(body: () => void): void {
    try {
      body();
    } catch (error) {
      this.#failure ??= error as Error;
    }
  }

  #write(upToNs: number): void {
    const due = this.#buffer.filter((buffered) => buffered.labNs <= upToNs);
    if (due.length === 0) return;
    this.#buffer = this.#buffer.filter((buffered) => buffered.labNs > upToNs);
    due.sort((a, b) => a.labNs - b.labNs || a.sequence - b.sequence);
    const events = due.map((buffered) => this.#rebase(buffered));
    const text = events.map((event) => `${JSON.stringify(event)}\n`).join('');
    if (this.#failure === null) this.#recordFailure(() => writeFileSync(this.#fd, text));
    this.#hash.update(text);
    for (const event of events) this.#onWritten(event);
  }

  #rebase({ labNs, event }: BufferedEvent): RunEvent {
    const origin = this.#originNs ?? 0;
    const t = Math.round(labNs - origin);
    const rebased = { ...event } as Record<string, unknown>;
    for (const key of TIMESTAMP_FIELDS) {
      const value = rebased[key];
      if (typeof value === 'number') rebased[key] = Math.round(value - origin);
    }
    return { t, ...rebased } as unknown as RunEvent;
  }
}
