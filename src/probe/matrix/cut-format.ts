import { groupBy } from '../../group-by.ts';
import type { TextFormat } from '../../scenario/expression/scope.ts';
import { nearName } from '../../scenario/near-name.ts';
import type { ReachSignal } from '../probe.ts';

type Pair = Pick<ReachSignal, 'from' | 'to'>;

const NONE = 'none';
const ABOUT = `groups of 'senders > receivers' joined by '; ', or '${NONE}'`;

/** The value of the signal `cut`. Senders that miss the same receivers form a group: 'a, b > c; c > a, b'. */
export function cutText(cut: readonly Pair[]): string {
  if (cut.length === 0) return NONE;
  const rows = groupBy(cut, ({ from }) => from);
  const alike = groupBy(rows, ([, pairs]) => pairs.map(({ to }) => to).join(', '));
  return [...alike]
    .map(([missed, senders]) => `${senders.map(([from]) => from).join(', ')} > ${missed}`)
    .join('; ');
}

/** Each set of pairs has exactly one spelling, which follows the order of `pairs`. */
export function cutFormat(pairs: readonly Pair[]): TextFormat {
  const nodes = [...new Set(pairs.flatMap(({ from, to }) => [from, to]))];
  const meant = (name: string): string =>
    nodes.includes(name) ? name : (nearName(name, nodes) ?? name);
  return {
    about: ABOUT,
    problemOf(text) {
      if (text === NONE) return undefined;
      const written = pairsIn(text);
      const keys = new Set(written?.map(({ from, to }) => `${meant(from)} ${meant(to)}`));
      const cut = pairs.filter(({ from, to }) => keys.has(`${from} ${to}`));
      if (cutText(cut) === text) return undefined;
      return {
        message: `'${text}' is not a possible value of 'cut': ${whyImpossible(written, pairs, nodes)}`,
        expected: `${ABOUT}, such as '${cutText(pairs.slice(0, 1))}'`,
        near: cut.length > 0 ? cutText(cut) : nearName(text, [NONE]),
      };
    },
  };
}

/** undefined: the text does not consist of groups. */
function pairsIn(text: string): readonly Pair[] | undefined {
  const groups = partsOf(text, ';').map((group) => partsOf(group, '>'));
  if (groups.length === 0 || groups.some((sides) => sides.length !== 2)) return undefined;
  return groups.flatMap(([senders = '', receivers = '']) =>
    partsOf(senders, ',').flatMap((from) => partsOf(receivers, ',').map((to) => ({ from, to }))),
  );
}

function partsOf(text: string, separator: string): readonly string[] {
  return text
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== '');
}

function whyImpossible(
  written: readonly Pair[] | undefined,
  pairs: readonly Pair[],
  nodes: readonly string[],
): string {
  if (written === undefined) return "each group needs one '>' between senders and receivers";
  const unknown = written
    .flatMap(({ from, to }) => [from, to])
    .find((name) => !nodes.includes(name));
  if (unknown !== undefined) return `there is no node '${unknown}' in this matrix`;
  const absent = written.find(
    ({ from, to }) => !pairs.some((pair) => pair.from === from && pair.to === to),
  );
  return absent === undefined
    ? 'the signal uses a different order, grouping or spacing for these pairs'
    : `this matrix does not send from ${absent.from} to ${absent.to}`;
}
