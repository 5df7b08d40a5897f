import { PROTOCOL_CLASSES } from '../../../../src/model/desired-state/desired-effect.ts';
import { createRandomStream, uniform } from '../../../../src/plugins/fault/random.ts';
import { arp, ethernetFrame, ipv6, udp, withSourceMac } from '../frames.ts';
import { FRAMES } from '../sample-frames.ts';
import { createFilter, createFrames, isSelected, stamp } from './random-frames.ts';

/**
 * A lab has rounds of one second, each with one fault. A round lists the frames that its nodes send, with the expected
 * fate at each receiver: 'intact', 'lost', 'maybe-lost', 'delayed', 'duplicated' or 'corrupted'.
 */

export const ROUNDS = 24;
export const DELAY_MS = 40;

function createDice(seed, name) {
  const random = createRandomStream(seed, name);
  return {
    chance: (ratio) => uniform(random) < ratio,
    pick: (values) => values[Math.floor(uniform(random) * values.length)],
  };
}

/** Each is the fault, given its target and filter, and the fate of the selected frames. */
const FAULTS = [
  [(target, filter) => ({ drop: { ...target, ...filter } }), 'lost'],
  [(target, filter) => ({ drop: { ...target, ...filter, ratio: '50%' } }), 'maybe-lost'],
  [(target, filter) => ({ refuse: { ...target, ...filter } }), 'lost'],
  [(target) => ({ 'black-hole': target }), 'lost'],
  ...Object.entries({
    lost: { loss: '100%' },
    delayed: { delay: `${DELAY_MS}ms` },
    duplicated: { duplicate: '100%' },
    corrupted: { corrupt: '100%' },
  }).map(([fate, settings]) => [
    (target, match) => ({ impair: { ...target, ...settings, ...(Object.keys(match).length > 0 && { match }) } }),
    fate,
  ]),
];

/** Two nodes on one link, which carries all kinds of frames. */
export function createFilterLab(seed) {
  const dice = createDice(seed, 'filters');
  const hosts = [`s${seed}-left`, `s${seed}-right`];
  const link = `s${seed}-wire`;
  let frameCount = 0;
  const rounds = Array.from({ length: ROUNDS }, (_, round) => {
    const [createFault, fate] = FAULTS[round % FAULTS.length];
    const [kind] = Object.keys(createFault({}, {}));
    const protocols = kind === 'refuse' ? ['tcp', 'udp', 'bgp', 'dns'] : [...PROTOCOL_CLASSES, 'tcp', 'udp', 'udp'];
    const { filter: randomFilter, samples } = createFilter(dice, protocols);
    const hasFilter = kind !== 'black-hole' && (kind !== 'impair' || dice.chance(0.85));
    const isTcpByDefault = kind === 'refuse' && randomFilter.flow?.protocol === undefined;
    const filter = hasFilter ? { ...(isTcpByDefault && { protocol: 'tcp' }), ...randomFilter } : {};
    const toward = dice.pick([undefined, ...hosts]);
    const allowsHard = dice.chance(0.3);
    const frames = Array.from({ length: 50 }, () => {
      const side = dice.pick([0, 1]);
      const sample = dice.pick(dice.chance(0.6) ? samples : FRAMES);
      return createFrames(dice, sample, ++frameCount, allowsHard).map((frame) => {
        const isHit = toward !== hosts[side] && isSelected(filter, frame);
        return {
          ...frame,
          sender: hosts[side],
          interface: 'eth1',
          fates: { [hosts[1 - side]]: isHit ? fate : 'intact' },
        };
      });
    }).flat();
    const target = toward === undefined ? { link } : { link, toward };
    return { faults: [createFault(target, filter)], filter, frames };
  });
  const links = [{ endpoints: hosts.map((host) => `${host}:eth1`), mtu: 2000, vars: { chaos: { name: link } } }];
  return {
    name: `s${seed}-filters`,
    hosts: Object.fromEntries(hosts.map((host) => [host, []])),
    switches: [],
    links,
    rounds,
  };
}

const BROADCAST = 'ff:ff:ff:ff:ff:ff';

/** The commands that put the interface `top` on a node's links. */
const ATTACHMENTS = {
  macvlan: ['ip link add top link eth1 up type macvlan'],
  bridge: ['ip link add top up type bridge mcast_snooping 0', 'ip link set eth1 master top'],
  // A second link makes the node a possible switch.
  switch: ['ip link add top up type bridge mcast_snooping 0', 'ip link set eth1 master top'],
  bond: [
    'ip link add top type bond mode balance-rr',
    ...['eth1', 'eth2'].flatMap((name) => [`ip link set ${name} down`, `ip link set ${name} master top`]),
    'ip link set top up',
  ],
  plain: [],
};

