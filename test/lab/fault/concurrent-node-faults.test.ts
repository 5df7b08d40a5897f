import assert from 'node:assert/strict';
import { RunEvents, type TimedNodeFaultEvent } from './run-events.ts';

/** Runs slow and fast faults in several nodes, on the warp clock. */
describe('concurrent node faults', function () {
  this.timeout(600_000);
  let run: RunEvents;
  before(() => {
    run = new RunEvents('concurrent-node-faults.yml');
  });

  const latenessUs = ({ from, scheduled }: TimedNodeFaultEvent): number => (from - scheduled) / 1000;
  const durationS = ({ from, to }: TimedNodeFaultEvent): number => Math.round((to - from) / 1e8) / 10;
  const assertOnTime = (faultEvent: TimedNodeFaultEvent): void => {
    assert.ok(latenessUs(faultEvent) >= 0 && latenessUs(faultEvent) < 200, `${String(latenessUs(faultEvent))} us late`);
  };

  it('does not wait for a slow fault in another node', () => {
    for (const edge of ['on', 'off'] as const) {
      const [slow, paused] = [run.nodeFaultEvent('slow', edge), run.nodeFaultEvent('paused', edge)];
      for (const each of [slow, paused]) assertOnTime(each);
      assert.equal(durationS(slow), 2);
      assert.ok(paused.from > slow.from && paused.to < slow.to);
    }
  });

  it('runs faults in the same node in scheduled order', () => {
    const gapUs = (run.nodeFaultEvent('queued').from - run.nodeFaultEvent('slow').to) / 1000;
    assert.ok(gapUs >= 0 && gapUs < 200, String(gapUs));
  });

  it('starts simultaneous faults together, and one fault in all of its nodes together', () => {
    const simultaneous = run.events.flatMap((event) =>
      event.type === 'node-fault' && event.step === 'simultaneous' && event.edge === 'on' ? [event] : [],
    );
    assert.deepEqual(simultaneous.map(durationS), [1, 1]);
    for (const each of simultaneous) assertOnTime(each);
    const multiNode = run.nodeFaultEvent('multi-node');
    assertOnTime(multiNode);
    assert.equal(durationS(multiNode), 1);
    assert.equal(multiNode.readBack, 'left: sleep 1; right: sleep 1');
  });

  it('injects a fault completely or not at all', () => {
    const partial = run.events.find(
      (event) => event.type === 'node-fault' && event.step === 'partial' && event.edge === 'on',
    );
    assert.ok(partial?.type === 'node-fault');
    assert.equal(partial.readBack, '');
    assert.match(partial.problems.join(), /^right: sh -c .*: exit code 1$/);
    assert.match(run.execOutput('show-addresses'), /127\.0\.0\.1/);
    assert.doesNotMatch(run.execOutput('show-addresses'), /10\.0\.0\.77/);
  });

  it('undoes everything', () => {
    run.assertAllUndone();
  });
});
