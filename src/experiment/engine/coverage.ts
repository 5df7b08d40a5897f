import { setTimeout as wait } from 'node:timers/promises';
import { minOf } from '../../base/collections/lists.ts';
import type { TimeSpan } from '../../base/collections/time-span.ts';
import { JITTER_RATIO } from '../../model/events/sample-jitter.ts';
import type { SetSignal } from '../../plugins/observe/observations.ts';
import { TIMEOUT_POLLS, type Feed, type Sampler } from '../../plugins/observe/watch.ts';
import { isSameValue, toPartialValue, type ReportedValue } from '../../input/scenario/expression/incomplete-value.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import type { SignalBoard } from './signal-board.ts';

/** A resolution grows in steps of this fraction of the poll interval, because each step is logged. */
const RESOLUTION_STEP_RATIO = 0.1;
/** If a source is not queried for this many poll intervals, polls were skipped. */
const MAX_IDLE_POLLS = 2;
const WAIT_INTERVAL_MS = 50;

/** A feed or a sampler. */
interface Source {
  /** How long its data may take to arrive. */
  readonly delayNs: number;
  readonly paths: Set<string>;
  coveredToNs: number;
  isOverdue: boolean;
}

/**
 * Tracks the time that each data source has covered, and makes its signals unknown for any other time. An overdue
 * source is unknown in the live values at once. The log gets a gap only when it is certain that the data will not come.
 */
export class Coverage {
  readonly #board: SignalBoard;
  readonly #now: () => number;
  readonly #signal: AbortSignal;
  readonly #sources: Source[] = [];
  readonly #sourceByPath = new Map<string, Source>();
  #publisher: { readonly source: Source; readonly set: SetSignal } | undefined;
  #timer: { readonly atNs: number; readonly timeout: NodeJS.Timeout } | undefined;
  #isClosed = false;
  /** Programs are often slow while they start, so the resolution grows only after the lab is ready. */
  isReady = false;
  /** The end of the observation. Set it before the last poll. */
  endNs: number = Infinity;

  constructor(board: SignalBoard, now: () => number, signal: AbortSignal) {
    this.#board = board;
    this.#now = now;
    this.#signal = signal;
  }

