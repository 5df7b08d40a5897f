/**
 * Random runs on a grid of ticks, and every true history that fits their samples. This file and `meanings.ts` follow
 * docs/reference/evaluation.md and assumptions.md, and use none of the evaluator's rules.
 */
import assert from 'node:assert/strict';
import { createCheckContext } from '../../../../../src/results/check/evaluate-run.ts';
import { createRandomStream, uniform } from '../../../../../src/plugins/fault/random.ts';
import { makeRun, S } from '../make-run.ts';

export const TICK_S = 0.25;
/** The tick at which the run ends. */
export const END = 32;
const MAX_HISTORIES = 400;

const firstSeed = Number(process.env['CHAOS_TEST_SEED'] ?? 1);
export const seeds = range(firstSeed, firstSeed + Number(process.env['CHAOS_TEST_SEEDS'] ?? 40));

/** Rare worlds that have shown a wrong result, by test. */
const REGRESSION_SEEDS = {
  'always with a total': [851],
  'always with at and a total': [638],
  'always while no fault is active': [394, 572, 2073],
  that: [244],
  'hidden always with a total': [898],
  'a limit on outages': [310, 1675, 2824],
  'a check on measures': [120, 1437],
  'hidden that': [344, 661, 733, 844, 1501],
  'equivalent always with a total': [999],
  'hidden eventually': [266, 333, 1004],
};

export function createDice(seed: number, name: string) {
  const stream = createRandomStream(seed, name);
  const roll = (count: number) => Math.floor(uniform(stream) * count);
  return { roll, pick: (items) => items[roll(items.length)] };
}

/** Calls `test` with a random world for each seed. It returns whether the evaluator gave a definite result. */
export function forEachWorld(name: string, test, minDefiniteRatio = 0.2): void {
  const run = (seed: number, world, dice) => {
    const explain = (...details) =>
      `seed ${seed}: ${[world, ...details].map((each) => JSON.stringify(each)).join('\n')}`;
    return test(world, dice, explain);
  };
  const definite = [...seeds, ...(REGRESSION_SEEDS[name] ?? [])].filter((seed) => {
    const dice = createDice(seed, name);
    const world = createWorld(dice);
    const isDefinite = run(seed, world, dice);
    if (world.steps.length === 1) run(seed, withFlapThatEndsOff(world, dice), dice);
    return isDefinite;
  });
  // An evaluator that is always inconclusive would agree with any reference.
  assert.ok(
    seeds.length < 20 || definite.length >= seeds.length * minDefiniteRatio,
    `only ${definite.length} definite results`,
  );
}

/** Returns the step `cut`, which may flap, keep its fault, or be joined by a second step. */
function createSteps({ roll, pick }) {
  const toStep = (id, start, end) => ({ id, start, end, active: [[start, end]] });
  const cut = toStep('cut', 5 + roll(5), 15 + roll(8));
  const { start, end } = cut;
  const otherStart = pick([start + 4, end - 2, end, end + 2]);
  return pick([
    [cut],
    [cut],
    [cut, toStep('other', otherStart, otherStart + 3 + roll(4))],
    [cut, toStep('other', end + 3, end + 7)],
    [{ ...cut, active: [[start, start + 2], [end - 2, end]] }],
    [{ ...cut, keep: true, active: [[start, Infinity]] }],
  ]); // prettier-ignore
}

/** Returns the same samples, but `cut` is a flap whose last `on` period is over before the step ends. */
function withFlapThatEndsOff(world, { roll }) {
  const [{ id, start, end }] = world.steps;
  const off = Math.max(start + 5, end - 1 - roll(6));
  const active = [[start, start + 2], [Math.max(start + 3, off - 2 - roll(4)), off]]; // prettier-ignore
  return { ...world, steps: [{ id, start, end, active }] };
}

/**
 * Returns a run with one or two signals. A sample is [tick, value], and null is a missed one. A signal with a `lag`
 * summarizes that many ticks, like a probe's `ok`. The others are polled.
 */
