import assert from 'node:assert/strict';
import type { MeasuredScenario } from './measured-scenario.ts';
import {
  getBridgeField,
  countCaptured,
  parseFping,
  assertNear,
  nstat,
  matchNumber,
  getPortState,
  assertRatio,
} from './tool-output.ts';

const UP = /^eth\d@\S+ +UP .*LOWER_UP/;
const NO_CARRIER = /^eth\d@\S+ +DOWN .*NO-CARRIER/;
const VIP = /10\.0\.0\.254\/24/;
const ROGUE_MAC = '02:ca:06:00:00:01';

/** Link faults, measured by fping, ping, iperf3, tcpdump, ip, bridge, nstat and ss. */
export const linkFaults: MeasuredScenario = {
  name: 'link faults',
  scenario: 'wires.yml',
  measurements: [
    {
      kind: 'impair',
      about: 'delay: fping measures 20 ms in each direction',
      check: (run) => {
        const { sent, received, min, max } = parseFping(run, 'delay-fping');
        assert.deepEqual([sent, received], [50, 50]);
        // The three links take 0.78 ms to send 98 bytes there and back.
        assert.ok(min >= 40.78 && max < 41.78, `${min} to ${max} ms`);
      },
    },
    {
      kind: 'impair',
      about: 'normal jitter: ping measures the mean and standard deviation, without loss',
      check: (run) => {
        const rtt = /rtt min\/avg\/max\/mdev = [\d.]+\/([\d.]+)\/[\d.]+\/([\d.]+) ms/;
        const [, mean, deviation] = rtt.exec(run.actionOutput('jitter-ping')) ?? [];
        assert.match(run.actionOutput('jitter-ping'), /360 received, 0% packet loss/);
        // Allow five standard errors for 360 samples.
        assert.ok(Math.abs(Number(mean) - 30) < (5 * 5) / Math.sqrt(360), mean);
        assert.ok(Math.abs(Number(deviation) - 5) < (5 * 5) / Math.sqrt(2 * 360), deviation);
      },
    },
    {
      kind: 'impair',
      about: 'loss: fping loses the configured fraction',
      check: (run) => {
        const { sent, received } = parseFping(run, 'loss-fping');
        assert.equal(sent, 1000);
        assertRatio(sent - received, sent, 0.3);
      },
    },
    {
      kind: 'impair',
      about: 'duplicate: ping receives the configured fraction of replies twice',
      check: (run) => {
        assert.match(run.actionOutput('duplicate-ping'), /150 received/);
        assertRatio(matchNumber(run, 'duplicate-ping', /\+(\d+) duplicates/), 150, 0.2);
      },
    },
    {
      kind: 'impair',
      about: 'corrupt: fping loses the configured fraction, and nstat counts checksum errors',
      check: (run) => {
        const lost = 300 - parseFping(run, 'corrupt-fping').received;
        assertRatio(lost, 300, 0.2);
        const checksumErrors = nstat(run, 'corrupt-nstat', 'IcmpInCsumErrors');
        // Only 64 of the 92 relevant bytes are ICMP. A flipped bit in the Ethernet or IP header is not counted as an
        // ICMP error.
        assertRatio(checksumErrors, lost, 64 / 92);
      },
    },
    {
      kind: 'impair',
      about: 'reorder: iperf3 receives all datagrams, some out of order',
      check: (run) => {
        // A datagram is late if it is delayed and the next one is not, so two consecutive datagrams are never both late. Allow five
        // standard deviations.
        const outOfOrderCount = matchNumber(run, 'reorder-iperf3', /(\d+) datagrams received out-of-order/);
        const ratio = 0.75 * 0.25;
        const deviation = Math.sqrt(200 * ratio * (1 - 3 * ratio));
        assert.ok(Math.abs(outOfOrderCount - 200 * ratio) < 5 * deviation, String(outOfOrderCount));
        assert.match(run.actionOutput('reorder-iperf3'), / 0\/\d+ \(0%\) +receiver/);
      },
    },
    {
      kind: 'impair',
      about: 'rate and limit: iperf3 measures 1 Mbit/s, and fping waits for a full queue',
      check: (run) => {
        // The rate counts 1000-byte frames, each with 958 bytes of data.
        const rate = matchNumber(run, 'rate-limit-iperf3', /([\d.]+) Kbits\/sec .*receiver/);
        assertNear(rate, 1000 * 0.958, 0.03);
        const { max } = parseFping(run, 'rate-limit-fping');
        // The queue holds 20 frames of 8000 bits, and drains at 1000 bits per millisecond.
        assert.ok(max > (18 * 8000) / 1000 && max < (22 * 8000) / 1000, `${max} ms`);
      },
    },
    {
      kind: 'impair',
      about: 'slot: fping waits until the end of each slot',
      check: (run) => {
        const { received, average, max } = parseFping(run, 'slot-fping');
        assert.equal(received, 150);
        // A 50 ms slot starts with its first packet. With one request every 13 ms, the requests of a slot wait 50, 37,
        // 24 and 11 ms. Timers add up to 2 ms, while a request that missed its slot would wait at least 61 ms.
        assert.ok(max >= 50 && max < 55, `the longest wait was ${max} ms`);
        assertNear(average, 30.5, 0.1);
      },
    },
    {
      kind: 'impair',
      about: 'loss with TCP: each drop causes one retransmission and no local error',
      check: (run) => {
        const { seen, hit } = run.verificationCounts('tcp-loss');
        const increase = (counter: string): number =>
          nstat(run, 'tcp-after', counter) - nstat(run, 'tcp-before', counter);
        const retransmitted = increase('TcpRetransSegs');
        // This is 2 % of 3450, minus five standard deviations.
        assert.ok(hit > 27, `${hit} of ${seen}`);
        // Each drop must lose one TCP segment, not a GSO packet of forty segments. A lost tail loss probe adds one
        // extra retransmission.
        assert.ok(Math.abs(retransmitted - hit) <= 0.1 * hit, `${retransmitted} for ${hit}`);
        assert.equal(increase('IpOutDiscards'), 0);
        assert.equal(countCaptured(run, 'tcp-oversized'), 0, 'frames larger than the MTU');
        // The packet count must equal the byte count divided by the 1448-byte MSS. This shows that the rule saw single
        // segments, not GSO packets.
        const megabytes = matchNumber(run, 'tcp-iperf3', /([\d.]+) MBytes .*sender/);
        assertNear(seen, (megabytes * 2 ** 20) / 1448, 0.05);
        assert.match(run.actionOutput('tcp-ss'), /mss:1448 .*bytes_retrans:\d+/);
      },
    },
    {
      kind: 'refuse',
      about: 'new connections: a new TCP connection is refused immediately, while iperf3 keeps its connection',
      check: (run) => {
        assert.match(run.actionOutput('refused-bash'), /Connection refused/);
        assertNear(matchNumber(run, 'existing-iperf3', /([\d.]+) Mbits\/sec +receiver/), 1, 0.1);
      },
    },
    {
      kind: 'drop',
      about: 'new connections: bash gets no response',
      check: (run) => {
        assert.equal(run.actionOutput('new-connection-bash'), '');
      },
    },
    {
      kind: 'drop',
      about: 'large packets only: an 84-byte fping passes, and a 1228-byte fping does not',
      check: (run) => {
        assert.equal(parseFping(run, 'mtu-small').received, 5);
        assert.equal(parseFping(run, 'mtu-large').received, 0);
      },
    },
    {
      kind: 'black-hole',
      about: 'fping gets no replies, and ip shows carrier at both ends',
      check: (run) => {
        const { sent, received } = parseFping(run, 'black-hole-fping');
        assert.deepEqual([sent, received], [10, 0]);
        for (const step of ['black-hole-h1', 'black-hole-sw-a']) assert.match(run.actionOutput(step), UP);
      },
    },
    {
      kind: 'carrier-loss',
      about: 'ip shows no carrier at either end, and carrier again afterwards',
      check: (run) => {
        for (const step of ['carrier-down-h1', 'carrier-down-sw-a']) assert.match(run.actionOutput(step), NO_CARRIER);
        assert.match(run.actionOutput('carrier-up-h1'), UP);
      },
    },
    {
      kind: 'admin-down',
      about: 'ip shows the interface down, no carrier at the peer, and the address afterwards',
      check: (run) => {
        assert.match(run.actionOutput('admin-down-h1'), /^eth1@\S+ +DOWN .*<BROADCAST,MULTICAST>/);
        assert.match(run.actionOutput('admin-down-sw-a'), NO_CARRIER);
        assert.match(run.actionOutput('admin-up-h1'), /^eth1@\S+ +UP +10\.0\.0\.11\/24/);
      },
    },
    {
      kind: 'partition',
      about: 'fping reaches only its own side',
      check: (run) => {
        const reached = (step: string, ...lastOctets: readonly number[]): readonly number[] =>
          lastOctets.filter((octet) => parseFping(run, step, `10.0.0.${octet}`).received === 5);
        assert.deepEqual(reached('partition-h1', 1, 2, 12), [1]);
        assert.deepEqual(reached('partition-h2', 1, 2, 11), [2]);
      },
    },
    {
      kind: 'storm',
      about: 'tcpdump behind two switches counts every frame of three storm types',
      check: (run) => {
        for (const step of ['broadcast-storm', 'arp-storm', 'unicast-storm']) {
          assert.equal(countCaptured(run, `${step}-tcpdump`), 500, step);
        }
      },
    },
    {
      kind: 'superior-bpdu',
      about: 'tcpdump behind two switches sees the rogue root, and the real root afterwards',
      check: (run) => {
        const root = (step: string): string | undefined => /root-id (\S+),/.exec(run.actionOutput(step))?.[1];
        assert.equal(root('superior-bpdu-tcpdump'), `0000.${ROGUE_MAC}`);
        assert.match(root('root-before') ?? '', /^1000\.aa:c1:ab/);
        assert.equal(root('root-after'), root('root-before'));
      },
    },
    {
      kind: 'topology-change',
      about: "ip shows the root's topology change flag only during the fault",
      check: (run) => {
        const steps = ['topology-change-before', 'topology-change-during', 'topology-change-after'];
        const changes = steps.map((step) => getBridgeField(run, step, 'topology_change'));
        assert.deepEqual(changes, [0, 1, 0]);
      },
    },
    {
      kind: 'rogue-vrrp',
      about: 'neither keepalived has the virtual address, and fping gets no reply from it',
      check: (run) => {
        for (const step of ['rogue-r1', 'rogue-r2']) assert.doesNotMatch(run.actionOutput(step), VIP);
        assert.equal(parseFping(run, 'rogue-fping', '10.0.0.254').received, 0);
        assert.match(run.actionOutput('rogue-after'), VIP);
        const log = run.logs.get('r1/keepalived') ?? '';
        assert.match(log, /\(first\) Master received advert from 10\.0\.0\.9 with higher priority 255/);
      },
    },
    {
      kind: 'duplicate-ip',
      about: 'ip shows the rogue neighbor, and fping gets replies only afterwards',
      check: (run) => {
        assert.match(run.actionOutput('duplicate-ip-r1'), new RegExp(`^10\\.0\\.0\\.12 .*lladdr ${ROGUE_MAC}`));
        assert.equal(parseFping(run, 'duplicate-ip-fping').received, 0);
        assert.equal(parseFping(run, 'duplicate-ip-after').received, 1);
      },
    },
    {
      kind: 'mac-flapping',
      about: 'bridge shows the address on another port, and fping gets no reply',
      check: (run) => {
        const port = (step: string, mac: string): string | undefined =>
          new RegExp(`^${mac} dev (\\S+) `, 'm').exec(run.actionOutput(step))?.[1];
        const before = [...run.actionOutput('fdb-before').matchAll(/^(aa\S+) dev eth1 /gm)];
        const moved = before.filter(([, mac]) => port('mac-flapping-sw-a', mac ?? '') === 'eth3');
        assert.equal(moved.length, 1, run.actionOutput('mac-flapping-sw-a'));
        assert.equal(parseFping(run, 'mac-flapping-fping').received, 0);
      },
    },
    {
      kind: 'loop',
      about: 'joined ports: bridge shows that spanning tree blocks the better port',
      check: (run) => {
        assert.equal(getPortState(run, 'ports-before', 'eth3'), 'forwarding');
        assert.equal(getPortState(run, 'extra-cable-ports', 'eth3'), 'blocking');
      },
    },
    {
      kind: 'loop',
      about: 'port that receives no BPDUs: bridge shows it forwarding, and tcpdump sees looping frames',
      check: (run) => {
        assert.equal(getPortState(run, 'ports-before', 'eth2'), 'blocking');
        assert.equal(getPortState(run, 'no-bpdus-ports', 'eth2'), 'forwarding');
        // BPDUs and VRRP advertisements alone account for five frames per second.
        assert.ok(countCaptured(run, 'no-bpdus-tcpdump') > 50);
      },
    },
  ],
};