/** Five hosts on a tree of switches. They broadcast from their own, virtual and borrowed MAC addresses. */
export function createPartitionLab(seed) {
  const dice = createDice(seed, 'partitions');
  const switches = Array.from({ length: dice.pick([1, 2, 3]) }, (_, i) => `s${seed}-sw${i}`);
  const links = [];
  const portCounts = {};
  const connect = (...nodes) => {
    const endpoints = nodes.map((node) => `${node}:eth${(portCounts[node] = (portCounts[node] ?? 0) + 1)}`);
    links.push({ endpoints, vars: { chaos: { name: `s${seed}-l${links.length}` } } });
  };
  // The labs of a run must not share addresses.
  const number = (seed % 256).toString(16).padStart(2, '0');
  const virtualMac = `00:00:5e:00:01:${number}`;
  const parents = {};
  switches.slice(1).forEach((name, i) => connect((parents[name] = dice.pick(switches.slice(0, i + 1))), name));
  const pathToRoot = (node) => (node === undefined ? [] : [node, ...pathToRoot(parents[node])]);
  const findPath = (from, to) => {
    const [up, down] = [pathToRoot(from), pathToRoot(to)];
    const top = up.find((node) => down.includes(node));
    return [...up.slice(0, up.indexOf(top) + 1), ...down.slice(0, down.indexOf(top)).reverse()];
  };
  const stubs = [];
  const hosts = Array.from({ length: 5 }, (_, i) => {
    const host = { name: `s${seed}-h${i}`, kind: dice.pick(Object.keys(ATTACHMENTS)) };
    const port = (parents[host.name] = dice.pick(switches));
    connect(host.name, port);
    if (host.kind === 'bond') connect(host.name, port);
    if (host.kind === 'switch') connect(host.name, stubs[stubs.push(`${host.name}-stub`) - 1]);
    return { ...host, mac: `02:00:00:01:${number}:0${i}`, interface: host.kind === 'plain' ? 'eth1' : 'top' };
  });
  const sharedLinks = links.filter(({ endpoints }) => !endpoints[1].includes('stub'));
  let frameCount = 0;
  const rounds = Array.from({ length: ROUNDS }, (_, round) => {
    const { partition, isBlocked } = createPartition(dice, [
      ...hosts.map(({ name }) => name),
      ...(dice.chance(0.3) ? switches : []),
    ]);
    // A frame stops at a node that must not hear its sender, or the previous node.
    const isLost = (sender, receiver) =>
      findPath(sender, receiver).some(
        (node, i, path) => i > 0 && (isBlocked(sender, node) || isBlocked(path[i - 1], node)),
      );
    // The labs of a run have their delays at the same time, because a delay anywhere makes chaos more careful.
    const hasDelay = round % 4 === 3;
    const delay = { impair: { link: dice.pick(sharedLinks).vars.chaos.name, delay: `${DELAY_MS}ms` } };
    // With a delay, identical frames cannot be told apart. A possible switch may also have forwarded them.
    const allowsHard = dice.chance(0.3);
    const garp = withSourceMac(virtualMac, arp(1, `10.0.${round}.254`, `10.0.${round}.254`));
    const send = (host, bytes) => {
      const others = hosts.filter((other) => other !== host);
      return {
        bytes,
        sender: host.name,
        interface: host.interface,
        copies: Object.fromEntries(others.map(({ name, kind }) => [name, kind === 'bond' ? 2 : 1])),
        fates: Object.fromEntries(others.map(({ name }) => [name, isLost(host.name, name) ? 'lost' : 'intact'])),
      };
    };
    const frames = Array.from({ length: 20 }, () => {
      const host = dice.pick(hosts);
      const isHard = host.kind === 'switch' || hasDelay;
      const isIdentical = dice.chance(0.3) && (allowsHard || !isHard);
      const ownMacs = host.kind === 'switch' && !allowsHard ? [host.mac] : [host.mac, virtualMac, virtualMac];
      const payload = Buffer.concat([stamp(++frameCount), Buffer.alloc(40)]);
      const packet = ipv6(17, Buffer.concat([udp(frameCount, seed % 256, 0), payload]));
      const frame = dice.chance(0.5) ? ethernetFrame(BROADCAST, 0x88b5, payload) : packet.fill(0xff, 0, 6);
      const tags = Buffer.from(dice.pick(['', '', '8100000a', '88a800648100000a']), 'hex');
      const tagged = Buffer.concat([frame.subarray(0, 12), tags, frame.subarray(12)]);
      const bytes = isIdentical ? garp : withSourceMac(dice.pick(ownMacs), tagged);
      const text = `${isIdentical ? 'identical frame' : 'frame'} from ${bytes.toString('hex', 6, 12)} (${host.kind})`;
      return { ...send(host, bytes), text, isIdentical, isHard: allowsHard && (isHard || isIdentical) };
    });
    if (round % 4 === 1) {
      const [origin, router] = [dice.pick(hosts), dice.pick(hosts)];
      const packet = ipv6(17, udp(++frameCount, seed % 256)).fill(0xff, 0, 6);
      const routed = withSourceMac(router.mac, packet).fill(63, 21, 22);
      // A node cannot route a packet that it has not received.
      const bypasses = (receiver) => isBlocked(origin.name, receiver) && !isLost(origin.name, router.name);
      frames.push(
        { ...send(origin, withSourceMac(origin.mac, packet)), text: 'packet' },
        { ...send(router, routed), text: 'routed packet', bypasses },
      );
    }
    return { faults: [{ partition }, ...(hasDelay ? [delay] : [])], hasDelay, frames };
  });
  const commands = Object.fromEntries(hosts.map(({ name, kind }) => [name, ATTACHMENTS[kind]]));
  return { name: `s${seed}-partitions`, hosts: commands, switches, stubs, links, rounds };
}

function createPartition(dice, names) {
  const order = names.map((name) => [dice.pick([0, 1, 2, 3, 4, 5, 6]), name]).sort().map(([, name]) => name); // prettier-ignore
  const members = order.slice(0, dice.pick([2, 3, 4, 5]));
  const split = dice.pick([1, Math.floor(members.length / 2)]);
  const isSingles = dice.chance(0.2);
  const groups = isSingles ? members.map((name) => [name]) : [members.slice(0, split), members.slice(split)];
  const toward = dice.chance(0.3) ? dice.pick(members) : undefined;
  const sideOf = (name) => groups.findIndex((group) => group.includes(name));
  return {
    partition: { ...(isSingles ? { of: members, into: 'singles' } : { groups }), ...(toward && { toward }) },
    isBlocked: (sender, receiver) =>
      members.includes(sender) &&
      members.includes(receiver) &&
      sideOf(sender) !== sideOf(receiver) &&
      (toward ?? receiver) === receiver,
  };
}
