/** The examination of one failed check in one schedule. */
interface Examination {
  readonly scheduleNumber: number;
  /** An urgent examination overtakes the others, even one that has begun. */
  readonly isUrgent: () => boolean;
  readonly run: () => Promise<void>;
}

interface Entry extends Examination {
  resume: () => void;
}

/** The examinations get at most this share of a hunt's cost. The search gets the rest. */
const MAX_SHARE = 1 / 3;

/**
 * Shares the time of a hunt between the search and the examinations. An examination pauses before each of its runs, and
 * continues when the search has earned the time for it. Only one is active at a time, and only during a call of `add`,
 * `advance` or `finish`. The order of the runs therefore does not depend on their speed.
 */
export class ExaminationQueue {
  readonly #entries: Entry[] = [];
  readonly #isSearchUseless: () => boolean;
  #active: { readonly entry: Entry; readonly stopped: PromiseWithResolvers<void> } | undefined;
  #creditMs = 0;

  /** @param isSearchUseless returns true while the examinations need not leave time for the search */
  constructor(isSearchUseless: () => boolean) {
    this.#isSearchUseless = isSearchUseless;
  }

  /** The number of schedules with an unfinished examination. */
  get scheduleCount(): number {
    return new Set(this.#entries.map(({ scheduleNumber }) => scheduleNumber)).size;
  }

  /** Begins an examination. It continues at least until it calls `waitForTurn`. */
  async add(examination: Examination): Promise<void> {
    const onEnd = (): void => {
      this.#entries.splice(this.#entries.indexOf(entry), 1);
      this.#active?.stopped.resolve();
    };
    const entry: Entry = {
      ...examination,
      resume: () => void examination.run().then(onEnd, (error: unknown) => this.#active?.stopped.reject(error)),
    };
    this.#entries.push(entry);
    await this.#activate(entry);
    await this.advance(0);
  }

  /** Continues the examinations for their share of a search run with this cost. */
  async advance(searchCostMs: number): Promise<void> {
    this.#creditMs += (searchCostMs * MAX_SHARE) / (1 - MAX_SHARE);
    while (this.#entries.length > 0 && (this.#creditMs >= 0 || this.#isSearchUseless())) {
      await this.#activate(this.#entries.find(({ isUrgent }) => isUrgent()) ?? this.#entries[0]!);
    }
  }

  /** Completes all examinations, also those that are added later. Call it when the search has ended. */
  finish(): Promise<void> {
    return this.advance(Infinity);
  }

  /** Pauses the active examination until it may make a run with this cost. */
  async waitForTurn(costMs: number): Promise<void> {
    const { entry, stopped } = this.#active!;
    await new Promise<void>((resolve) => {
      entry.resume = resolve;
      stopped.resolve();
    });
    this.#creditMs -= costMs;
  }

  /** Resolves when the examination has paused or ended. */
  async #activate(entry: Entry): Promise<void> {
    this.#active = { entry, stopped: Promise.withResolvers() };
    entry.resume();
    await this.#active.stopped.promise;
    this.#active = undefined;
  }
}
