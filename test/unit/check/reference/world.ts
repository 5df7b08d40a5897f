/**
 * Random runs on a grid of ticks, and every true history that fits their samples. This file and `meanings.ts` follow
 * docs/concepts/model.md, and use none of the evaluator's code.
 */
import { createRandomStream, uniform } from '../../../../src/fault/random.ts';
import { makeRun, S } from '../make-run.ts';

export const TICK_S = 0.25;
/** The tick at which the run ends. */
export const END = 32;
const MAX_HISTORIES = 400;

const firstSeed = Number(process.env['CHAOS_TEST_SEED'] ?? 1);
export const seeds = range(firstSeed, firstSeed + Number(process.env['CHAOS_TEST_SEEDS'] ?? 40));

export function createDice(seed: number, name: string) {
  const stream = createRandomStream(seed, name);
  const roll = (count: number) => Math.floor(uniform(stream) * count);
  return { roll, pick: (items) => items[roll(items.length)] };
}

/** Returns a run with the step `cut` and one or two polled signals. A sample is [tick, value], and null is a missed one. */
export function createWorld({ roll, pick }) {
  for (;;) {
    const cut = [5 + roll(5), 15 + roll(8)];
    const extraPolls = roll(3) === 0 ? [...cut, END] : [END];
    const signals = (roll(2) === 0 ? ['x'] : ['x', 'y']).map((name) => {
      const period = pick([1, 2, 2, 3, 4]);
      const ticks = new Set(extraPolls);
      for (let tick = -period - roll(period); tick < END; tick += period) ticks.add(tick);
      const calm = pick([4, 8, 30]);
      let value = roll(4) === 0 ? 0 : 1;
      const samples = [...ticks].sort((a, b) => a - b).map((tick) => {
        if (roll(value === 1 ? calm : 3) === 0) value = value === 1 ? pick([0, 0, 2]) : 1;
        return [tick, value];
      }); // prettier-ignore
      return { name, period, samples };
    });
    const complete = { cut, extraPolls, signals };
    const world = roll(3) === 0 ? hideSamples(complete, { roll }, 2, roll(2) === 0) : complete;
    if (signals.reduce((count, _, i) => count * listTracks(world.signals[i], Infinity).length, 1) <= MAX_HISTORIES) {
      return world;
    }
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

/** Returns the logs that the engine would write. */
export function toRun({ cut, extraPolls, signals }, spec = {}) {
  const toNs = (tick: number) => tick * TICK_S * S;
  const more = signals.flatMap(({ name, period, samples }) => [
    { t: -9 * S, type: 'signal-declared', signal: name, about: '', valueType: 'count', unit: '', resolutionNs: toNs(period) },
    ...samples.map(([tick, value]) => ({ t: toNs(tick), type: 'signal', signal: name, ...(value?.silent ? { value: null, incomplete: value } : { value }) })),
    ...extraPolls.map((tick) => ({ t: toNs(tick), type: 'polled', source: name, since: toNs(tick) })),
  ]); // prettier-ignore
  const observers = signals.map(({ name }) => ({ id: name, kind: 'values', params: {} }));
  return makeRun({
    steps: { cut: cut.map((tick) => tick * TICK_S) },
    endS: END * TICK_S,
    more: [...more, ...(spec.more ?? [])],
    plan: { observers, probes: [], ...spec.plan },
  });
}

/**
 * Lists the histories of one signal, as its value at each tick from 0 to END. A missed sample can have had any value,
 * and the signal changes at most once between two samples.
 */
function listTracks({ samples }, causeTick: number) {
  let tracks = [{ values: [], last: samples[0][1] }];
  for (const [i, [tick, sampled]] of samples.entries()) {
    const previous = samples[i - 1]?.[0] ?? tick - 1;
    // Cause before effect: a change that was first seen after `causeTick` did not happen before it.
    const firstTick = tick >= causeTick ? Math.max(previous + 1, causeTick) : previous + 1;
    tracks = tracks.flatMap(({ values, last }) =>
      (sampled === null ? [0, 1, 2] : sampled.silent ? [sampled.min, sampled.max] : [sampled]).flatMap((value) =>
        range(value === last ? tick : firstTick, tick + 1).map((changeTick) => ({
          values: [
            ...values,
            ...range(Math.max(0, previous + 1), tick + 1).map((t) => (t < changeTick ? last : value)),
          ],
          last: value,
        })),
      ),
    );
    if (tracks.length > MAX_HISTORIES && causeTick === Infinity) return tracks;
  }
  return tracks.map(({ values }) => values);
}

/** Lists every true history, as the signals' values at each tick. */
export function listHistories({ signals }, causeTick = Infinity) {
  const [xs, ys = [[]]] = signals.map((signal) => listTracks(signal, causeTick));
  return xs.flatMap((x) => ys.map((y) => x.map((value, tick) => ({ x: value, y: y[tick] }))));
}

export function range(from: number, to: number) {
  return Array.from({ length: Math.max(0, to - from) }, (_, i) => from + i);
}
