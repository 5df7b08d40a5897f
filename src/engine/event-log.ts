import { createHash, type Hash } from 'node:crypto';
import { closeSync, fsyncSync, openSync } from 'node:fs';
import { writeAll } from '../linux/fs/full-disk.ts';
import type { RunEvent, RunEventBody } from '../events/events.ts';

/**
 * How long an event may arrive after a later one: reports of the room come in batches. Events wait here for so long
 * (lab time) and leave in order of time, so the file is in order and a killed run loses a moment at most.
 */
const REORDER_WINDOW_NS = 500_000_000;

interface BufferedEvent {
  readonly labNs: number;
  readonly order: number;
  readonly event: RunEventBody;
}

/**
 * events.ndjson. Times come in as lab ns and go out as ns since *ready*; until that moment is known, everything
 * waits in memory. An event's own times (`since`, `from`, ...) are given in lab ns too and are moved alike.
 */
export class EventLog {
  readonly #file: number;
  readonly #hash: Hash = createHash('sha256');
  readonly #onWritten: (event: RunEvent) => void;
  #buffer: BufferedEvent[] = [];
  #order = 0;
  #originNs: number | null = null;
  #failure: Error | null = null;

  constructor(path: string, onWritten: (event: RunEvent) => void) {
    // commands of the lab print into it: for its owner alone, as run.json
    this.#file = openSync(path, 'w', 0o600);
    this.#onWritten = onWritten;
  }

  add(labNs: number, event: RunEventBody): void {
    this.#buffer.push({ labNs, order: this.#order++, event });
  }

  /** Why it cannot be written on (the disk is full): it ends where it is, and nothing more is written. */
  get failure(): Error | null {
    return this.#failure;
  }

  /** From now on t = 0 is this moment of the lab clock. */
  startAt(labNs: number): void {
    this.#originNs = labNs;
  }

  /** Write what can no longer be overtaken. */
  flush(nowNs: number): void {
    if (this.#originNs !== null) this.#write(nowNs - REORDER_WINDOW_NS);
  }

  /** Write everything, make it durable; returns the digest of the whole file, or null when it is not whole. */
  close(nowNs: number): string | null {
    this.#originNs ??= nowNs;
    this.#write(Number.POSITIVE_INFINITY);
    this.#recordFailure(() => {
      fsyncSync(this.#file);
      closeSync(this.#file);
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
    due.sort((a, b) => a.labNs - b.labNs || a.order - b.order);
    const events = due.map((buffered) => this.#rebase(buffered));
    const text = events.map((event) => `${JSON.stringify(event)}\n`).join('');
    if (this.#failure === null) {
      this.#recordFailure(() => {
        writeAll(this.#file, text);
      });
    }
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

/** The members of events that are moments. */
const TIMESTAMP_FIELDS = ['since', 'scheduled', 'from', 'to'] as const;
