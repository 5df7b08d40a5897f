import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import type { ProtocolClass } from '../../../src/model/desired-state/desired-effect.ts';
import type { MeasuredScenario } from './measured-scenario.ts';
import type { PROTOCOL_WORDS } from './protocols/protocols.ts';
import type { RunEvents } from './run-events.ts';

/** Disjoint frame types on r2's link, each defined by a tcpdump filter (pcap-filter(7)). */
export const FRAME_FILTERS = {
  bpdu: 'stp',
  vrrp: 'ip proto 112',
  'ospf hello': 'ip proto 89 and ip[21] = 1',
  'ospfv3 hello': 'ip6 proto 89 and ip6[41] = 1',
  'ospf update': 'ip proto 89 and ip[21] = 4',
  bfd: 'udp dst port 3784',
  bgp: 'tcp port 179',
  'other tcp': 'tcp port 5201',
  'arp request': 'arp[6:2] = 1 and arp[14:4] != arp[24:4]',
  'arp reply': 'arp[6:2] = 2 and arp[14:4] != arp[24:4]',
  'gratuitous arp': 'arp[14:4] = arp[24:4]',
  igmp: 'igmp',
  mld: 'ip6[6] = 0 and ip6[48] = 143',
  corosync: 'udp dst port 5405',
  dns: 'udp dst port 53',
  vxlan: 'udp dst port 4789',
  'other udp': 'udp dst port 7777',
  ping: 'icmp and ip[2:2] < 1000',
  'large ping': 'icmp and ip[2:2] > 1000',
  'neighbor solicitation': 'icmp6 and ip6[40] = 135',
  ping6: 'icmp6 and (ip6[40] = 128 or ip6[40] = 129)',
} as const;

export type FrameType = keyof typeof FRAME_FILTERS;

/** A test case for one frame class (traffic filter), with the frame types that it must match. */
export interface ClassCase {
  readonly name: string;
  /** Used as `match:` of impair, and as the parameters of drop. */
  readonly match: Readonly<Record<string, unknown>>;
  /** The frame types in the class. All others must pass. */
  readonly matchedTypes: readonly FrameType[];
  /** The matched frame types in the reverse direction, from r2, if they differ. */
  readonly matchedReverseTypes?: readonly FrameType[];
  /** The frame types that are never sent when the class is dropped in both directions. */
  readonly suppressed?: readonly FrameType[];
  /** Extra slots for TCP to recover, because its timeout doubles while nothing arrives. */
  readonly recoverySlots?: number;
}

const IPV6_TYPES: readonly FrameType[] = ['ospfv3 hello', 'mld', 'ping6', 'neighbor solicitation'];
const NON_IPV4_TYPES: readonly FrameType[] = [...IPV6_TYPES, 'bpdu', 'arp request', 'arp reply', 'gratuitous arp'];
const IPV4_TYPES = (Object.keys(FRAME_FILTERS) as FrameType[]).filter(
  (frameType) => !NON_IPV4_TYPES.includes(frameType),
);

/** The classes that the switched lab carries. protocols/protocols.ts tests the other classes. */
type SwitchedClass = Exclude<ProtocolClass, keyof typeof PROTOCOL_WORDS>;

const PROTOCOLS: Readonly<Record<SwitchedClass, Omit<ClassCase, 'name' | 'match'>>> = {
  bpdu: { matchedTypes: ['bpdu'] },
  vrrp: { matchedTypes: ['vrrp'] },
  ospf: { matchedTypes: ['ospf hello', 'ospfv3 hello', 'ospf update'] },
  'ospf-hello': { matchedTypes: ['ospf hello', 'ospfv3 hello'] },
  bfd: { matchedTypes: ['bfd'] },
  bgp: { matchedTypes: ['bgp'], recoverySlots: 2 },
  arp: { matchedTypes: ['arp request', 'arp reply', 'gratuitous arp'] },
  'arp-request': { matchedTypes: ['arp request', 'gratuitous arp'], suppressed: ['arp reply'] },
  'arp-reply': { matchedTypes: ['arp reply'] },
  garp: { matchedTypes: ['gratuitous arp'] },
  igmp: { matchedTypes: ['igmp'] },
  mld: { matchedTypes: ['mld'] },
  corosync: { matchedTypes: ['corosync'] },
  ndp: { matchedTypes: ['neighbor solicitation'] },
  dns: { matchedTypes: ['dns'] },
  vxlan: { matchedTypes: ['vxlan'] },
  icmp: { matchedTypes: ['ping', 'large ping', 'ping6', 'mld'] },
  tcp: { matchedTypes: ['bgp', 'other tcp'], recoverySlots: 2 },
  udp: { matchedTypes: ['bfd', 'corosync', 'dns', 'vxlan', 'other udp'] },
  ipv4: { matchedTypes: IPV4_TYPES, recoverySlots: 2 },
  ipv6: { matchedTypes: IPV6_TYPES },
  broadcast: { matchedTypes: ['arp request', 'gratuitous arp'], suppressed: ['arp reply'] },
  multicast: {
    matchedTypes: ['bpdu', 'vrrp', 'ospf hello', 'ospfv3 hello', 'ospf update', 'igmp', 'mld', 'neighbor solicitation'],
  },
};

