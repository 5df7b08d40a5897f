import assert from 'node:assert/strict';
import type { MeasuredScenario } from '../measured-scenario.ts';
import type { RunEvents } from '../run-events.ts';
import { parseFping } from '../tool-output.ts';

/** Returns the times of the captured frames that match, in ms since the first. */
function getCaptureTimesMs(run: RunEvents, step: string, pattern: RegExp): readonly number[] {
  const lines = run.actionOutput(step).split('\n');
  const times = lines.filter((line) => pattern.test(line)).map((line) => Number.parseFloat(line));
  return times.map((time) => Math.round((time - (times[0] ?? 0)) * 100) * 10);
}

/** The `move` fault, measured by fping, iperf3, tcpdump, ip and bridge. */
export const moves: MeasuredScenario = {
  name: 'moves',
  scenario: 'move/move.yml',
  measurements: [
    {
      kind: 'move',
      about: 'fping loses only the requests of the downtime, and a TCP connection survives',
      check: (run) => {
        const { sent, received } = parseFping(run, 'announced-fping');
        assert.ok(sent - received >= 4 && sent - received <= 6, `${received} of ${sent}`);
        assert.match(run.actionOutput('announced-tcp'), /iperf Done/);
      },
    },
    {
      kind: 'move',
      about: 'bridge shows the MAC address on the spare port, and on the trunk after the return',
      check: (run) => {
        assert.match(run.actionOutput('announced-fdb'), /02:00:00:00:00:12 dev eth3 /);
        assert.match(run.actionOutput('returned-fdb'), /02:00:00:00:00:12 dev eth1 /);
      },
    },
    {
      kind: 'move',
      about: 'tcpdump sees five gratuitous ARP requests, and five tagged neighbor advertisements',
      check: (run) => {
        const arp = /who-has 10\.0\.0\.12 tell 10\.0\.0\.12/;
        const advertisement = /02:00:00:00:00:07 > .*0x88a8.*vlan 7.*neighbor advertisement, tgt is fd00::12/;
        assert.deepEqual(getCaptureTimesMs(run, 'announced-arp', arp), [0, 50, 200, 450, 800]);
        assert.deepEqual(getCaptureTimesMs(run, 'announced-ndp', advertisement), [0, 50, 200, 450, 800]);
        assert.match(run.actionOutput('announced-flags'), /tgt is fd00::12, Flags \[router, override\]/);
      },
    },
    {
      kind: 'move',
      about: 'with `keep` and lost announcements, fping reaches the node only from the new switch',
      check: (run) => {
        assert.equal(parseFping(run, 'silent-far').received, 5);
        assert.equal(parseFping(run, 'silent-near').received, 0);
        assert.match(run.actionOutput('silent-port'), /LOWER_UP/);
      },
    },
    {
      kind: 'move',
      about: 'the node never loses carrier, even when its old switch stops',
      check: (run) => {
        assert.equal(run.actionOutput('carrier'), run.actionOutput('carrier-before'));
      },
    },
    {
      kind: 'move',
      about: 'the path probe follows the node',
      check: (run) => {
        assert.equal(run.signalAt('flow.way', 5.9), 'near~sw-a > dci > sw-b~spare');
        assert.equal(run.signalAt('flow.detour', 5.9), 0);
      },
    },
  ],
};
