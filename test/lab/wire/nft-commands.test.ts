import assert from 'node:assert/strict';
import { readNftCounters } from '../../../src/base/linux/nftables/counters.ts';
import { composeDirection, composeStates } from '../../../src/model/desired-state/compose.ts';
import { listFaultCounters } from '../../../src/lab/wire/rules/fault-counters.ts';
import type { WireDevices } from '../../../src/lab/wire/rules/nft-commands.ts';
import { nodeRuleset } from '../../../src/lab/wire/rules/node-ruleset.ts';
import { FaultRules } from '../../../src/lab/wire/rules/fault-rules.ts';
import type { LinkDirectionState } from '../../../src/model/desired-state/steering.ts';
import { NetnsHandles, type NetnsHandle } from '../../../src/lab/wire/links/netns-handle.ts';
import { assignClassBits } from '../../../src/model/desired-state/steering.ts';
import { PROTOCOL_CLASSES } from '../../../src/model/desired-state/desired-effect.ts';
import type { Direction, FrameClass, DesiredEffect } from '../../../src/model/desired-state/desired-effect.ts';
import { arp, bpdu, ethernetFrame, withSourceMac, ipv4, ipv6, tcp, udp } from './frames.ts';
import { FRAMES } from './sample-frames.ts';
import { SingleWireNamespace } from './single-wire-namespace.ts';

const A_TO_B = { link: 'dci', direction: 'a>b' } as const;

function toDirectionStates(effects: readonly DesiredEffect[]): ReadonlyMap<string, LinkDirectionState> {
  return new Map(
    [...composeStates(effects)].map(([key, state]) => [key, { ...state, markedClasses: assignClassBits([], state) }]),
  );
}

/** The differential test covers other encapsulations. */
const TAGS = [
  ['untagged', ''],
  ['with an 802.1Q tag', '8100000a'],
  ['with 802.1ad and 802.1Q tags', '88a800648100000a'],
] as const;

/** Inserts VLAN tags after the MAC addresses of a frame. */
function tagged(frame: Buffer, hex: string): Buffer {
  return Buffer.concat([frame.subarray(0, 12), Buffer.from(hex, 'hex'), frame.subarray(12)]);
}

/** Puts an IP packet behind two MPLS labels. */
function labeled(frame: Buffer): Buffer {
  return Buffer.concat([frame.subarray(0, 12), Buffer.from('88470006404000065140', 'hex'), frame.subarray(14)]);
}

const SYN = 0x02;
const ACK = 0x10;

