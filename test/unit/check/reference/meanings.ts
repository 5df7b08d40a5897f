/** The documented meaning of each check and measure for one fully known history, and random instances of them. */
import { parseExpression } from '../../../../src/scenario/expression/parse.ts';
import { always, back, during, edge, eventually, makeMeasure, never, S, that } from '../make-run.ts';
import { END, range, TICK_S } from './world.ts';

const CONDITIONS = [
  ['x == 1', ({ x }) => x === 1],
  ['x >= 1', ({ x }) => x >= 1],
  ['x != 1', ({ x }) => x !== 1],
  ['x == 1 and y == 1', ({ x, y }) => x === 1 && y === 1],
  ['x == 1 or y == 1', ({ x, y }) => x === 1 || y === 1],
  ['x == y', ({ x, y }) => x === y],
  ['x + y <= 2', ({ x, y }) => x + y <= 2],
];
const NUMBERS = [
  ['x', ({ x }) => x],
  ['x - y', ({ x, y }) => x - y],
];

export const pickCondition = (world, { pick }) =>
  world.condition ?? pick(CONDITIONS.slice(0, world.signals.length === 1 ? 3 : undefined));
const pickNumber = (world, { pick }) => world.number ?? pick(NUMBERS.slice(0, world.signals.length));

/** `causeTick` is set if the window ends where the fault starts. */
function pickWindow({ cut: [start, end] }, { roll, pick }) {
  const extra = 1 + roll(6);
  return pick([
    { planned: during('cut'), from: start, to: end },
    { planned: during('cut', extra * TICK_S), from: start, to: end + extra },
    { planned: during('run'), from: 0, to: END },
    { planned: { text: 'recovery', from: edge('cut', 'end'), to: edge('run', 'end') }, from: end, to: END },
    { planned: { text: 'baseline', from: edge('run', 'start'), to: edge('baseline', 'end') }, from: 0, to: start, causeTick: start },
  ]); // prettier-ignore
}

export function pickMoment({ cut: [start, end] }, { roll, pick }) {
  const offset = pick([0, 0, 1 + roll(3)]);
  const [side, tick] = pick([['start', start], ['end', end]]); // prettier-ignore
  return { planned: edge('cut', side, offset * TICK_S), side, offset, tick: tick + offset };
}

/** Returns the [from, to) ticks of the episodes in which a condition holds. */
function listEpisodes(history, holds, from: number, to: number) {
  const episodes = [];
  for (let tick = from; tick < to; tick += 1) {
    if (!holds(history[tick])) continue;
    if (episodes.at(-1)?.[1] === tick) episodes.at(-1)[1] += 1;
    else episodes.push([tick, tick + 1]);
  }
  return episodes;
}

const not = (holds) => (state) => !holds(state);
const total = (episodes) => episodes.reduce((sum, [from, to]) => sum + to - from, 0);
const longest = (episodes) => Math.max(0, ...episodes.map(([from, to]) => to - from));
/** Samples do not show the exact lengths, so this only counts. measure-check.test.ts has the cases for the lengths. */
const isRecurring = (episodes) => episodes.length > 3;
const toVerdict = (isMet: boolean) => (isMet ? 'pass' : 'fail');

/** A condition that was false until the fault ended has shown no failover. */
function lacksFailover(history, holds, world, { side, tick }, minStable: number) {
  const end = world.cut[1];
  const outages = listEpisodes(history, not(holds), tick, end);
  const needed = outages.length > 1 ? Math.max(1, minStable) : 1;
  return side === 'start' && outages.length > 0 && end - outages.at(-1)[1] < needed;
}

const withBudget = (name: string, measure, unit: number) => (world, dice) => {
  const [[text, holds], window, limit] = [pickCondition(world, dice), pickWindow(world, dice), dice.roll(unit === 1 ? 4 : 12)]; // prettier-ignore
  return {
    ...window,
    check: always(text, { [name]: limit * unit }, window.planned),
    judge: (history) => {
      const episodes = listEpisodes(history, not(holds), window.from, window.to);
      const isWithin = measure(episodes) <= limit;
      const isTooShort = name !== 'episodes' && limit >= window.to - window.from;
      // Nothing shows how long a violation lasts after the run.
      const ends = isTooShort
        ? [window.to, world.cut[1]]
        : name === 'episodes'
          ? [window.to]
          : isRecurring(episodes)
            ? []
            : [END];
      const isUnfinished = ends.some((end) => end > window.from && end <= window.to && !holds(history[end - 1]));
      return isWithin && isUnfinished ? 'inconclusive' : toVerdict(isWithin);
    },
  };
};

