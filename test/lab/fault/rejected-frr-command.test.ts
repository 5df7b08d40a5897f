import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from './run-events.ts';

const lab = fileURLToPath(new URL('routing/routing.clab.yml', import.meta.url));

const BANDWIDTH = ['interface eth1', 'bandwidth 7'];
const NO_BANDWIDTH = ['interface eth1', 'no bandwidth'];
/** bgpd has no such neighbor. */
const NEIGHBOR = ['router bgp 65001', 'neighbor 10.9.9.9 shutdown'];
const NO_NEIGHBOR = ['router bgp 65001', 'no neighbor 10.9.9.9 shutdown'];

const SHOW = { node: 'r1', argv: ['vtysh', '-c', 'show running-config'], undo: [] };

describe('a config fault with a rejected FRR command', function () {
  this.timeout(600_000);
  let run: RunEvents;

  before(() => {
    run = new RunEvents({
      name: 'refused-lines',
      lab,
      probes: { there: { icmp: { from: 'client', to: 'ns', rate: '2/s' } } },
      ready: { within: '60s', that: ['there.ok'] },
      timeline: [
        {
          id: 'unknown',
          at: '1s',
          for: '3s',
          config: { node: 'r1', vtysh: [...BANDWIDTH, 'bandwidht 8'], undo: NO_BANDWIDTH },
        },
        { id: 'after-unknown', at: '2s', for: '1ms', exec: SHOW },
        {
          id: 'refused',
          at: '5s',
          for: '3s',
          config: {
            node: 'r1',
            vtysh: [...BANDWIDTH, ...NEIGHBOR],
            undo: [...NO_NEIGHBOR, ...NO_BANDWIDTH],
          },
        },
        { id: 'after-refused', at: '6s', for: '1ms', exec: SHOW },
      ],
      recovery: '1s',
      expect: [{ name: 'served', eventually: 'there.ok', of: 'refused.end', within: '2s' }],
    });
  });

  for (const [step, problem] of [
    ['unknown', /^r1: vtysh rejected 'bandwidht 8': Unknown command$/],
    ['refused', /^r1: vtysh rejected 'neighbor 10\.9\.9\.9 shutdown': Specify remote-as/],
  ] as const) {
    it(`leaves none of its commands applied: ${step}`, () => {
      const faultEvent = run.events.find((event) => event.type === 'node-fault' && event.step === step);
      assert.ok(faultEvent?.type === 'node-fault', run.output);
      assert.equal(faultEvent.problems.length, 1, faultEvent.problems.join('\n'));
      assert.match(faultEvent.problems[0] ?? '', problem);
      assert.match(run.execOutput(`after-${step}`), /interface|router bgp/);
      assert.doesNotMatch(run.execOutput(`after-${step}`), /bandwidth/);
    });
  }

  it('makes the run inconclusive and leaves nothing behind', () => {
    assert.equal(run.exitCode, 2, run.output);
    assert.match(run.output, /vtysh rejected 'bandwidht 8'/);
    run.assertAllUndone();
  });
});
