import assert from 'node:assert/strict';
import { checkContext } from '../../../src/check/evaluate-run.ts';
import { valueAt } from '../../../src/check/signal-history.ts';

describe('probe signals at the end of a run', () => {
  const probes = [{ id: 'ping', kind: 'icmp', params: { timeout: 1e9 }, ok: { windowNs: 5e8 } }];
  const run: any = { plan: { observers: [], steps: [], probes } };
  const start = [
    { t: 0, type: 'ready' },
    { t: 0, type: 'signal', signal: 'ping.answered', value: true },
  ];
  const valuesOf = (...end: any[]) => {
    const history = checkContext(run, [...start, ...end]).histories.get('ping.answered');
    return [2.9e9, 3e9, 5e9].map((atNs) => valueAt(history, atNs));
  };
  const interrupted = { t: 5e9, type: 'run-ended', reason: 'interrupted' };

  it('are unknown for the timeout and one report period before an interruption', () => {
    assert.deepEqual(valuesOf(interrupted), [true, null, null]);
  });

  for (const reason of ['lab-failed', 'stalled', 'bug']) {
    it(`are unknown in the same period before a run ends as ${reason}`, () => {
      assert.deepEqual(valuesOf({ ...interrupted, reason }), [true, null, null]);
    });
  }

  it('are unknown in the same period before the last event of a killed run', () => {
    const last = { t: 5e9, type: 'phase', phase: 'recovery' };
    assert.deepEqual(valuesOf(last), [true, null, null]);
  });

  it('stay known if the observation had ended before the interruption', () => {
    const settled = { t: 5e9, type: 'phase', phase: 'settled' };
    assert.deepEqual(valuesOf(settled, interrupted), [true, true, true]);
  });
});