/** The same frames must give the same counts on link namespace ingress and on node egress. */
for (const location of ['the link namespace', 'a node'] as const)
  describe(`nft rules in ${location}`, () => {
    let namespace: SingleWireNamespace;
    let handles: NetnsHandles;
    let netns: NetnsHandle;
    let rules: FaultRules;
    beforeEach(() => {
      namespace = new SingleWireNamespace();
      namespace.runInside(() => {
        handles = new NetnsHandles();
      });
      netns = handles.linkNamespace;
      if (location === 'a node') {
        netns = handles.forNode('n', namespace.netnsFd);
        const ends = [
          { name: 'w1a', interface: 'n1' },
          { name: 'w1b', interface: 'n2' },
        ];
        namespace.runInside(() => {
          netns.nft.run(nodeRuleset(ends));
        });
      }
      rules = new FaultRules(() => netns, lookUpDevices);
    });
    afterEach(() => {
      handles.close();
      namespace.close();
    });

    function lookUpDevices(_: string, direction: Direction): WireDevices {
      const [ingress, egress] = direction === 'a>b' ? ['w1a', 'w1b'] : ['w1b', 'w1a'];
      const nodeDevice = direction === 'a>b' ? 'n1' : 'n2';
      return {
        ingressDevice: ingress,
        egressDevice: `"${location === 'a node' ? nodeDevice : egress}"`,
        location: netns.ruleLocation,
        matchSenders: () => assert.fail('no class selects senders'),
      };
    }

    const dropStatement = location === 'a node' ? 'fwd to 2147483647' : 'drop';

    /** Switches the rules from one set of effects to another. */
    function switchEffects(before: readonly DesiredEffect[], after: readonly DesiredEffect[]): void {
      // Device names are resolved in the thread's current namespace.
      namespace.runInside(() => {
        rules.applyStates(toDirectionStates(before), toDirectionStates(after), (at) => ({
          ...composeDirection(at, [], undefined),
          markedClasses: [],
        }));
      });
    }

    /** Returns how many frames reached a fault's rule, and how many it affected. */
    function seenAndHit(
      effects: readonly DesiredEffect[],
      fault: string,
      quantity: string,
      counters = namespace.counters(),
    ): [number, number] {
      const faultCounters = [...toDirectionStates(effects).values()].flatMap((state) =>
        listFaultCounters(state, 'w1a'),
      );
      const counterNames = faultCounters.find((each) => each.fault === fault && each.quantity === quantity);
      return [counters.get(counterNames?.seen ?? '') ?? NaN, counters.get(counterNames?.hit ?? '') ?? NaN];
    }

    for (const [tags, hex] of TAGS)
      it(`selects exactly the frames of each class, ${tags}`, () => {
        const effects = PROTOCOL_CLASSES.map((protocol): DesiredEffect => ({
          ...A_TO_B,
          kind: 'drop',
          fault: protocol,
          match: { protocol },
          ratio: 0,
        }));
        switchEffects([], effects);
        const [state] = [...toDirectionStates(effects).values()];
        const counterByFault = new Map(listFaultCounters(state!, 'w1a').map(({ fault, seen }) => [fault, seen]));
        const readSeenCounts = (): Map<string, number | undefined> => {
          // nft would list all rules for each frame, which is a hundred times slower.
          const counters = readNftCounters(netns.netfilter, netns.ruleLocation.table, [...counterByFault.values()]);
          return new Map(PROTOCOL_CLASSES.map((each) => [each, counters.get(counterByFault.get(each) ?? '')]));
        };
        let before = readSeenCounts();
        for (const [name, frame, classes] of FRAMES) {
          namespace.send('n1', [tagged(frame, hex)]);
          const after = readSeenCounts();
          const matched = PROTOCOL_CLASSES.filter((protocol) => after.get(protocol) !== before.get(protocol));
          assert.deepEqual([...matched].sort(), [...classes].sort(), name);
          before = after;
        }
        assert.equal(namespace.counters().get('n2'), FRAMES.length, 'all frames pass');
      });

    it('matches the same frames for impairments and drops, in one direction only', () => {
      const size = 4;
      for (let from = 0; from < PROTOCOL_CLASSES.length; from += size) {
        const classes = PROTOCOL_CLASSES.slice(from, from + size);
        const effects = classes.flatMap((protocol): DesiredEffect[] => [
          { ...A_TO_B, kind: 'impair', fault: `i-${protocol}`, match: { protocol }, impairment: { delayNs: 1e6 } },
          { ...A_TO_B, kind: 'drop', fault: `d-${protocol}`, match: { protocol }, ratio: 0 },
        ]);
        switchEffects([], effects);
        namespace.send(
          'n1',
          FRAMES.map(([, frame]) => frame),
        );
        namespace.send(
          'n2',
          FRAMES.map(([, frame]) => frame),
        );
        const counters = namespace.counters();
        for (const protocol of classes) {
          const expectedCount = FRAMES.filter(([, , frameClasses]) => frameClasses.includes(protocol)).length;
          assert.ok(expectedCount > 0 && expectedCount < FRAMES.length, protocol);
          assert.deepEqual(seenAndHit(effects, `d-${protocol}`, 'loss', counters)[0], expectedCount, protocol);
          assert.deepEqual(seenAndHit(effects, `i-${protocol}`, 'impair', counters)[0], expectedCount, protocol);
        }
        switchEffects(effects, []);
      }
    });

    const flows: readonly (readonly [name: string, match: FrameClass, matching: Buffer, nonMatching: Buffer])[] = [
    ['a UDP flow by addresses and port', { flow: { source: '10.0.0.1', destination: '10.0.0.0/24', ipProtocol: 'udp', destinationPort: 53 } }, ipv4(17, udp(9, 53)), ipv4(6, tcp(9, 53))],
    ['a source address', { flow: { source: '10.0.0.1' } }, ipv4(17, udp(1, 1)), ipv4(17, udp(1, 1), '10.0.0.3')],
    ['a port of any protocol', { flow: { sourcePort: 7 } }, ipv4(6, tcp(7, 9)), ipv4(6, tcp(9, 7))],
    ['an IPv6 address', { flow: { source: 'fd00::1', ipProtocol: 'udp' } }, ipv6(17, udp(1, 2)), ipv4(17, udp(1, 2))],
    ['the packets from a peer', { peer: '10.0.0.1' }, ipv4(17, udp(1, 1)), ipv4(17, udp(1, 1), '10.0.0.3')],
    ['the packets to a peer', { peer: '10.0.0.2/31' }, ipv4(17, udp(1, 1)), ipv6(17, udp(1, 1))],
    ['the IPv4 packets of a node', { peer: 'db', namedAddresses: [{ name: 'db', addresses: ['10.0.0.1', '10.7.0.1', 'fd00::7'] }] }, ipv4(17, udp(1, 1)), ipv6(17, udp(1, 1))],
    ['the IPv6 packets of a node', { flow: { source: 'db' }, namedAddresses: [{ name: 'db', addresses: ['10.7.0.1', 'fd00::1', 'fd00::7'] }] }, ipv6(17, udp(1, 1)), ipv4(17, udp(1, 1))],
    ['ARP from one sender', { protocol: 'arp', flow: { source: '10.0.0.1' } }, arp(1, '10.0.0.1', '10.0.0.2'), arp(1, '10.0.0.2', '10.0.0.1')],
    ['gratuitous ARP for one address', { protocol: 'garp', flow: { source: '10.0.0.7' } }, arp(1, '10.0.0.7', '10.0.0.7'), arp(1, '10.0.0.8', '10.0.0.8')],
    ['IP packets larger than 1400 bytes', { largerThanBytes: 1400 }, ipv4(17, udp(1, 1, 1401 - 28)), ipv4(17, udp(1, 1, 1400 - 28))],
    ['frames from the listed MAC addresses', { sourceMacs: ['02:00:00:00:00:07', '02:00:00:00:00:0a'] }, bpdu(), withSourceMac('02:00:00:00:00:0b', bpdu())],
    ['new connections', { opens: true }, ipv4(6, tcp(9, 53, SYN)), ipv4(6, tcp(53, 9, SYN + ACK))],
    ['new IPv6 connections to a port', { opens: true, flow: { ipProtocol: 'tcp', destinationPort: 80 } }, ipv6(6, tcp(9, 80, SYN)), ipv6(6, tcp(9, 80, ACK))],
    ['new DNS connections', { protocol: 'dns', opens: true }, ipv4(6, tcp(9, 53, SYN)), ipv4(17, udp(9, 53))],
    ['ESP in UDP', { protocol: 'esp', flow: { ipProtocol: 'udp' } }, ipv4(17, udp(4500, 4500, 24).fill(1, 8)), ipv4(50, Buffer.alloc(24, 1))],
    ['DHCPv6', { protocol: 'dhcp', flow: { source: '::/0' } }, ipv6(17, udp(546, 547)), ipv4(17, udp(68, 67))],
    ['large UDP', { protocol: 'udp', largerThanBytes: 1400 }, ipv4(17, udp(1, 1, 2000)), ipv4(1, Buffer.alloc(2000))],
  ]; // prettier-ignore
    for (const [name, match, matching, nonMatching] of flows) {
      it(`drops ${name} and nothing else`, () => {
        const effects: DesiredEffect[] = [{ ...A_TO_B, kind: 'drop', fault: 'f', match, ratio: 1 }];
        switchEffects([], effects);
        namespace.send('n1', [matching, nonMatching, matching, nonMatching, nonMatching]);
        assert.deepEqual(seenAndHit(effects, 'f', 'loss'), [2, 2]);
        assert.equal(namespace.counters().get('n2'), 3);
        const doubleTagged = [nonMatching, matching, nonMatching].map((frame) => tagged(frame, '88a800648100000a'));
        namespace.send('n1', doubleTagged);
        assert.deepEqual(seenAndHit(effects, 'f', 'loss'), [3, 3]);
        if (![0x0800, 0x86dd].includes(matching.readUInt16BE(12))) return;
        namespace.send(
          'n1',
          [nonMatching, matching].map((frame) => labeled(frame)),
        );
        assert.deepEqual(seenAndHit(effects, 'f', 'loss'), [4, 4]);
      });
    }

    it('counts IP in LLC as undecided, but not STP, IS-IS, CDP or PVST+', () => {
      switchEffects([], [{ ...A_TO_B, kind: 'drop', fault: 'f', match: { flow: { destinationPort: 53 } }, ratio: 1 }]);
      const packet = ipv4(17, udp(9, 53)).subarray(14);
      const send = (headers, type = 50) => {
        const frames = headers.map((hex) =>
          ethernetFrame('02:00:00:00:00:0b', type, Buffer.concat([Buffer.from(hex, 'hex'), packet])),
        );
        for (const [, tags] of TAGS) namespace.send('n1', frames.map((frame) => tagged(frame, tags))); // prettier-ignore
        return namespace.counters().get('x_w1a_f');
      };
      assert.equal(send(['424203', 'fefe0383', 'aaaa0300000c2000', 'aaaa0300000c010b']), 0);
      assert.equal(send(['aaaa030000000800', 'aaaa030000f80800', '060603']), 3 * TAGS.length);
      assert.equal(send(['aaaa030000000800'], 0x8870), 4 * TAGS.length);
    });

    it('counts the frames from unexpected addresses as undecided, and lets them pass', () => {
      const match = { expectedMacs: ['02:00:00:00:00:0a'] };
      switchEffects([], [{ ...A_TO_B, kind: 'drop', fault: 'f', match, ratio: 0 }]);
      namespace.send('n1', [bpdu(), withSourceMac('00:00:5e:00:01:06', bpdu()), bpdu()]);
      const counters = namespace.counters();
      assert.deepEqual([counters.get('x_w1a_f'), counters.get('n2')], [1, 3]);
    });

    it('cuts one direction, counts frames for each fault, and restores it', () => {
      const effects: DesiredEffect[] = ['one', 'two'].map((fault) => ({
        ...A_TO_B,
        kind: 'cut',
        fault,
      }));
      const frames = Array.from({ length: 10 }, () => ipv4(17, udp(1, 1)));
      switchEffects([], effects);
      namespace.send('n1', frames);
      namespace.send('n2', frames);
      assert.deepEqual(seenAndHit(effects, 'one', 'cut'), [10, 10]);
      assert.deepEqual(seenAndHit(effects, 'two', 'cut'), [10, 10]);
      assert.deepEqual([namespace.counters().get('n1'), namespace.counters().get('n2')], [10, 0]);
      switchEffects(effects, []);
      namespace.send('n1', frames);
      assert.equal(namespace.counters().get('n2'), 10);
      switchEffects([], effects.slice(0, 1));
      namespace.send('n1', frames);
      assert.deepEqual(seenAndHit(effects, 'one', 'cut'), [20, 20], 'the counter continues from its previous value');
    });

    it('drops and duplicates with the configured probability, independently per fault', () => {
      const effects: DesiredEffect[] = [
        { ...A_TO_B, kind: 'drop', fault: 'a', match: {}, ratio: 0.2 },
        { ...A_TO_B, kind: 'drop', fault: 'b', match: {}, ratio: 0.3 },
        { ...A_TO_B, kind: 'impair', fault: 'c', match: {}, impairment: { duplicateRatio: 0.1 } },
        { ...A_TO_B, kind: 'impair', fault: 'd', match: {}, impairment: { duplicateRatio: 0.2 } },
      ];
      switchEffects([], effects);
      const n = 20_000;
      const frame = ipv4(17, udp(1, 1));
      for (let i = 0; i < n / 100; i++)
        namespace.send(
          'n1',
          Array.from({ length: 100 }, () => frame),
        );
      const [seenA, hitA] = seenAndHit(effects, 'a', 'loss');
      const [seenB, hitB] = seenAndHit(effects, 'b', 'loss');
      const [seenC, hitC] = seenAndHit(effects, 'c', 'duplicate');
      const [seenD, hitD] = seenAndHit(effects, 'd', 'duplicate');
      assert.deepEqual([seenA, seenB, seenC, seenD], [n, n - hitA, seenB - hitB, seenB - hitB]);
      // Allow five standard errors, because numgen cannot be seeded.
      const assertRatio = (hit: number, seen: number, p: number): void => {
        assert.ok(Math.abs(hit / seen - p) < 5 * Math.sqrt((p * (1 - p)) / seen), `${String(hit)} of ${String(seen)}`);
      };
      assertRatio(hitA, seenA, 0.2);
      assertRatio(hitB, seenB, 0.3);
      assertRatio(hitC, seenC, 0.1);
      assertRatio(hitD, seenD, 0.2);
      const copies = (namespace.counters().get('n2') ?? 0) - seenC;
      assertRatio(copies, seenC, 1 - 0.9 * 0.8);
    });

    it("creates a state's chain once, in advance, and then jumps to it", () => {
      const effects: DesiredEffect[] = [{ ...A_TO_B, kind: 'cut', fault: 'cut' }];
      const chains = (): string[] =>
        [
          ...namespace.run('nft', ['list', 'table', 'netdev', netns.ruleLocation.table]).matchAll(/chain (f_w1a\S*)/gu),
        ].map(([, name = '']) => name);
      rules.warmUp(toDirectionStates(effects).values());
      const frames = [ipv4(17, udp(1, 1))];
      namespace.send('n1', frames);
      assert.equal(namespace.counters().get('n2'), 1, 'the chain is not active yet');
      for (let k = 0; k < 3; k++) {
        switchEffects([], effects);
        assert.deepEqual(rules.readBack(A_TO_B), ['counter name "c_w1a_cut"', dropStatement]);
        namespace.send('n1', frames);
        switchEffects(effects, []);
        assert.deepEqual(rules.readBack(A_TO_B), []);
      }
      assert.deepEqual(chains(), ['f_w1a', 'f_w1a_1']);
      assert.deepEqual(seenAndHit(effects, 'cut', 'cut'), [3, 3]);
    });

    it('keeps at most 256 chains per hook', () => {
      const lossEffects = (k: number): DesiredEffect[] => [
        { ...A_TO_B, kind: 'drop', fault: 'f', match: {}, ratio: k / 1000 },
      ];
      for (let k = 0; k < 300; k++) switchEffects(lossEffects(k), lossEffects(k + 1));
      const listed = namespace.run('nft', ['list', 'table', 'netdev', netns.ruleLocation.table]);
      assert.equal([...listed.matchAll(/chain f_w1a_/gu)].length, 256);
      assert.match(rules.readBack(A_TO_B).join(), /numgen random mod 1000000 < 300000 /);
      switchEffects(lossEffects(300), lossEffects(1));
      assert.match(rules.readBack(A_TO_B).join(), /numgen random mod 1000000 < 1000 /);
    });

    it('changes nothing when the kernel rejects one of several switches', () => {
      const effects: DesiredEffect[] = [{ ...A_TO_B, kind: 'cut', fault: 'cut' }];
      switchEffects([], effects);
      assert.throws(() => {
        namespace.runInside(() => {
          netns.switchChains([
            { from: 'f_w1a', to: null },
            { from: 'f_w1b', to: 'nowhere' },
          ]);
        });
      }, /nowhere/);
      assert.deepEqual(rules.readBack(A_TO_B), ['counter name "c_w1a_cut"', dropStatement]);
    });
  });
