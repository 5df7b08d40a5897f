import assert from 'node:assert/strict';
import { RunEvents } from './run-events.ts';

/** A fault that is injected correctly but has no effect tests nothing, so the run must not pass. */
describe('a fault without effect', function () {
  this.timeout(600_000);

  describe('in a node', () => {
    let run: RunEvents;
    before(() => {
      run = new RunEvents('no-effect-in-node.yml');
    });

    it('makes the run inconclusive', () => {
      assert.equal(run.exitCode, 2, run.output);
      run.assertAllUndone();
    });

    for (const [step, reason] of [
      ['unread-file', /^no process in r1 read \/etc\/frr\/frr\.conf during the fault \(set 'reload' /],
      [
        'not-reloaded',
        /^no process in r1 read \/etc\/frr\/frr\.conf during the fault \(bgpd does not reread it on SIGHUP\)$/,
      ],
      ['same-text', /^\/tmp\/text on client already had this text$/],
      ['no-query', /^no other node sent ns a UDP query for any name$/],
      ['no-sync', /^zebra on r1 made no sync call/],
      ['not-announced', /^r2 did not announce 10\.9\.0\.0\/16 to any neighbor/],
    ] as const) {
      it(`reports the reason for step ${step}`, () => {
        const { unheeded = [], idle } = run.nodeFaultEvent(step, 'off');
        assert.equal(unheeded.length, 1);
        assert.deepEqual(idle, unheeded);
        assert.match(unheeded[0] ?? '', reason);
        assert.ok(run.output.includes(`'${step}' had no effect: ${unheeded[0] ?? ''}`), run.output);
      });
    }

    it('fails the injection if the process ignores the signal', () => {
      const faultEvent = run.events.find((event) => event.type === 'node-fault' && event.step === 'ignored-signal');
      assert.ok(faultEvent?.type === 'node-fault');
      assert.match(faultEvent.problems.join(), /^client: sleepy \(pid \d+\) ignores SIGHUP$/);
    });
  });

  it('distinguishes ignored frames from accepted frames on a link', () => {
    const run = new RunEvents('no-effect-on-link.yml');
    assert.equal(run.exitCode, 2, run.output);
    const reactions = run.events.flatMap((event) =>
      event.type === 'dose' && event.quantity === 'heeded' ? [[event.step, event.measured]] : [],
    );
    // 1 means that a node reacted to the frames of the step, and 0 that no node did.
    assert.deepEqual(Object.fromEntries(reactions), {
      'used-ip': 1,
      'unused-ip': 0,
      'other-port': 1,
      'same-port': 0,
      'not-a-switch': 0,
      'blocked-port': 0,
      'used-ip-again': 1,
      'used-ipv6': 1,
    });
  });
});