function createWorld({ roll, pick }) {
  const steps = createSteps({ roll, pick });
  for (;;) {
    const extraPolls = roll(3) === 0 ? [...steps.flatMap(({ start, end }) => [start, end]), END] : [END];
    const signals = (roll(2) === 0 ? ['x'] : ['x', 'y']).map((name) => {
      const lag = roll(8) === 0 ? pick([2, 6, 14]) : 0;
      const period = lag > 0 ? 1 : pick([1, 2, 2, 3, 4]);
      const ticks = new Set(extraPolls);
      for (let tick = -period - roll(period); tick < END; tick += period) ticks.add(tick);
      const calm = pick([4, 8, 30]);
      let value = roll(4) === 0 ? 0 : 1;
      const samples = [...ticks].sort((a, b) => a - b).map((tick) => {
        if (roll(value === 1 ? calm : 3) === 0) value = value === 1 ? pick([0, 0, 2]) : 1;
        return [tick, value];
      }); // prettier-ignore
      return { name, period, lag, samples };
    });
    const complete = { steps, extraPolls, signals };
    const world = roll(3) === 0 ? hideSamples(complete, { roll }, 2, roll(2) === 0) : complete;
    if (world.signals.reduce((count, signal) => count * countTracks(signal), 1) <= MAX_HISTORIES) return world;
  }
}

/**
 * Returns the same run, but one signal has missed up to `maxCount` samples in a row. With `keepsRange`, they become
 * ranges of two values, like a count of which one node is silent.
 */
export function hideSamples(world, { roll }, maxCount: number, keepsRange = false) {
  const index = roll(world.signals.length);
  const { samples } = world.signals[index];
  const first = 1 + roll(samples.length - 1);
  const end = first + 1 + roll(maxCount);
  const toRange = (min: number) => ({ silent: ['a'], min, max: min + 1 });
  const hide = (value) => (keepsRange && typeof value === 'number' ? toRange(value === 1 ? roll(2) : value / 2) : null);
  const hidden = samples.map(([tick, value], i) => [tick, i >= first && i < end ? hide(value) : value]);
  return { ...world, signals: world.signals.with(index, { ...world.signals[index], samples: hidden }) };
}

/** Returns the same run, but all samples after the tick `stop` have this value. */
export function continueWith(world, stop: number, value: number) {
  const replace = (samples) => samples.map(([tick, sampled]) => [tick, tick > stop ? value : sampled]);
  return { ...world, signals: world.signals.map((signal) => ({ ...signal, samples: replace(signal.samples) })) };
}

const toNs = (tick: number) => tick * TICK_S * S;

function toStepEvents({ id, start, end, active }) {
  const edges = [['start', start], ...active.flatMap(([on, off]) => [['on', on], ['off', off]]), ['end', end]]; // prettier-ignore
  return edges.map(([edge, tick]) => {
    const t = toNs(tick);
    return { t, type: 'edge', step: id, edge, scheduled: t, from: t, to: t };
  });
}

/** Returns the logs that the engine would write. With `stop`, the run is interrupted at that tick. */
export function toRun({ steps, extraPolls, signals, stop = END }, spec = {}) {
  const records = signals.flatMap(({ name, period, lag, samples }) => [
    { t: -9 * S, type: 'signal-declared', signal: name, about: '', valueType: 'count', unit: '', resolutionNs: toNs(period), ...(lag > 0 && { timing: 'ok' }) },
    ...samples.map(([tick, value]) => ({ t: toNs(tick), type: 'signal', signal: name, ...(value?.silent ? { value: null, incomplete: value } : { value }) })),
    ...(lag > 0 ? [] : extraPolls).map((tick) => ({ t: toNs(tick), type: 'polled', source: name, since: toNs(tick) })),
  ]); // prettier-ignore
  const recovery = { t: toNs(Math.max(...steps.map(({ end }) => end))), type: 'phase', phase: 'recovery' };
  const logged = [...steps.flatMap(toStepEvents), recovery, ...records].filter(({ t }) => t <= toNs(stop));
  const { run, events } = makeRun({
    endS: stop * TICK_S,
    reason: stop < END ? 'interrupted' : 'completed',
    more: [...logged, ...(spec.more ?? [])],
    plan: {
      steps: steps.map(({ id, start, end, keep }) => ({
        id,
        startNs: toNs(start),
        endNs: toNs(end),
        keep,
        faults: [],
      })),
      observers: signals.filter(({ lag }) => lag === 0).map(({ name }) => ({ id: name, kind: 'values', params: {} })),
      probes: signals
        .filter(({ lag }) => lag > 0)
        .map(({ name, lag }) => ({ id: name, kind: 'icmp', params: {}, ok: { windowNs: toNs(lag) } })),
      ...spec.plan,
    },
  });
  // `makeRun` was given no steps, so it has started a recovery at t = 0.
  return { run, events: events.filter((event) => event.phase !== 'recovery' || event === recovery) };
}

