import assert from 'node:assert/strict';
import { evaluateLogs } from '../../../../src/results/report/render-reports.ts';
import { always, edge, makeRun, never, S, that } from './make-run.ts';

/** The run ends at 100 s. The ledger then finds 3 lost records, of which the first was acknowledged at `lostS`. */
function evaluate(lostS: number, checks) {
  const final = { t: 103 * S, type: 'signal', signal: 'orders.lost' } as const;
  const { run, events } = makeRun({
    resolutionMs: 100,
    steps: { cut: [10, 30] },
    signals: { 'orders.lost': [] },
    checks,
    more: [
      { ...final, value: 0, since: -S },
      { ...final, value: 3, since: lostS * S },
    ],
    plan: { probes: [{ id: 'orders', kind: 'ledger', params: { from: [] }, ok: { lossBelow: 1, windowNs: 0 } }] },
  });
  return evaluateLogs({ run, events, digest: '', host: undefined }).report.checks.map(({ outcome }) => outcome);
}

describe('the final count of lost records', () => {
  for (const lostS of [50, 99.95, 100, 101.5]) {
    it(`applies at the end of the run if the first record was lost at ${lostS} s`, () => {
      const checks = [
        that('orders.lost == 0', edge('run', 'end')),
        always('orders.lost == 0'),
        never('orders.lost > 0'),
        that('orders.lost == 3', edge('run', 'end')),
        that('orders.lost == 0', edge('cut', 'end')),
      ];
      assert.deepEqual(evaluate(lostS, checks), ['fail', 'fail', 'fail', 'pass', 'pass']);
    });
  }
});
