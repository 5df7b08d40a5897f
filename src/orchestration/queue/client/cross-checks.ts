import { formatCount } from '../../../base/text/format.ts';

/** Selects the runs that a second worker repeats, and counts how many were actually repeated. */
export class CrossChecks {
  readonly #ratio: number;
  readonly #skipReasons = new Set<string>();
  #debt = 0;
  #madeCount = 0;
  #skippedCount = 0;

  constructor(ratio: number) {
    this.#ratio = ratio;
  }

  /** Call this once per run. It spreads the cross-checks evenly over the batch, starting with its first run. */
  takeTurn(): boolean {
    this.#debt += this.#ratio;
    if (this.#debt < 1e-9) return false;
    this.#debt -= 1;
    return true;
  }

  addMade(): void {
    this.#madeCount += 1;
  }

  addSkipped(reason: string): void {
    this.#skippedCount += 1;
    this.#skipReasons.add(reason);
  }

  /** Returns undefined if no cross-checks were requested. */
  summarize(): string | undefined {
    if (this.#ratio === 0) return undefined;
    const made = `${formatCount(this.#madeCount, 'run')} cross-checked`;
    return this.#skippedCount === 0
      ? made
      : `${made}, ${this.#skippedCount} skipped: ${[...this.#skipReasons].join('; ')}`;
  }
}