/** Each function returns a random check, and `judge` for its result in one history. */
export const CHECKS = {
  always(world, dice) {
    const [[text, holds], window] = [pickCondition(world, dice), pickWindow(world, dice)];
    const judge = (history) => toVerdict(history.slice(window.from, window.to).every(holds));
    return { ...window, check: always(text, {}, window.planned), judge };
  },
  never(world, dice) {
    const [[text, holds], window] = [pickCondition(world, dice), pickWindow(world, dice)];
    const judge = (history) => toVerdict(history.slice(window.from, window.to).every(holds));
    return { ...window, check: never(`not (${text})`, window.planned), judge };
  },
  'always with a total': withBudget('total', total, TICK_S),
  'always with a longest episode': withBudget('longest', longest, TICK_S),
  'always with a number of episodes': withBudget('episodes', (episodes) => episodes.length, 1),
  'always while no fault is active'(world, dice) {
    const [[text, holds], grace] = [pickCondition(world, dice), 1 + dice.roll(2)];
    const margin = Math.max(...world.signals.filter(({ name }) => text.includes(name)).map(({ period }) => period));
    const ticks = [...range(0, world.cut[0] - margin), ...range(world.cut[1] + grace + margin, END)];
    return {
      check: always(text, {}, { ...during('run'), graceNs: grace * TICK_S * S }),
      judge: (history) => toVerdict(ticks.every((tick) => holds(history[tick]))),
    };
  },
  that(world, dice) {
    const [text, holds] = pickCondition(world, dice);
    const { planned, tick } = dice.roll(4) === 0 ? { planned: edge('run', 'end'), tick: END } : pickMoment(world, dice);
    return { check: that(text, planned), judge: (history) => toVerdict(holds(history[tick])) };
  },
  back(world, dice) {
    const [[text, holds], of] = [pickCondition(world, dice), pickMoment(world, dice)];
    const [within, hold] = [1 + dice.roll(of.side === 'start' ? 18 : 6), dice.roll(4)];
    const deadline = of.tick + within;
    const to = world.cut[1] > deadline ? world.cut[1] : END;
    const judge = (history) => {
      const recovered = listEpisodes(history, not(holds), of.tick, to).at(-1)?.[1] ?? of.tick;
      if (recovered > deadline) return 'fail';
      const isProven = to >= deadline && to - recovered >= hold && !lacksFailover(history, holds, world, of, hold);
      return isProven ? 'pass' : 'inconclusive';
    };
    return { check: back(text, of.planned, within * TICK_S, hold * TICK_S), judge, from: of.tick };
  },
  eventually(world, dice) {
    const [[text, holds], of] = [pickCondition(world, dice), pickMoment(world, dice)];
    const [within, hold] = [1 + dice.roll(of.side === 'start' ? 16 : 4), dice.pick([0, 0, 1, 3])];
    const judge = (history) => {
      const wasTrue = holds(history[of.tick - 1]);
      const first = listEpisodes(history, holds, of.tick, END).find(
        ([from, to]) => to - from >= (wasTrue && from === of.tick ? Math.max(within, hold) : hold),
      );
      if (first === undefined || first[0] > of.tick + within) return 'fail';
      return holds(history[world.cut[0] - 1]) && first[0] >= world.cut[1] && lacksFailover(history, holds, world, of, 0)
        ? 'inconclusive'
        : 'pass';
    };
    const causeTick = of.side === 'start' || of.offset === 0 ? of.tick - of.offset : undefined;
    return { check: eventually(text, of.planned, within * TICK_S, hold * TICK_S), judge, causeTick, from: of.tick };
  },
};

