import assert from 'node:assert/strict';
import { classifyTimelineRows } from '../../../../../src/results/report/html/timeline-rows.ts';

const check = (signal, outcome = 'pass', form = 'always') => ({ signals: [signal], outcome, form });

function listHiddenRows(checks, delays = [1, 50]) {
  const { minorRows } = classifyTimelineRows({
    lanes: ['ping.ok', 'ping.answered', 'web.ok'].map((name) => ({ name, owner: name.split('.')[0] })),
    plots: [{ name: 'delay', unit: 'ms', series: [{ value: delays }] }],
    report: { checks },
    violatingSignals: checks.map(({ signals }) => signals),
  });
  return [...minorRows].map(({ name }) => name);
}

describe('the rows of the timeline', () => {
  it('hide one of the two similar signals of a probe, but never a checked signal', () => {
    assert.deepEqual(listHiddenRows([check('ping.ok')]), ['ping.answered']);
    assert.deepEqual(listHiddenRows([check('ping.answered'), check('ping.ok', 'pass', 'settled')]), ['ping.ok']);
    assert.deepEqual(listHiddenRows([check('ping.answered'), check('ping.ok', 'inconclusive', 'settled')]), []);
  });

  it('hide a flat delay, unless a check reads it', () => {
    assert.ok(listHiddenRows([], [20, null, 20.01]).includes('delay'));
    assert.ok(!listHiddenRows([check('ping.rtt', 'fail')], [20, 20]).includes('delay'));
  });
});
