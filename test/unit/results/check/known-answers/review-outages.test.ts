/** Builds outages whose start and end are known, and grades a review's reading and `back` against them. */
import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../../src/results/check/evaluate-run.ts';
import { WaitReporter } from '../../../../../src/plugins/probe/packets/wait-reporter.ts';
import { readOutage } from '../../../../../src/search/review/sampling/read-outage.ts';
import { back, edge, makeRun, S } from '../make-run.ts';
import { makeProbeRun, planImpairment } from '../probe-run.ts';
import { createDice } from '../reference/world.ts';

const RUN = { steps: { cut: [2, 32] }, endS: 55 };
const WINDOWS = { failure: [2, 32], recovery: [32, 52] };
const PAIR = 'mesh.reaches["a","b"]';

/** Returns the changes of a signal that is sampled at this rate. */
function sample(rate, getValue) {
  const all = Array.from({ length: 57 * rate }, (_, i) => (i + 0.25) / rate - 1).map((atS) => [atS, getValue(atS)]);
  return all.filter(([, value], i) => value !== all[i - 1]?.[1]);
}

/** Each source takes the delay in ms of a packet that is sent at a given second, or null if the packet is lost. */
const SOURCES = {
  service(getDelayMs, rate = 10) {
    const x = sample(rate, (atS) => getDelayMs(atS) !== null);
    const { run, events } = makeRun({ ...RUN, signals: { x }, resolutionMs: 1000 / rate });
    return { signal: 'x', context: createCheckContext(run, events) };
  },
  ping: (getRttMs, rate = 10) => ({
    signal: 'ping.answered',
    context: makeProbeRun({ ...RUN, getRttMs, rate, timeoutS: 1, phaseS: 0.075 }).context,
  }),
  matrix(getDelayMs, rate = 10, steps = RUN.steps, plan = {}) {
    const more = [];
    const waits = new WaitReporter(S / rate);
    const pair = sample(rate, (atS) => {
      const lengthNs = (getDelayMs(atS) ?? Infinity) * 1e6;
      if (lengthNs > S) return false;
      waits.add(atS * S, lengthNs, (wait) =>
        more.push({ t: atS * S, type: 'probe-wait', probe: 'mesh', ...wait, pairs: [PAIR] }),
      );
      return true;
    });
    const probes = [{ id: 'mesh', kind: 'matrix', params: { timeout: S }, ok: { windowNs: 0 } }];
    // A failed round has lost one of four flows.
    const hit = pair.map(([atS, reaches]) => [atS, reaches ? 0 : 0.25]);
    // Another pair of the matrix never works.
    const signals = { [PAIR]: pair, derived: pair, 'mesh.ok': [[-1, false]], hit };
    const { run, events } = makeRun({
      ...RUN,
      steps,
      signals,
      more,
      resolutionMs: 1000 / rate,
      plan: { ...plan, probes },
    });
    return { signal: PAIR, context: createCheckContext(run, events) };
  },
  'derived signal': (...args) => ({ ...SOURCES.matrix(...args), signal: 'derived', definition: PAIR }),
};

function readSeconds({ context, ...indicator }, phase) {
  const [fromMs, toMs] = WINDOWS[phase].map((atS) => 1000 * atS);
  const { value = 0 } =
    readOutage(context, { resolutionMs: 100, ...indicator }, { phase, fromMs, toMs, originMs: 2000 }) ?? {};
  return value === null ? null : Math.round(value) / 1000;
}

function evaluateBack({ signal, definition = signal, context }, phase, withinS) {
  return evaluateCheck(back(definition, edge('cut', phase === 'failure' ? 'start' : 'end'), withinS, 0), context)
    .outcome;
}

const lose =
  (downS, upS, delayMs = 1) =>
  (atS) =>
    atS >= downS && atS < upS ? null : delayMs;

