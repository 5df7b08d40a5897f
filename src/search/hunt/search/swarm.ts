import { maxOf } from '../../../base/collections/lists.ts';
import type { WrittenFault } from '../../../experiment/plan/plan-hunt.ts';
import type { FaultCatalog } from './catalog.ts';
import { Deck, type Dice } from './dice.ts';
import { isSlow, listLengths } from './fault-lengths.ts';
import { toFaults, type FaultOption } from './fault-options.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';

/** Faults that start and end together. There are several if they hit all processes of a node. */
export type FaultSet = readonly WrittenFault[];

/** In these lists, each entry is equally likely. */
const KINDS_PER_RUN = [1, 2, 3, 3, 4, 4] as const;
const FAULTS_PER_BURST = [1, 2, 2, 3, 3, 3, 4, 4, 5] as const;
/** Faults interact most often if they meet in one node. */
const SAME_NODE_CHANCE = 0.7;

/**
 * Chooses a few kinds for each run, and a few targets for each burst. A particular sequence of faults is then far more
 * likely than if each step were drawn from all faults (Groce and others, "Swarm Testing", ISSTA 2012).
 */
export class Swarm {
  readonly #dice: Dice;
  readonly #optionsByKind: FaultCatalog['optionsByKind'];
  readonly #kinds: Deck<string>;

  constructor(dice: Dice, { optionsByKind }: FaultCatalog) {
    this.#dice = dice;
    this.#optionsByKind = optionsByKind;
    this.#kinds = new Deck([...optionsByKind.keys()], getKindWeight);
  }

  drawKinds(): readonly string[] {
    return Array.from({ length: this.#dice.pick(KINDS_PER_RUN) }, () => this.#kinds.draw(this.#dice));
  }

  drawFaults(kinds: readonly string[]): readonly FaultSet[] {
    const dice = this.#dice;
    const first = this.#drawOption(kinds, undefined);
    const others = Array.from({ length: dice.pick(FAULTS_PER_BURST) - 1 }, () => {
      const isNear = first.near.length > 0 && dice.chance(SAME_NODE_CHANCE);
      return this.#drawOption(kinds, isNear ? dice.pick(first.near) : undefined);
    });
    return [first, ...others].map((option) => toFaults(option, option.vary?.(dice)));
  }

  /** @param node the node at which the fault should aim, if it can */
  #drawOption(kinds: readonly string[], node: string | undefined): FaultOption {
    const options = this.#optionsByKind.get(this.#dice.pick(kinds))!;
    const nearby = node === undefined ? [] : options.filter(({ near }) => near.includes(node));
    return this.#dice.pickWeighted(nearby.length > 0 ? nearby : options, ({ weight = 2 }) => weight);
  }
}

/** A hunt can try few of the possible sequences, so it prefers the kinds that are promising and cheap. */
function getKindWeight(kind: string): number {
  const priority = maxOf(listLengths(kind).map(([length, each]) => (isSlow(length) ? 0 : each)));
  return Math.ceil(priority ** 2 / (faultKinds[kind]!.hunt.isCostly === true ? 8 : 4));
}