export function toContext(world) {
  const { run, events } = toRun(world);
  return createCheckContext(run, events);
}

const listValues = (sampled) =>
  sampled === null ? [0, 1, 2] : sampled.silent ? [sampled.min, sampled.max] : [sampled];

/** Returns the length of `listTracks` without building the tracks. */
function countTracks({ samples }) {
  let counts = [[samples[0][1], 1]];
  for (const [i, [tick, sampled]] of samples.slice(1).entries()) {
    counts = listValues(sampled).map((value) => [
      value,
      counts.reduce((sum, [last, count]) => sum + count * (last === value ? 1 : tick - samples[i][0]), 0),
    ]);
  }
  return counts.reduce((sum, [, count]) => sum + count, 0);
}

/** "Cause before effect": returns the start of the fault that can have ended a signal's healthy value by sample `i`. */
function findCause({ steps = [] }, { samples }, i: number): number | undefined {
  const [[previous, before] = [], [tick]] = [samples[i - 1], samples[i]];
  const healthy = samples.findLast(([each]) => each <= 0)[1];
  const starts = steps.flatMap(({ active }) => active).flatMap(([on, off]) => (off > previous ? on : []));
  const start = Math.min(...starts);
  return typeof healthy === 'number' && before === healthy && start > previous && start <= tick ? start : undefined;
}

/** "The value before a step": the last known sample before it, unless a range excludes it or the next sample continues a trend. */
export function findValueBefore({ period, samples }, start: number) {
  const before = samples.filter(([tick]) => tick < start);
  const isNumber = (value) => typeof value === 'number';
  const recent = before.slice(Math.max(0, before.findLastIndex(([tick]) => tick < start - period))); // prettier-ignore
  const value = recent.findLast(([, each]) => isNumber(each))?.[1];
  if (before.at(-1)[1]?.silent && !listValues(before.at(-1)[1]).includes(value)) return undefined;
  const toKnown = (each) => (isNumber(each) ? each : null);
  const next = samples.find(([tick, each]) => tick >= start && tick <= start + period && toKnown(each) !== toKnown(before.at(-1)[1]))?.[1]; // prettier-ignore
  const lastTen = before.filter((_, i) => (before[i + 1]?.[0] ?? start) >= start - 10 * period);
  const isTrend = isNumber(next) && lastTen.some(([, each]) => isNumber(each) && (value - each) * (next - value) > 0);
  return isTrend ? undefined : value;
}

export function getStateAt(world, history, tick: number) {
  const [x, y] = world.steps.some(({ start }) => start === tick)
    ? world.signals.map((signal) => findValueBefore(signal, tick))
    : [];
  return { x: x ?? history[tick].x, y: y ?? history[tick].y };
}

/**
 * Lists the histories of one signal, as its value at each tick from 0 to END. A missed sample can have had any value,
 * and the signal changes at most once between two samples.
 */
function listTracks(world, signal, causeTick: number) {
  const { samples } = signal;
  let tracks = [{ values: [], last: samples[0][1] }];
  for (const [i, [tick, sampled]] of samples.entries()) {
    const previous = samples[i - 1]?.[0] ?? tick - 1;
    // Cause before effect: a change that was first seen after `causeTick` did not happen before it.
    const firstTick = Math.max(findCause(world, signal, i) ?? previous + 1, tick >= causeTick ? causeTick : -Infinity);
    tracks = tracks.flatMap(({ values, last }) =>
      listValues(sampled).flatMap((value) =>
        range(value === last ? tick : firstTick, tick + 1).map((changeTick) => ({
          values: [
            ...values,
            ...range(Math.max(0, previous + 1), tick + 1).map((t) => (t < changeTick ? last : value)),
          ],
          last: value,
        })),
      ),
    );
  }
  return tracks.map(({ values }) => values);
}

/** Lists every true history, as the signals' values at each tick. */
export function listHistories(world, causeTick = Infinity) {
  const [xs, ys = [[]]] = world.signals.map((signal) => listTracks(world, signal, causeTick));
  return xs.flatMap((x) => ys.map((y) => x.map((value, tick) => ({ x: value, y: y[tick] }))));
}

export function range(from: number, to: number) {
  return Array.from({ length: Math.max(0, to - from) }, (_, i) => from + i);
}