describe('back and a review', () => {
  for (const name of ['ping', 'matrix']) {
    it(`count the time for which the packets of a ${name} waited, but not a slower path`, () => {
      const getDelayMs = (atS) => (atS < 2 || atS >= 7 ? 1 : atS < 6.1 ? null : 1000 * (7 - atS) + 1);
      assert.ok(Math.abs(readSeconds(SOURCES[name](getDelayMs), 'failure') - 5) <= 0.1);
      assert.equal(evaluateBack(SOURCES[name](getDelayMs), 'failure', 4.6), 'fail');
      assert.equal(
        readSeconds(
          SOURCES[name]((atS) => (atS < 2 ? 1 : 800)),
          'failure',
        ),
        0,
      );
    });
  }

  it('take the share of the flows from lost packets, and leave it open if packets only waited', () => {
    const read = (getDelayMs) => {
      const { context, signal } = SOURCES.matrix(getDelayMs);
      const indicator = { signal, resolutionMs: 100, spread: { flowCount: 4, hitSignal: 'hit' } };
      const { value, hitRatio } = readOutage(context, indicator, {
        phase: 'failure',
        fromMs: 2000,
        toMs: 32_000,
        originMs: 2000,
      });
      assert.ok(Math.abs(value - 900) <= 100, String(value));
      return hitRatio;
    };
    const wait = (atS) => (atS < 2 || atS >= 2.9 ? 1 : 1000 * (2.9 - atS) + 1);
    assert.deepEqual([lose(2, 2.9), wait].map(read), [0.25, undefined]);
  });

  it('take the slower path of a matrix for latency only under a delay fault', () => {
    const evaluate = (plan) =>
      evaluateBack(
        SOURCES.matrix((atS) => (atS < 2 ? 1 : 800), 10, RUN.steps, plan),
        'failure',
        0.5,
      );
    assert.deepEqual([planImpairment('cut', { delayNs: 0.8 * S }), {}].map(evaluate), ['pass', 'inconclusive']);
  });

  for (const [name, create] of Object.entries(SOURCES)) {
    it(`agree on an outage of a ${name} anywhere in the window`, () => {
      for (const [phase, [fromS, toS]] of Object.entries(WINDOWS)) {
        // A matrix logs no latencies, so its packets of the last second may have arrived after the repair.
        const isExact = phase === 'recovery' || name === 'service' || name === 'ping';
        for (const downS of [fromS, fromS + 9, toS - 3.5, toS - 2.5, toS - 1.5]) {
          for (const upS of [downS + 0.3, toS - 1.1, ...(isExact ? [toS - 1, toS - 0.5] : []), Infinity]) {
            const run = create(lose(downS, upS));
            assert.deepEqual(
              [readSeconds(run, phase), evaluateBack(run, phase, toS - fromS - 0.2)],
              [Number((upS - downS).toFixed(3)), upS === Infinity ? 'fail' : 'pass'],
              `${phase}: ${downS} s to ${upS} s`,
            );
          }
        }
      }
    });

    it(`do not take a brief outage of a ${name} at the end of the recovery for a permanent one`, () => {
      assert.ok(readSeconds(create(lose(51.8, 52.3)), 'recovery') < 0.5);
    });
    if (name === 'service') continue;

    it(`see no failover of a ${name} in packets that arrive after the repair`, () => {
      const queued = (atS) => 1 + (atS >= 2 && atS < 32 ? 1000 * (32 - atS) : 0);
      const onSlowLink = lose(2, 31.7, 400);
      for (const run of [create(queued), create(queued, 2), create(onSlowLink)]) {
        assert.equal(readSeconds(run, 'failure'), Infinity);
        assert.notEqual(evaluateBack(run, 'failure', 35), 'pass');
      }
      const withLastPacketLost = (atS) => lose(31.9, 32)(atS) && onSlowLink(atS);
      assert.equal(readSeconds(create(withLastPacketLost), 'failure'), Infinity);
    });
  }
});

describe('the outage in a review', () => {
  it('is permanent if it ends during a slow repair', () => {
    assert.equal(readSeconds(SOURCES.matrix(lose(2, 33), 10, { cut: [2, 37] }), 'failure'), Infinity);
  });

  it('is finite if background loss explains the last few packets of a slow flow', () => {
    const run = SOURCES.matrix(lose(51, Infinity), 1);
    assert.equal(readSeconds({ ...run, backgroundRatio: 0.3 }, 'recovery'), 0.75);
    assert.equal(readSeconds(run, 'recovery'), Infinity);
  });

  for (const name of ['ping', 'matrix']) {
    it(`is finite if the repair drops the packets of a ${name} in flight`, () => {
      const run = SOURCES[name]((atS) => lose(2, 5)(atS) && lose(31.9, 32, 100)(atS));
      assert.ok(Math.abs(readSeconds(run, 'failure') - 3.1) < 0.05);
    });

    it(`is permanent for a ${name} with background loss only if the path is down @slow`, () => {
      for (let seed = 1; seed <= 100; seed++) {
        const { roll, pick } = createDice(seed, name);
        const [percent, rate, isDown] = [pick([1, 10, 30]), pick([2, 10]), seed % 4 === 0];
        const getDelayMs = (atS) => (roll(100) < percent || (isDown && atS >= 20) ? null : 1);
        const run = { ...SOURCES[name](getDelayMs, rate), backgroundRatio: percent / 100 };
        for (const phase of Object.keys(WINDOWS))
          assert.equal(readSeconds(run, phase) === Infinity, isDown, `seed ${seed}, ${phase}`);
      }
    });
  }
});
