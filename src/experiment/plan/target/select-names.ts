import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import { maxOf, sumBy, unique } from '../../../base/collections/lists.ts';
import type { PickedTarget } from '../../../plugins/fault/planned-fault.ts';
import { uniform } from '../../../plugins/fault/random.ts';
import { getLiveSelectors } from '../../../plugins/fault/target-selector.ts';
import type {
  LiveSelector,
  PickSelector,
  SelectedKey,
  TargetSelector,
} from '../../../plugins/fault/target-selector.ts';
import type { NodeGroups } from '../node-groups.ts';

/** The names that a selector matches. The names in `unknown` may match too. */
export interface SelectorMatches {
  readonly names: readonly string[];
  readonly unknown?: readonly string[];
}

/** The state from which selectors choose: that of a run, or an example that the planner makes up. */
export interface SelectionInputs {
  /**
   * Returns the matches, or the reason why there are none.
   * @param isFree tells whether no other selector has chosen a name. It is absent for the candidates of a `pick`.
   */
  read(selector: LiveSelector, isFree?: (name: string) => boolean): SelectorMatches | string;
  /** Returns `count` of the candidates that are free. */
  draw(candidates: readonly string[], isFree: (name: string) => boolean, count: number): readonly string[];
}

export interface TargetSelection {
  /** The value of each key, as a scenario would write it without selectors. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The names that the selectors of each key chose. */
  readonly chosen: Readonly<Record<string, readonly string[]>>;
  readonly picked: readonly PickedTarget[];
}

/** Selectors with less freedom choose first. Among picks, that is the one with the fewest candidates. */
const SELECTION_ORDER: readonly TargetSelector['type'][] = ['signal', 'hit-by', 'condition', 'pick'];

/** Evaluates the selectors of some keys. Returns the reason if a key has no valid value. */
export function selectNames(
  keys: readonly SelectedKey[],
  groups: NodeGroups,
  inputs: SelectionInputs,
): TargetSelection | string {
  const values: Record<string, unknown> = {};
  const chosen: Record<string, readonly string[]> = {};
  const picked: PickedTarget[] = [];
  for (const selectedKey of keys) {
    const { key, shape, lists } = selectedKey;
    const results = new Map<TargetSelector, readonly string[]>();
    const listByNode = new Map<string, readonly TargetSelector[]>();
    const isFree = (name: string): boolean =>
      listByNode.size === 0 || groups.expand(name).every((node) => !listByNode.has(node));
    for (const { selector, list } of sortSelectors(lists)) {
      let names: readonly string[] | string;
      if (selector.type === 'pick') {
        // A pick adds nothing if it chooses a fixed name of its list, and must not empty a side that names one node.
        const fixed = lists.flatMap((each) => {
          const texts = each.flatMap(({ type, text }) => (type === 'fixed' ? text : []));
          if (each === list) return texts.flatMap((text) => groups.expand(text));
          return each.length === 1 ? texts : [];
        });
        const result = pickNames(selector, inputs, (name) => isFree(name) && !fixed.includes(name));
        if (typeof result === 'string') return result;
        picked.push({ key, ...result });
        ({ names } = result);
      } else names = readNames(selector, inputs, isFree);
      if (typeof names === 'string') return names;
      const ownNames = names.filter((name) => (listByNode.get(name) ?? list) === list);
      if (ownNames.length === 0) return `'${key}' selects ${names.join(', ')} twice`;
      results.set(selector, ownNames);
      for (const node of ownNames.flatMap((name) => groups.expand(name))) listByNode.set(node, list);
    }
    const getNames = (selector: TargetSelector): readonly string[] => {
      const names = results.get(selector) ?? [selector.text];
      if (shape !== 'sides') return names;
      const nodes = names.flatMap((name) => groups.expand(name));
      return selector.type === 'fixed' ? nodes.filter(isFree) : nodes;
    };
    const items = lists.map((list) => unique(list.flatMap(getNames))).filter((names) => names.length > 0);
    const tooMany = shape === 'name' || shape === 'name-list' ? items.find((names) => names.length > 1) : undefined;
    if (tooMany !== undefined) return `'${key}' takes one name, but ${tooMany.join(', ')} are selected`;
    chosen[key] = unique(lists.flat().flatMap((selector) => results.get(selector) ?? []));
    if (shape === 'sides' && items.length < 2) {
      return `no node is left for a second side after ${chosen[key].join(', ')}`;
    }
    values[key] = shape === 'sides' ? items : shape === 'name' ? items[0]?.[0] : items.flat();
  }
  return { values, chosen, picked };
}