export function createReached(world, dice) {
  const [[text, holds], window] = [pickCondition(world, dice), pickWindow(world, dice)];
  return {
    ...window,
    entry: { name: 'it', text, expression: parseExpression(`not (${text})`), during: window.planned },
    judge: (history) => (history.slice(window.from, window.to).every(holds) ? 'not-reached' : 'reached'),
  };
}

const ofEpisodes = (form: string, compute) => (world, dice) => {
  const [[text, holds], window] = [pickCondition(world, dice), pickWindow(world, dice)];
  return {
    ...window,
    measure: makeMeasure(form, `not (${text})`, window.planned),
    compute: (history) => compute(listEpisodes(history, not(holds), window.from, window.to), window.to - window.from),
    isUnfinished: (history) =>
      ['time', 'longest'].includes(form) &&
      window.to === END &&
      !holds(history[END - 1]) &&
      !isRecurring(listEpisodes(history, not(holds), window.from, END)),
  };
};

const ofValues = (form: string, compute) => (world, dice) => {
  const [[text, getValue], window] = [pickNumber(world, dice), pickWindow(world, dice)];
  return {
    ...window,
    measure: makeMeasure(form, text, window.planned),
    compute: (history) => compute(history.slice(window.from, window.to).map(getValue)),
  };
};

const quantile = (fraction: number) => (values) =>
  values.toSorted((a, b) => a - b)[Math.max(0, Math.ceil(values.length * fraction) - 1)];

const OPERATORS = { '<': (a, b) => a < b, '<=': (a, b) => a <= b, '>': (a, b) => a > b, '==': (a, b) => a === b };
const UNITS = { time: 's', longest: 's', percent: '%' };

/** A check on one random measure, or on the difference of two. */
export function createMeasureCheck(world, dice) {
  const create = dice.pick(Object.values(MEASURES));
  const made = dice.roll(3) === 0 ? [create(world, dice), create(world, dice)] : [create(world, dice)];
  const [a, b] = made;
  // One history cannot serve two different assumptions.
  if (b !== undefined && a.causeTick !== b.causeTick) return createMeasureCheck(world, dice);
  const unit = UNITS[a.measure.form] ?? '';
  const limit = unit === 's' ? dice.roll(16) * TICK_S : unit === '%' ? 10 * dice.roll(10) + 0.1 : dice.roll(3);
  const operator = dice.pick(Object.keys(OPERATORS));
  const text = `${b === undefined ? 'a' : 'a - b'} ${operator} ${limit}${unit}`;
  const { at: _, ...check } = that(text, edge('run', 'end'));
  return {
    check: { ...check, measures: { a: a.measure, ...(b && { b: b.measure }) } },
    causeTick: a.causeTick,
    judge: (history) => {
      const holds = (first, second = 0) => OPERATORS[operator](first - second, limit);
      const [first, second] = made.map(({ compute }) => compute(history));
      const [isFirstOpen, isSecondOpen] = made.map(({ isUnfinished }) => isUnfinished?.(history));
      const mayFailLater = (isFirstOpen && !holds(Infinity, second)) || (isSecondOpen && !holds(first, Infinity));
      return !holds(first, second) ? 'fail' : mayFailLater ? 'inconclusive' : 'pass';
    },
  };
}

/** Each function returns a random measure, and `compute` for its value in one history. */
export const MEASURES = {
  time: ofEpisodes('time', (episodes) => total(episodes) * TICK_S),
  longest: ofEpisodes('longest', (episodes) => longest(episodes) * TICK_S),
  percent: ofEpisodes('percent', (episodes, length) => (100 * total(episodes)) / length),
  'count of a condition': ofEpisodes('count', (episodes) => episodes.length),
  'count of a value': ofValues(
    'count',
    (values) => values.filter((value, i) => i > 0 && value !== values[i - 1]).length,
  ),
  min: ofValues('min', quantile(0)),
  p50: ofValues('p50', quantile(0.5)),
  p99: ofValues('p99', quantile(0.99)),
  max: ofValues('max', quantile(1)),
  value(world, dice) {
    const [[text, getValue], { planned, tick }] = [pickNumber(world, dice), pickMoment(world, dice)];
    const measure = makeMeasure('value', text, { text: '', from: planned, to: planned });
    return { measure, compute: (history) => getValue(history[tick]) };
  },
};
