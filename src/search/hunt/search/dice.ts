import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import { sumBy } from '../../../base/collections/lists.ts';
import { createRandomStream, uniform } from '../../../plugins/fault/random.ts';

/** Seeded random choices. */
export class Dice {
  readonly #random: RandomGenerator;

  constructor(seed: number, name: string) {
    this.#random = createRandomStream(seed, 'hunt', name);
  }

  chance(probability: number): boolean {
    return uniform(this.#random) < probability;
  }

  /** Returns a whole number from `min` to `max`. */
  between(min: number, max: number): number {
    return Math.ceil(min) + Math.floor(uniform(this.#random) * Math.max(0, Math.floor(max) - Math.ceil(min) + 1));
  }

  /** Returns a whole number with three significant digits. Each order of magnitude is equally likely. */
  logBetween(min: number, max: number): number {
    const value = min * (Math.max(min, max) / min) ** uniform(this.#random);
    return Math.max(1, Math.round(Number(value.toPrecision(3))));
  }

  /** The list must not be empty. */
  pick<Item>(items: readonly Item[]): Item {
    return items[this.between(0, items.length - 1)]!;
  }

  pickWeighted<Item>(items: readonly Item[], getWeight: (item: Item) => number): Item {
    let rest = uniform(this.#random) * sumBy(items, getWeight);
    return items.find((item) => (rest -= getWeight(item)) < 0) ?? items.at(-1)!;
  }
}

/** Draws items without replacement, and starts again when all were drawn. No item waits as long as it could by chance. */
export class Deck<Item> {
  readonly #items: readonly Item[];
  #remaining: Item[] = [];

  /** An item with the weight n is in the deck n times. */
  constructor(items: readonly Item[], getWeight: (item: Item) => number) {
    this.#items = items.flatMap((item) => Array.from({ length: getWeight(item) }, () => item));
  }

  draw(dice: Dice): Item {
    if (this.#remaining.length === 0) this.#remaining = [...this.#items];
    return this.#remaining.splice(dice.between(0, this.#remaining.length - 1), 1)[0]!;
  }
}