const UDP_TO_R2 = { source: '10.0.0.1', destination: '10.0.0.2', protocol: 'udp' };

export const CLASS_CASES: readonly ClassCase[] = [
  ...Object.entries(PROTOCOLS).map(([protocol, rest]) => ({
    name: protocol,
    match: { protocol },
    ...rest,
  })),
  {
    name: 'a flow',
    match: { flow: { ...UDP_TO_R2, 'destination-port': 7777 } },
    matchedTypes: ['other udp'],
    matchedReverseTypes: [],
  },
  { name: 'large packets', match: { 'larger-than': '1000B' }, matchedTypes: ['large ping'] },
];

/**
 * The length of one time slot of the scenario, in seconds. Each case takes two slots: a drop toward r2, then a netem
 * loss in both directions.
 */
export const SLOT_S = 2;
const FIRST_SLOT_START_S = 10;
/** Slots without faults, to check that every frame type is present. */
const QUIET_SLOTS = 2;

/** The first slot of each case. */
export const FIRST_SLOTS: readonly number[] = CLASS_CASES.map(
  (_, k) => QUIET_SLOTS + CLASS_CASES.slice(0, k).reduce((sum, { recoverySlots = 0 }) => sum + 2 + recoverySlots, 0),
);
const slotCount = (FIRST_SLOTS.at(-1) ?? 0) + 2;

/** Prints one line per frame type, with the number of captured frames in each slot. + means ten or more. */
const COUNT_SCRIPT = [
  ...Object.entries(FRAME_FILTERS).map(
    ([frameType, filter]) =>
      `tcpdump -nttr /run/capture '${filter}' 2>/dev/null | awk -v first=$(cat /run/first) -v name='${frameType}' '
    { at = ($1 - first) / ${SLOT_S}; into = at - int(at); if (at > 0 && into > 0.03 && into < 0.97) n[int(at)]++ }
    END { for (k = 0; k < ${slotCount}; k++) row = row (n[k] > 9 ? "+" : n[k] + 0); print name ":" row }'`,
  ),
].join('\n');

/** The exit code of timeout(1) after it has stopped its command. */
const TIMEOUT_EXIT_CODE = 124;

const buildActionStep = (id: string, atS: number, node: string, argv: readonly string[], rc = 0): object => ({
  id,
  at: `${atS}s`,
  act: { as: node, argv, rc, within: '10m' },
});

/** Returns the steps that capture incoming frames and count them. The step with the ID `side` prints the counts. */
function buildCaptureSteps(side: string, node: string, device: string): readonly object[] {
  const tcpdump = ['tcpdump', '-ni', device, '-Q', 'in', '-Z', 'root', '-s', '128', '-w'];
  const forS = String(slotCount * SLOT_S + 4);
  const timeoutCommand = ['timeout', '--signal', 'INT', forS];
  return [
    buildActionStep(
      `capture-${side}`,
      FIRST_SLOT_START_S - 2,
      node,
      [...timeoutCommand, ...tcpdump, '/run/capture'],
      TIMEOUT_EXIT_CODE,
    ),
    buildActionStep(`start-time-${side}`, FIRST_SLOT_START_S, node, ['sh', '-c', 'date +%s.%N >/run/first']),
    buildActionStep(side, FIRST_SLOT_START_S + slotCount * SLOT_S + 5, node, ['bash', '-c', COUNT_SCRIPT]),
  ];
}

const TCP_CLIENT_COMMAND = 'iperf3 --client 10.0.0.1 --time 600 --bitrate 8k --length 200';

