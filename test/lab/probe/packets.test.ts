import assert from 'node:assert/strict';
import { decodeDelays } from '../../../src/plugins/probe/packets/delay-samples.ts';
import { assertBetween, chaosRun, getMeasure, onlyReport, scenarioRunner } from '../run/chaos-run.ts';

const TOO_BIG = {
  'at-sender': /1501 bytes exceed the MTU/,
  'at-router': /1501 bytes exceed the MTU/,
  'at-router6': /1501 bytes exceed the MTU/,
  'at-router6-ping': /1501 bytes exceed the MTU/,
  mesh: /from \w+ to \w+, its 9000 bytes exceed the MTU/,
  'in-request': /1400 bytes arrived in fragments/,
  'in-request-list': /1400 bytes arrived in fragments/,
  'in-reply': /1400 bytes arrived in fragments/,
  'in-reply6': /1400 bytes arrived in fragments/,
};
const GROUPS = { udp4: '239.1.1.1.5000', udp6: 'ff3e::8000:1.', icmp4: '232.1.1.2:', icmp6: 'ff3e::8000:2:' };

/** Returns the sequence numbers of the packets to a group in the output of `tcpdump -x`. */
function listCaptured(log, group) {
  const offset = group.startsWith('ff') ? 48 : 28;
  return [...log.matchAll(/^.* > (\S+) (?:UDP|ICMP6?,? echo request).*\n((?:\s+0x.*\n)+)/gmu)]
    .filter(([, destination]) => destination.startsWith(group))
    .map(([, , dump]) => Buffer.from(dump.replaceAll(/0x\w+:|\s/gu, ''), 'hex').readUInt32BE(offset));
}

describe('packet probes', () => {
  let run, report, events;
  before(async () => {
    run = await chaosRun('test/lab/probe/packets/packets.yml');
    report = onlyReport(run);
    events = run.logs[0]
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  });

  it('reaches groups and broadcast addresses, joins again, and allows fragments on request', () => {
    const others = report.checks.filter(({ outcome }) => outcome !== 'pass').map(({ name }) => name);
    assert.deepEqual(others, Object.keys(TOO_BIG), run.output);
  });

  it('counts a packet that needs fragments as lost, and says why', () => {
    for (const [name, reason] of Object.entries(TOO_BIG)) {
      const { outcome, notes } = report.checks.find((check) => check.name === name);
      assert.equal(outcome, 'fail', name);
      assert.match(notes.join(), reason, name);
    }
  });

  it('warns about several receivers with a unicast address', () => {
    const warned = [...run.output.matchAll(/(\S+): \S+ is not a multicast or broadcast address/gu)].map(([, id]) => id);
    assert.deepEqual([...new Set(warned)].sort(), ['in-request-list', 'unicast']);
  });

  it('measures the delay for each receiver', () => {
    assertBetween(report, 'delay-a', 0, 1);
    assertBetween(report, 'delay-b', 19, 21);
  });

  for (const [probe, group] of Object.entries(GROUPS)) {
    it(`${probe} counts the same packets and duplicates as a capture in each receiver`, () => {
      for (const node of ['a', 'b']) {
        const flow = `${probe}.${node}`;
        const packets = events
          .filter((event) => event.type === 'probe' && event.probe === flow)
          .flatMap((second) =>
            decodeDelays(second.delays, second).map((each) => ({ ...each, sentNs: second.since + each.offsetNs })),
          );
        const captured = listCaptured(run.serviceLogs[`${node}/cmd.log`], group);
        // tcpdump is not running while its node boots. The router forwards a group before the receiver has joined again.
        const compared = [...packets.keys()].filter(
          (i) =>
            packets[i].sentNs >= 0 &&
            (packets[i].sentNs < 5.9e9 || (packets[i].sentNs > 12e9 && packets[i].sentNs < 14e9)),
        );
        const lost = compared.filter((i) => packets[i].delayNs === null);
        assert.deepEqual(
          lost,
          compared.filter((i) => !captured.includes(i)),
          flow,
        );
        const copies = captured.filter((sequence, i) => captured.indexOf(sequence) < i && sequence >= compared[0]);
        assert.equal(events.findLast(({ signal }) => signal === `${flow}.duplicates`).value, copies.length, flow);
        assert.equal(lost.length > 0, node === 'b', flow);
        assert.equal(copies.length > 0, node === 'b', flow);
      }
    });
  }
});

describe('scenarios/pim-failover.yml', () => {
  it('loses the stream for at least the rest of the hold time', async () => {
    assert.ok(getMeasure(await scenarioRunner('scenarios/pim-failover.yml')(), 'outage') >= 2);
  });
});
