import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { evaluateMeasure } from '../../../../src/results/check/measures/measures.ts';
import { getRange } from '../../../../src/results/report/bounded-value.ts';
import { computeRunLedgerStats, toReportLedger } from '../../../../src/results/report/sections/ledgers.ts';
import { withClientSignals } from '../../plugins/ledger/client-signals.ts';
import { always, makeMeasure, makeRun, onMeasures, S } from './make-run.ts';

const END_S = 30;
const OUTAGE = 'orders.outage["a"]';

type Server = (sentS: number, does: string) => { readonly tookS: number; readonly told?: string };

const healthy: Server = () => ({ tookS: 0.001 });
const frozen =
  (fromS: number, toS: number): Server =>
  (sentS) => ({ tookS: 0.001 + (sentS >= fromS && sentS < toS ? toS - sentS : 0) });
const readOnly =
  (fromS: number, toS: number): Server =>
  (sentS, does) => ({ tookS: 0.001, told: does !== 'read' && sentS >= fromS && sentS < toS ? 'failed' : 'acked' });

/** Simulates clients that send one request at a time, from before the lab is ready until after the run. */
function simulate(
  servers: Record<string, Server>,
  { rate = 10, phase = 0.5, operations = ['append'], more = [] } = {},
) {
  const requests = Object.entries(servers).flatMap(([client, server]) => {
    const own = [];
    for (let tick = -12, freeS = -Infinity; tick <= (END_S + 1) * rate; tick++) {
      const sentS = (tick + phase) / rate;
      if (sentS < freeS) continue;
      const does = operations[own.length % operations.length];
      const { tookS, told = 'acked' } = server(sentS, does);
      freeS = sentS + tookS;
      const times = { since: Math.round(sentS * S), t: Math.round(freeS * S) };
      const operation = { does, record: own.length + 1, register: 'r0', value: null };
      own.push({ type: 'store-request', ledger: 'orders', client, member: 'db', told, ...times, ...operation });
    }
    return own;
  });
  const spec = withClientSignals(requests, rate);
  const { run, events } = makeRun({ ...spec, more: [...spec.more, ...more], endS: END_S });
  const context = createCheckContext(run, events);
  const [stats] = computeRunLedgerStats(events, context.times, run.plan.probes);
  return {
    measure: (form = 'max', text = OUTAGE) => evaluateMeasure(makeMeasure(form, text), context),
    /** Returns the outcomes of a limit as a condition and as a measure. */
    judge: (limit: string) =>
      [always(`${OUTAGE} ${limit}`), onMeasures(`m ${limit}`, { m: makeMeasure('max', OUTAGE) })].map(
        (check) => evaluateCheck(check, context).outcome,
      ),
    evaluate: (check) => evaluateCheck(check, context),
    report: toReportLedger(stats, context),
  };
}