/** Drops each class in its slots, and counts the frames that reach r2 and its switch. */
const scenario: object = {
  name: 'frame-classes',
  lab: {
    file: fileURLToPath(new URL('switched/switched.clab.yml', import.meta.url)),
  },
  probes: { ping: { icmp: { from: 'r1', to: 'r2', rate: '2/s' } } },
  ready: { within: '60s', hold: '2s', that: ['ping.ok'] },
  timeline: [
    buildActionStep('traffic-r1', 1, 'r1', ['sh', '-c', 'bash /usr/local/bin/speak 1 2 >/dev/null 2>&1 &']),
    buildActionStep('traffic-r2', 1, 'r2', ['sh', '-c', 'bash /usr/local/bin/speak 2 1 >/dev/null 2>&1 &']),
    buildActionStep('tcp-server', 2, 'r1', ['iperf3', '--server', '--daemon']),
    buildActionStep('tcp', 3, 'r2', ['sh', '-c', `${TCP_CLIENT_COMMAND} </dev/null >/dev/null 2>&1 &`]),
    ...buildCaptureSteps('forward', 'r2', 'eth1'),
    ...buildCaptureSteps('reverse', 'sw-b', 'eth4'),
    ...CLASS_CASES.flatMap(({ match }, k) => {
      const atS = FIRST_SLOT_START_S + (FIRST_SLOTS[k] ?? 0) * SLOT_S;
      const loss = { gemodel: { p: '50%', r: '50%', 'loss-bad': '100%', 'loss-good': '100%' } };
      return [
        {
          id: `drop-${k}`,
          at: `${atS}s`,
          for: `${SLOT_S}s`,
          drop: { link: 'to-r2', toward: 'r2', ...match },
        },
        {
          id: `impair-${k}`,
          at: `${atS + SLOT_S}s`,
          for: `${SLOT_S}s`,
          impair: { link: 'to-r2', match, loss },
        },
      ];
    }),
  ],
  recovery: '5s',
};

type FrameCounts = ReadonlyMap<FrameType, readonly number[]>;

function readFrameCounts(run: RunEvents, side: 'forward' | 'reverse'): FrameCounts {
  const lines = run.actionOutput(side).trimEnd().split('\n');
  const rows = lines.map((line): [FrameType, number[]] => {
    const [frameType, row = ''] = line.split(':');
    return [frameType as FrameType, row.split('').map((digit) => (digit === '+' ? 10 : Number(digit)))];
  });
  assert.equal(rows.length, Object.keys(FRAME_FILTERS).length, run.actionOutput(side));
  return new Map(rows);
}

/** Returns the frame types that were not captured in a slot. */
const getMissingTypes = (rows: FrameCounts, slot: number): readonly FrameType[] =>
  [...rows].filter(([, counts]) => (counts[slot] ?? 0) === 0).map(([frameType]) => frameType);

const sorted = (frameTypes: readonly FrameType[]): readonly FrameType[] => [...frameTypes].sort();

export const frameClasses: MeasuredScenario = {
  name: 'frame classes',
  scenario,
  measurements: [
    {
      kind: 'drop',
      about: 'tcpdump sees every frame type without a fault',
      check: (run) => {
        for (let slot = 0; slot < QUIET_SLOTS; slot++) {
          assert.deepEqual(getMissingTypes(readFrameCounts(run, 'forward'), slot), []);
          assert.deepEqual(getMissingTypes(readFrameCounts(run, 'reverse'), slot), ['bpdu']);
        }
      },
    },
    ...CLASS_CASES.flatMap(({ name, matchedTypes, matchedReverseTypes = matchedTypes, suppressed = [] }, k) => {
      const slot = FIRST_SLOTS[k] ?? 0;
      return [
        {
          kind: 'drop',
          about: `${name}, one way: tcpdump misses only these frames, and sees them in the other direction`,
          check: (run: RunEvents): void => {
            assert.deepEqual(sorted(getMissingTypes(readFrameCounts(run, 'forward'), slot)), sorted(matchedTypes));
            const missingInReverse = getMissingTypes(readFrameCounts(run, 'reverse'), slot);
            const receivedInReverse = matchedTypes.filter((frameType) => !missingInReverse.includes(frameType));
            assert.ok(receivedInReverse.length > 0 || name === 'bpdu' || name === 'arp-reply');
          },
        },
        {
          kind: 'impair',
          about: `${name}, both ways: tcpdump misses only these frames`,
          check: (run: RunEvents): void => {
            const missingForward = [...matchedTypes, ...suppressed];
            assert.deepEqual(
              sorted(getMissingTypes(readFrameCounts(run, 'forward'), slot + 1)),
              sorted(missingForward),
            );
            const missingInReverse = new Set<FrameType>([...matchedReverseTypes, ...suppressed, 'bpdu']);
            assert.deepEqual(
              sorted(getMissingTypes(readFrameCounts(run, 'reverse'), slot + 1)),
              sorted([...missingInReverse]),
            );
          },
        },
      ];
    }),
  ],
};
