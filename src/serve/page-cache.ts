import type { ServedPage } from './served-page.ts';

/** Nobody sees more than one change a second. */
const MIN_REFRESH_INTERVAL_MS = 1000;
/** What takes long to make is made seldom: this is its share of one processor, at most. */
const PAUSE_TO_WORK_RATIO = 4;
/** So long a visitor waits for what is new, and for the first there is. */
const REFRESH_WAIT_MS = 400;
const FIRST_RENDER_WAIT_MS = 800;

/** A page that is made again while somebody looks at it, once for all who do. */
export class ServedPageCache {
  readonly #render: (version: string | null) => Promise<ServedPage | null>;
  #current: ServedPage | undefined;
  #pending: Promise<ServedPage> | undefined;
  #nextRefreshMs = 0;

  constructor(render: (version: string | null) => Promise<ServedPage | null>) {
    this.#render = render;
  }

  /** @returns what there is by now; undefined: the first one takes its time */
  async get(): Promise<ServedPage | undefined> {
    if (this.#current !== undefined && performance.now() < this.#nextRefreshMs)
      return this.#current;
    this.#pending ??= this.#refresh().finally(() => {
      this.#pending = undefined;
    });
    const waitMs = this.#current === undefined ? FIRST_RENDER_WAIT_MS : REFRESH_WAIT_MS;
    return Promise.race([this.#pending, resolveAfter(waitMs, this.#current)]);
  }

  async #refresh(): Promise<ServedPage> {
    const startMs = performance.now();
    const rendered = await this.#render(this.#current?.version ?? null);
    const endMs = performance.now();
    this.#nextRefreshMs =
      endMs + Math.max(MIN_REFRESH_INTERVAL_MS, PAUSE_TO_WORK_RATIO * (endMs - startMs));
    this.#current = rendered ?? this.#current;
    if (this.#current === undefined) throw new Error('no page was rendered');
    return this.#current;
  }
}

function resolveAfter<T>(ms: number, value: T): Promise<T> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms, value).unref();
  });
}
