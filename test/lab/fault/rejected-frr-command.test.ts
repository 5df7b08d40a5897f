import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from './run-events.ts';

const lab = fileURLToPath(new URL('routing/routing.clab.yml', import.meta.url));

const SET_BANDWIDTH = ['interface eth1', 'bandwidth 7'];
const UNDO_SET_BANDWIDTH = ['interface eth1', 'no bandwidth'];
/** bgpd has no such neighbor. */
const SHUT_DOWN_NEIGHBOR = ['router bgp 65001', 'neighbor 10.9.9.9 shutdown'];
const UNDO_SHUT_DOWN_NEIGHBOR = ['router bgp 65001', 'no neighbor 10.9.9.9 shutdown'];

const SHOW_CONFIG = { node: 'r1', argv: ['vtysh', '-c', 'show running-config'], undo: [] };

describe('a config fault with a rejected FRR command', function () {
  this.timeout(600_000);
  let run: RunEvents;

  before(() => {
    run = new RunEvents({
      name: 'rejected-frr-command',
      lab,
      probes: { ping: { icmp: { from: 'client', to: 'ns', rate: '2/s' } } },
      ready: { within: '60s', that: ['ping.ok'] },
      timeline: [
        {
          id: 'typo',
          at: '1s',
          for: '3s',
          config: { node: 'r1', vtysh: [...SET_BANDWIDTH, 'bandwidht 8'], undo: UNDO_SET_BANDWIDTH },
        },
        { id: 'after-typo', at: '2s', for: '1ms', exec: SHOW_CONFIG },
        {
          id: 'no-neighbor',
          at: '5s',
          for: '3s',
          config: {
            node: 'r1',
            vtysh: [...SET_BANDWIDTH, ...SHUT_DOWN_NEIGHBOR],
            undo: [...UNDO_SHUT_DOWN_NEIGHBOR, ...UNDO_SET_BANDWIDTH],
          },
        },
        { id: 'after-no-neighbor', at: '6s', for: '1ms', exec: SHOW_CONFIG },
      ],
      recovery: '1s',
      expect: [{ name: 'ping recovers', eventually: 'ping.ok', of: 'no-neighbor.end', within: '2s' }],
    });
  });

  for (const [step, problem] of [
    ['typo', /^r1: vtysh rejected 'bandwidht 8': Unknown command$/],
    ['no-neighbor', /^r1: vtysh rejected 'neighbor 10\.9\.9\.9 shutdown': Specify remote-as/],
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
