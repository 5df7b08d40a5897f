import assert from 'node:assert/strict';
import type { RunEvent } from '../../../src/model/events/events.ts';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

const SCENARIO = 'test/lab/run/scenarios/acts-and-guards.yml';

describe('actions and guards on a VRRP pair', function () {
  this.timeout(600_000);
  let events: readonly RunEvent[] = [];
  let report: ReturnType<typeof onlyReport>;

  before(async () => {
    const run = await chaosRun(SCENARIO, '--kernel', 'embedded', '--clock', 'warp');
    report = onlyReport(run);
    const lines = (run.logs[0] ?? '').trimEnd().split('\n');
    events = lines.map((line) => JSON.parse(line) as RunEvent);
  });

  function findBoundary(step: string, boundary: 'start' | 'end'): Extract<RunEvent, { type: 'edge' }> {
    const found = events.find((e) => e.type === 'edge' && e.step === step && e.edge === boundary);
    assert.ok(found?.type === 'edge', `no ${boundary} of ${step}`);
    return found;
  }

  it('runs an action for its duration, and starts the next step after it ends', () => {
    const actions = events.filter((e) => e.type === 'act').map(({ step, rc }) => `${step} ${rc}`);
    assert.deepEqual(actions, ['kill-all 1', 'link-down 0', 'wait 0', 'link-up 0']);
    const tookNs = findBoundary('wait', 'end').to - findBoundary('wait', 'start').from;
    assert.ok(tookNs >= 6e9 && tookNs < 6.5e9, `${tookNs}`);
    assert.equal(findBoundary('link-up', 'start').scheduled, findBoundary('wait', 'end').scheduled + 100e6);
  });

  it('shows a command only the processes of its node', () => {
    const action = events.find((e) => e.type === 'act' && e.step === 'kill-all');
    assert.match(action?.type === 'act' ? action.output : '', /No such process/);
  });

  it('ends a step exactly when its guard condition has been true long enough', () => {
    const tripped = events.find((e) => e.type === 'guard' && e.guard === 'healer');
    assert.ok(tripped?.type === 'guard');
    assert.equal(findBoundary('cut', 'end').scheduled, tripped.since + 2e9);
    // There are two masters for two seconds, plus up to one second until the next VRRP advertisement.
    const seconds = getMeasure(report, 'dual-master[cut]');
    assert.ok(seconds >= 2 && seconds < 3.1, `${seconds}`);
  });

  it('stops the timeline on a guard: active steps end and later steps are skipped', () => {
    assert.equal(findBoundary('delay', 'end').scheduled, findBoundary('second-cut', 'end').scheduled);
    assert.ok(events.some((e) => e.type === 'skipped' && e.step === 'after-stop' && e.guard === 'stopper'));
  });

  it('passes when the checks refer to the guards that tripped', () => {
    assert.equal(report.verdict.outcome, 'pass', report.verdict.reason);
  });
});
