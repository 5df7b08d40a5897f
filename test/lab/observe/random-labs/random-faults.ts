import { getServiceNetworks, SERVICE_ADDRESSES } from './random-lab.ts';

/** Each entry returns a fault, or `{ node, on, off }` with the shell commands that make and undo a change. */
const FAULT_GENERATORS = {
  'carrier-loss': (lab) => ({ 'carrier-loss': { link: pickLink(lab).name } }),
  'one-sided carrier-loss': (lab) => ({
    'carrier-loss': { end: lab.pick(pickLink(lab).endpoints) },
  }),
  'black-hole': (lab) => ({ 'black-hole': { link: pickLink(lab).name } }),
  'one-way black-hole': (lab) => {
    const { name, endpoints } = pickLink(lab);
    return { 'black-hole': { link: name, toward: lab.pick(endpoints).split(':')[0] } };
  },
  'total loss': (lab) => ({ impair: { link: pickLink(lab).name, loss: '100%' } }),
  delay: (lab) => ({ impair: { link: pickLink(lab).name, delay: '5ms' } }),
  'class drop': (lab) => {
    const protocol = lab.pick(['arp', 'arp-reply', 'ndp', 'ipv4', 'ipv6', 'udp', 'ospf', 'broadcast', 'multicast']);
    return { drop: { link: pickLink(lab).name, protocol } };
  },
  partition: (lab) => {
    const order = [lab.hosts[0], lab.routers[0], ...lab.routers.slice(2), lab.routers[1], lab.hosts[1]];
    const splitIndex = 1 + lab.pick([...order.keys()].slice(0, -1));
    const groups = [order.slice(0, splitIndex), order.slice(splitIndex)];
    return {
      partition: {
        groups,
        ...(lab.chance(0.3) && { toward: lab.pick(order.slice(splitIndex - 1, splitIndex + 1)) }),
      },
    };
  },
  'admin-down': (lab) => ({ 'admin-down': { end: lab.pick(pickLink(lab).endpoints) } }),
  'node-stop': (lab) => ({
    'node-stop': {
      node: lab.pick(Object.keys(lab.nodes).filter((node) => !lab.hosts.includes(node))),
    },
  }),
  'discard rule': (lab) => ({
    route: {
      node: lab.pick(lab.routers),
      'black-hole': lab.pick([0, 1].flatMap(getServiceNetworks)),
    },
  }),
  'route removed': (lab) => {
    const { node, texts } = lab.pick(lab.routes);
    const text = lab.pick(texts);
    return { node, on: `ip route del ${text}`, off: `ip route replace ${text}` };
  },
  'discard route': (lab) =>
    createHostRoute(lab, (to) => `${lab.pick(['blackhole', 'unreachable', 'prohibit', 'throw'])} ${to}`),
  'route to a random neighbor': (lab) => createHostRoute(lab, (to, via) => `${to} ${via}`),
  'expiring route': (lab) => createHostRoute(lab, (to, via) => `${to} ${via} expires 3`, 1),
  'source-specific route': (lab) => createHostRoute(lab, (to) => `blackhole ${to} from fd00::/16`, 1),
  'mpls route': (lab) => createHostRoute(lab, (to, via) => `${to} encap mpls 100 ${via}`),
  'policy rule': (lab) => {
    const rule = 'pref 5 from 10.0.0.0/8 prohibit';
    return { node: lab.pick(lab.routers), on: `ip rule add ${rule}`, off: `ip rule del ${rule}` };
  },
  'forwarding off': (lab) => {
    const path = `/proc/sys/net/${lab.pick(['ipv4', 'ipv6'])}/conf/all/forwarding`;
    return { node: lab.pick(lab.routers), on: `echo 0 > ${path}`, off: `echo 1 > ${path}` };
  },
  firewall: (lab) => ({
    node: lab.pick(lab.routers),
    on: `nft 'add table ${lab.pick(['inet', 'ip', 'ip6'])} f { chain c { type filter hook forward priority 0; drop; }; }'`,
    off: 'nft flush ruleset',
  }),
  'address removed': (lab) => {
    const { node, device, addresses } = lab.pick(lab.pick(lab.segments).ends);
    const address = `${addresses[1]}/64 dev ${device}`;
    return { node, on: `ip address del ${address}`, off: `ip address add ${address}` };
  },
  'new MAC address': (lab) => {
    const { node, device } = lab.pick(lab.pick(lab.segments).ends);
    return {
      node,
      on: `ip link set ${device} address 02:00:00:00:00:${lab.pick([11, 22, 33, 44])}`,
      off: 'true',
    };
  },
  'VLAN removed from a trunk': (lab) => {
    const segment = lab.segments.find(({ trunk }) => trunk !== undefined);
    if (segment === undefined) return FAULT_GENERATORS['black-hole'](lab);
    const vlan = `dev ${segment.trunk} vid 30`;
    return {
      node: segment.switches[0],
      on: `bridge vlan del ${vlan}`,
      off: `bridge vlan add ${vlan}`,
    };
  },
};
const LOOP_CAUSING_FAULTS = ['route to a random neighbor', 'expiring route'];
const COMMON_FAULTS = ['carrier-loss', 'black-hole', 'partition'];

function pickLink(lab) {
  return lab.pick(lab.pick(lab.segments).links);
}

/** Adds a more specific route for one of the service addresses on a random router. Family 0 is IPv4, and 1 is IPv6. */
function createHostRoute(lab, route, family = lab.pick([0, 1])) {
  const node = lab.pick(lab.routers);
  const { device, peer } = lab.pick(lab.segments.flatMap(({ ends }) => ends).filter((end) => end.node === node));
  const text = `${route(lab.pick(SERVICE_ADDRESSES)[family], `via ${peer.addresses[family]} dev ${device}`)} ${lab.tableOf(node)}`;
  const ip = `ip -${family === 0 ? 4 : 6} route`;
  return { node, on: `${ip} add ${text}`, off: `${ip} del ${text}` };
}

/** Returns the timeline steps for a random fault, and its description. */
export function createRandomFault(lab, id, atS, forS) {
  const kind = lab.pick([...Object.keys(FAULT_GENERATORS), ...COMMON_FAULTS, ...COMMON_FAULTS]);
  const chosen = FAULT_GENERATORS[kind](lab);
  // In a routing loop, a broadcast bond doubles each packet on every pass. That flood would overflow the kernel's receive
  // backlog, which all labs of the run share.
  const mayFlood =
    LOOP_CAUSING_FAULTS.includes(kind) && lab.segments.some((each) => each.kind.startsWith('bond:broadcast'));
  const fault = mayFlood ? { ...chosen, on: 'true' } : chosen;
  const description = { kind, atS, forS, text: JSON.stringify(fault) };
  if (fault.on === undefined) return { ...description, steps: [{ id, at: `${atS}s`, for: `${forS}s`, ...fault }] };
  // A command can fail because an earlier fault removed its target. The lab is then just in another random state.
  const createAction = (phase, s) => ({
    id: `${id}-${phase}`,
    at: `${s}s`,
    act: { as: fault.node, argv: ['sh', '-c', `${fault[phase]} || true`] },
  });
  return { ...description, steps: [createAction('on', atS), createAction('off', atS + forS)] };
}