  /** Sets a signal. It belongs to the source that is publishing, if any. */
  readonly set: SetSignal = (path, value, atNs, sinceNs) => {
    if (this.#publisher === undefined) return this.#board.set(path, value, atNs, sinceNs);
    const { source, set } = this.#publisher;
    this.#sourceByPath.get(path)?.paths.delete(path);
    this.#sourceByPath.set(path, source);
    source.paths.add(path);
    set(path, value, atNs, sinceNs);
  };

  openFeed(delayNs: number): Feed {
    const source = this.#addSource(delayNs);
    const set: SetSignal = (...args) => this.#board.set(...args);
    return {
      covered: (publish) => this.#extend(source, this.#publish(source, set, publish)),
      waitUntilCovered: async (toNs) => {
        while (source.coveredToNs < toNs && this.#now() < toNs + delayNs) {
          await wait(WAIT_INTERVAL_MS, undefined, { signal: this.#signal });
        }
      },
    };
  }

  openSampler(pollNs: number): Sampler {
    const source = this.#addSource((TIMEOUT_POLLS + 0.5) * pollNs);
    let last: TimeSpan | undefined;
    return {
      sampled: (span, publish) => {
        const previous = last ?? span;
        last = span;
        this.#publishSample(source, { pollNs, previous, span }, publish);
        this.#extend(source, span.toNs + pollNs);
      },
    };
  }

  /** Logs the signals of each source that has not covered the time up to `endNs` as unknown. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer?.timeout);
    for (const source of this.#sources) {
      if (source.coveredToNs < this.endNs) this.#retract(source, source.coveredToNs);
      this.#setOverdue(source, false);
    }
  }

  #publishSample(
    source: Source,
    { pollNs, previous, span }: { readonly pollNs: number; readonly previous: TimeSpan; readonly span: TimeSpan },
    publish: () => void,
  ): void {
    const board = this.#board;
    const nowNs = this.#now();
    const limitResolution = (path: string, uncertaintyNs: number): void => {
      if (!this.isReady || uncertaintyNs <= board.getResolutionNs(path) * (1 + JITTER_RATIO)) return;
      const stepNs = Math.round(pollNs * RESOLUTION_STEP_RATIO);
      board.limitResolution(path, Math.ceil(uncertaintyNs / stepNs) * stepNs, nowNs);
    };
    const isKnown = (path: string): boolean => toPartialValue(board.getLogged(path)) !== null;
    const hasSkippedPolls = span.fromNs - previous.toNs > MAX_IDLE_POLLS * pollNs;
    const retracted = new Map(hasSkippedPolls ? this.#retract(source, previous.fromNs + pollNs) : []);
    // Even if no value has changed, an outage can lie between the previous query and this response.
    const unseenNs = span.toNs - previous.fromNs;
    if (unseenNs > pollNs * (1 + JITTER_RATIO)) {
      for (const path of source.paths) if (isKnown(path)) limitResolution(path, unseenNs);
    }
    const set: SetSignal = (path, value, atNs, sinceNs = atNs) => {
      retracted.delete(path);
      // The change happened between the previous query and this response.
      if (isKnown(path) && !isSameValue(board.getLogged(path), value)) limitResolution(path, sinceNs - previous.fromNs);
      // A prompt response to the last poll describes the end of the run, and not the time after it.
      const isAtEnd = sinceNs >= this.endNs && sinceNs - this.endNs <= pollNs * JITTER_RATIO;
      board.set(path, value, Math.max(atNs, nowNs), isAtEnd ? this.endNs : sinceNs);
    };
    this.#publish(source, set, publish);
    // A reducer may leave out the values that have not changed.
    for (const [path, value] of retracted) set(path, value, span.toNs);
  }

  #addSource(delayNs: number): Source {
    const source = { delayNs, paths: new Set<string>(), coveredToNs: -Infinity, isOverdue: false };
    this.#sources.push(source);
    return source;
  }

  #publish<T>(source: Source, set: SetSignal, publish: () => T): T {
    const outer = this.#publisher;
    this.#publisher = { source, set };
    try {
      return publish();
    } finally {
      this.#publisher = outer;
    }
  }

  /** Logs the known signals of a source as unknown from `sinceNs` on, and returns their values. */
  #retract({ paths }: Source, sinceNs: number): readonly (readonly [string, ReportedValue])[] {
    const values = [...paths].map((path) => [path, this.#board.getLogged(path)] as const);
    const known = values.filter(([, value]) => value !== null);
    for (const [path] of known) this.#board.set(path, null, this.#now(), sinceNs);
    return known;
  }

  #extend(source: Source, toNs: number): void {
    source.coveredToNs = toNs;
    if (this.#isClosed) return;
    const dueNs = toNs + source.delayNs;
    if (dueNs <= this.#now()) return this.#setOverdue(source, true);
    this.#setOverdue(source, false);
    this.#checkAt(dueNs);
  }

  #setOverdue(source: Source, isOverdue: boolean): void {
    if (source.isOverdue === isOverdue) return;
    source.isOverdue = isOverdue;
    this.#board.setHidden(source, isOverdue ? [...source.paths] : [], this.#now());
  }

  /** All sources share one timer, because a timer wake-up is expensive with the warp clock. */
  #checkAt(atNs: number): void {
    if (atNs >= (this.#timer?.atNs ?? Infinity)) return;
    clearTimeout(this.#timer?.timeout);
    const check = (): void => {
      this.#timer = undefined;
      if (this.#signal.aborted) return;
      const active = this.#sources.filter(({ coveredToNs, isOverdue }) => coveredToNs > -Infinity && !isOverdue);
      const getDueNs = ({ coveredToNs, delayNs }: Source): number => coveredToNs + delayNs;
      for (const source of active) this.#setOverdue(source, getDueNs(source) <= this.#now());
      this.#checkAt(minOf(active.filter(({ isOverdue }) => !isOverdue).map(getDueNs)));
    };
    this.#timer = { atNs, timeout: setTimeout(check, Math.ceil((atNs - this.#now()) / NS_PER_MS)).unref() };
  }
}