function sortSelectors(
  lists: SelectedKey['lists'],
): readonly { readonly selector: LiveSelector | PickSelector; readonly list: readonly TargetSelector[] }[] {
  return lists
    .flatMap((list) => list.flatMap((selector) => (selector.type === 'fixed' ? [] : [{ selector, list }])))
    .sort(
      ({ selector: a }, { selector: b }) =>
        SELECTION_ORDER.indexOf(a.type) - SELECTION_ORDER.indexOf(b.type) ||
        (a.type === 'pick' ? countNames(a) - countNames(b) : 0),
    );
}

function countNames(selector: TargetSelector): number {
  if (selector.type === 'pick') return sumBy(selector.of, countNames);
  return selector.type === 'fixed' ? 1 : selector.names.length;
}

function readNames(
  selector: LiveSelector,
  inputs: SelectionInputs,
  isFree: (name: string) => boolean,
): readonly string[] | string {
  const matches = inputs.read(selector, isFree);
  if (typeof matches === 'string') return matches;
  const unknown = matches.unknown?.filter(isFree) ?? [];
  if (unknown.length > 0) return explainUnknown(selector.text, unknown);
  return matches.names.length > 0 ? matches.names : `there were no ${selector.text}`;
}

/** A fixed number can be picked from the known matches. The size of a majority or minority depends on all of them. */
function pickNames(
  { text, count, of }: PickSelector,
  inputs: SelectionInputs,
  isFree: (name: string) => boolean,
): Omit<PickedTarget, 'key'> | string {
  const results = of.map((source) => (source.type === 'fixed' ? { names: [source.text] } : inputs.read(source)));
  const reason = results.find((result) => typeof result === 'string');
  if (reason !== undefined) return reason;
  const matches: readonly SelectorMatches[] = results.filter((result) => typeof result !== 'string');
  const listed = matches.flatMap(({ names }) => names);
  // A name that a scenario lists twice is picked twice as often.
  const candidates = typeof count === 'number' && of.every(({ type }) => type === 'fixed') ? listed : unique(listed);
  const unknown = unique(matches.flatMap((each) => each.unknown ?? [])).filter((name) => !candidates.includes(name));
  const majority = Math.floor(candidates.length / 2) + 1;
  const wanted = count === 'majority' ? majority : count === 'minority' ? candidates.length - majority : count;
  const free = candidates.filter(isFree);
  if (unknown.length > 0 && (typeof count === 'string' || free.length < wanted)) return explainUnknown(text, unknown);
  if (wanted < 1) return `cannot pick ${text}: a minority needs at least 3 candidates, not ${candidates.length}`;
  if (free.length < wanted) {
    const remaining = free.length === 0 ? 'nothing' : `only ${free.join(', ')}`;
    return `cannot pick ${text}: ${remaining} ${free.length < candidates.length ? 'remained' : 'matched'}`;
  }
  return { names: inputs.draw(candidates, isFree, wanted), of: free.length };
}

function explainUnknown(text: string, unknown: readonly string[]): string {
  return `cannot select ${text}: the condition was unknown for ${unknown.join(', ')}`;
}

/** Returns a `draw` that uses the seed. The names keep their order. */
export function drawAtRandom(random: RandomGenerator): SelectionInputs['draw'] {
  return (candidates, isFree, count) => {
    const remaining = [...candidates.entries()].filter(([, name]) => isFree(name));
    const drawn = Array.from({ length: count }, () =>
      remaining.splice(Math.floor(uniform(random) * remaining.length), 1),
    ).flat();
    return drawn.sort(([a], [b]) => a - b).map(([, name]) => name);
  };
}

/**
 * Returns made-up states in which, taken together, the keys select each of their candidates. There are as many states as
 * candidates, not one for each subset.
 * @param isWide whether `hit-by` and the last condition of each key match as many names as they can, instead of one
 */
export function listExampleInputs(keys: readonly SelectedKey[], isWide: boolean): readonly SelectionInputs[] {
  const count = maxOf(keys.flatMap(({ lists }) => lists.flat().map(countNames)));
  const lastConditions = keys.map((key) => getLiveSelectors(key).findLast(({ type }) => type === 'condition'));
  return Array.from({ length: count }, (_, index): SelectionInputs => {
    const draw: SelectionInputs['draw'] = (names, isFree, n) =>
      [...names.slice(index % names.length), ...names.slice(0, index % names.length)].filter(isFree).slice(0, n);
    return {
      draw,
      read(selector, isFree) {
        const { names } = selector;
        if (isFree === undefined || (isWide && lastConditions.includes(selector))) return { names };
        if (selector.type !== 'hit-by') return { names: draw(names, isFree, 1) };
        const { fixed, maxCount } = selector;
        const isOther = (name: string): boolean => !fixed.includes(name) && isFree(name);
        const otherCount = isWide ? maxCount - fixed.length : Number(fixed.length < maxCount);
        return { names: [...fixed, ...draw(names, isOther, otherCount)] };
      },
    };
  });
}
