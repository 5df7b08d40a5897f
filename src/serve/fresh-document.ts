import type { Document } from './document.ts';

/** Nobody sees more than one change a second. */
const LEAST_PAUSE_MS = 1000;
/** What takes long to make is made seldom: this is its share of one processor, at most. */
const PAUSE_PER_WORK = 4;
/** So long a visitor waits for what is new, and for the first there is. */
const PATIENCE_MS = 400;
const FIRST_PATIENCE_MS = 800;

/** A page that is made again while somebody looks at it, once for all who do. */
export class FreshDocument {
  readonly #make: (version: string | null) => Promise<Document | null>;
  #shown: Document | undefined;
  #making: Promise<Document> | undefined;
  #nextMs = 0;

  constructor(make: (version: string | null) => Promise<Document | null>) {
    this.#make = make;
  }

  /** @returns what there is by now; undefined: the first one takes its time */
  async get(): Promise<Document | undefined> {
    if (this.#shown !== undefined && performance.now() < this.#nextMs) return this.#shown;
    this.#making ??= this.#renew().finally(() => {
      this.#making = undefined;
    });
    const patienceMs = this.#shown === undefined ? FIRST_PATIENCE_MS : PATIENCE_MS;
    return Promise.race([this.#making, after(patienceMs, this.#shown)]);
  }

  async #renew(): Promise<Document> {
    const startMs = performance.now();
    const made = await this.#make(this.#shown?.version ?? null);
    const endMs = performance.now();
    this.#nextMs = endMs + Math.max(LEAST_PAUSE_MS, PAUSE_PER_WORK * (endMs - startMs));
    this.#shown = made ?? this.#shown;
    if (this.#shown === undefined) throw new Error('no page was rendered');
    return this.#shown;
  }
}

function after<T>(ms: number, value: T): Promise<T> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms, value).unref();
  });
}