describe("the outage of a ledger's client", () => {
  for (const [name, createServer] of Object.entries({ frozen, 'read-only': readOnly })) {
    it(`has bounds that contain the time for which the server was ${name}`, () => {
      for (const rate of [0.5, 1, 10]) {
        for (const lengthS of [0.3, 0.9, 1.7, 4]) {
          for (const options of [{ phase: 0.05 }, { phase: 0.7, operations: ['append', 'write', 'read'] }]) {
            const { measure, judge } = simulate({ a: createServer(10, 10 + lengthS) }, { rate, ...options });
            const [low, high] = measure().bounds;
            const title = `${lengthS} s at ${rate}/s, phase ${options.phase}: ${low} to ${high}`;
            assert.ok(low <= 1000 * lengthS && 1000 * lengthS <= high, title);
            assert.ok(!judge(`< ${1000 * lengthS - 10}ms`).includes('pass'), title);
            assert.ok(!judge(`< ${1000 * lengthS + 10}ms`).includes('fail'), title);
          }
        }
      }
    });

    it(`counts less than a second if the server was ${name}`, () => {
      const { judge, measure, report } = simulate({ a: createServer(10, 10.9) }, { rate: 20 });
      assert.deepEqual(['< 500ms', '< 1100ms'].flatMap(judge), ['fail', 'fail', 'pass', 'pass']);
      const { fromMs, toMs } = report.clients[0].outage;
      const lengths = [measure().value, toMs - fromMs, 1000 * measure('longest', 'not orders.answered').value];
      assert.equal(new Set(lengths.map(Math.round)).size, 1, String(lengths));
    });
  }

  it('proves no limit below the interval, except that no request shows an outage', () => {
    const { judge } = simulate({ a: healthy }, { rate: 1 });
    assert.deepEqual(judge('< 500ms'), ['inconclusive', 'inconclusive']);
    assert.deepEqual(['== 0s', '<= 1s'].flatMap(judge), ['pass', 'pass', 'pass', 'pass']);
  });

  it('is not hidden by the answers to another client', () => {
    const { measure } = simulate({ a: frozen(10, 11.5), b: healthy });
    assert.equal(measure('max', 'orders.outage["b"]').value, 0);
    assert.ok(Math.abs(measure('max', 'orders.outage["a"]').value - 1450) < 20);
    assert.ok(Math.abs(measure('time', 'not orders.answered').value - 1.45) < 0.02);
  });

  it('is none on a path that is always slower than the interval', () => {
    const { judge, report } = simulate({ a: () => ({ tookS: 0.35 }) });
    assert.deepEqual(judge('== 0s'), ['pass', 'pass']);
    assert.doesNotMatch(report.sentences.join(), /outage/);
  });

  it('shows a range if answers become slow without a known cause', () => {
    const { measure, report } = simulate({ a: (sentS) => ({ tookS: sentS < 10 ? 0.001 : 1.5 }) });
    assert.equal(measure().value, 0);
    assert.ok(getRange(measure())[1] >= 1500);
    assert.match(report.sentences.at(-1), /outage of a was 0 s \(or up to 1\.\d s\)/);
  });

  it('allows for a slow answer in the time for which it is above 0, and advises a higher rate', () => {
    // At this rate, a wait of 1.2 s can be latency.
    const { measure, evaluate } = simulate({ a: frozen(10, 11.7) }, { rate: 1 });
    const time = measure('time', `${OUTAGE} > 0s`);
    assert.ok(time.value === 0 && getRange(time)[1] >= 1.7, JSON.stringify(time));
    assert.equal(measure('time', `${OUTAGE} > 3s`).hasSlowAnswers, undefined);
    for (const check of [always(`${OUTAGE} == 0s`, { total: 1.1 }), always(`${OUTAGE} < 1100ms`)]) {
      const { outcome, notes } = evaluate(check);
      assert.equal(outcome, 'inconclusive');
      assert.match(notes.join(), /Each wait can be an outage\. Raise the 'rate' of probe orders/);
    }
    assert.equal(evaluate(always(`${OUTAGE} == 0s`)).outcome, 'pass');
    const faster = simulate({ a: frozen(10, 11.7) }, { rate: 10 });
    assert.equal(faster.evaluate(always(`${OUTAGE} == 0s`, { total: 1.1 })).outcome, 'fail');
  });

  it('ends with the run, although the client writes for longer', () => {
    const { measure, judge, report } = simulate({ a: readOnly(20, Infinity) });
    assert.deepEqual(report.clients[0].outage, { fromMs: 20_050, toMs: 30_000, open: true });
    assert.deepEqual([measure().value, measure().status], [9950, 'partial']);
    assert.deepEqual(['< 1m', '< 5s'].flatMap(judge), ['inconclusive', 'inconclusive', 'fail', 'fail']);
  });

  it('starts when the lab is ready', () => {
    assert.equal(simulate({ a: readOnly(-1, 2) }).measure().value, 2050);
  });

  it('follows the reads of a read-only client', () => {
    const { report } = simulate({ a: frozen(10, 15.05) }, { operations: ['read'] });
    assert.ok(report.sentences.includes('The longest read outage of a was 5 s.'), report.sentences.join());
  });

  it('includes the time in which the client was powered off', () => {
    const more = Object.entries({ 'told["a"]': null, answered: false }).map(([name, value]) => {
      return { t: 10 * S, type: 'signal', signal: `orders.${name}`, value };
    });
    const { measure } = simulate({ a: healthy }, { rate: 0.5, phase: 0.75, more });
    assert.equal(measure().value, 1500);
  });
});
