import { createRandomStream, uniform } from '../../../../src/plugins/fault/random.ts';

/**
 * The IPv4 and IPv6 address of the left host and of the right host. The random labs are not connected to each other, so
 * they all use the same addresses.
 */
export const SERVICE_ADDRESSES = [
  ['192.0.2.1', '2001:db8:a::1'],
  ['198.51.100.1', '2001:db8:b::1'],
];
export const VRF = 'red';

const BOND_OPTIONS = {
  'active-backup': 'mode active-backup miimon 100',
  xor: 'mode balance-xor miimon 100 xmit_hash_policy layer3+4',
  'xor-by-mac': 'mode balance-xor miimon 100',
  'round-robin': 'mode balance-rr miimon 100',
  lacp: 'mode 802.3ad miimon 100 lacp_rate fast xmit_hash_policy layer3+4',
  broadcast: 'mode broadcast miimon 100',
};
const STP_ENV = { STP: 'on', HELLO_TIME: '1', MAX_AGE: '6', FORWARD_DELAY: '2' };

/**
 * Two hosts with routers between them: left - r1 - r2 - right. r1 and r2 may have a second, equal-cost path, directly or
 * through r3. Each segment is built in a random way, and each node may use a VRF.
 */
export class RandomLab {
  nodes = {};
  links = [];
  /** The lines for `ip -batch`, by node. */
  batches = {};
  /** Each is `{ kind, ends: [{ node, device, addresses }], links: [{ name, endpoints }], switches }`. */
  segments = [];
  /** Each is `{ node, side, texts }`, with the arguments of `ip route add` for each family. */
  routes = [];
  vrfs = new Set();
  /** Routers whose link to the host is outside their VRF. They leak routes between the VRF and the main table. */
  leaks = new Set();
  #portCounts = {};
  #random;

  constructor(seed) {
    this.seed = seed;
    this.#random = createRandomStream(seed, 'lab');
    this.hosts = ['left', 'right'].map((name, side) => this.#addHost(name, side));
    this.routers = ['r1', 'r2'].map((name) => this.#addRouter(name));
    const [r1, r2] = this.routers;
    for (const router of this.routers) if (this.vrfs.has(router) && this.chance(0.4)) this.leaks.add(router);
    const access = this.hosts.map((host, side) => this.#addSegment(host, this.routers[side]));
    const core = this.#addSegment(r1, r2);
    const paths = [[core.ends[1]], [core.ends[0]]];
    const secondPath = this.pick(['none', 'parallel', 'detour']);
    if (secondPath === 'parallel') {
      const { ends } = this.#addSegment(r1, r2);
      paths.forEach((path, side) => path.push(ends[1 - side]));
    } else if (secondPath === 'detour') {
      const r3 = this.#addRouter('r3');
      this.routers.push(r3);
      for (const side of [0, 1]) {
        const { ends } = this.#addSegment(this.routers[side], r3);
        paths[side].push(ends[1]);
        this.#addRoutes(r3, side, [ends[0]]);
      }
    }
    const isEcmp = this.chance(0.7);
    for (const side of [0, 1]) {
      const [host, router] = access[side].ends;
      this.#addRoutes(host.node, 1 - side, [router]);
      this.#addRoutes(router.node, side, [host]);
      if (this.leaks.has(router.node))
        this.#addIpCommands(router.node, ...getServiceNetworks(1 - side).map((to) => `route add ${to} dev ${VRF}`));
      if (isEcmp) this.#addRoutes(router.node, 1 - side, paths[side]);
      else paths[side].forEach((path, i) => this.#addRoutes(router.node, 1 - side, [path], 10 + i));
    }
  }

  /** Returns true with the given probability. */
  chance(ratio) {
    return uniform(this.#random) < ratio;
  }

  pick(choices) {
    return choices[Math.floor(uniform(this.#random) * choices.length)];
  }

  /** Returns the arguments that select a node's table in `ip route`. */
  tableOf(node) {
    return this.vrfs.has(node) ? `vrf ${VRF}` : '';
  }

  #addNode(name, overrides) {
    const node = `s${this.seed}-${name}`;
    this.nodes[node] = { kind: 'linux', image: 'chaos/linux', exec: [], ...overrides };
    this.batches[node] = [];
    return node;
  }

  #addIpCommands(node, ...lines) {
    this.batches[node].push(...lines);
  }

  #maybeAddVrf(node, ratio) {
    if (!this.chance(ratio)) return;
    this.vrfs.add(node);
    this.#addIpCommands(node, `link add ${VRF} up type vrf table 1001`);
  }

  #addHost(name, side) {
    const node = this.#addNode(name);
    const [v4, v6] = SERVICE_ADDRESSES[side];
    this.#maybeAddVrf(node, 0.25);
    if (this.vrfs.has(node)) {
      this.#addIpCommands(node, `address add ${v4}/32 dev ${VRF}`, `address add ${v6}/128 dev ${VRF}`);
    } else if (this.chance(0.5)) {
      const [network4, network6] = getServiceNetworks(side);
      this.#addIpCommands(
        node,
        `address add ${network4.replace('.0/', '.200/')} dev lo`,
        `route add local ${network6} dev lo`,
      );
    } else {
      this.#addIpCommands(
        node,
        'link add service up type dummy',
        `address add ${v4}/32 dev service`,
        `address add ${v6}/128 dev service`,
      );
    }
    return node;
  }

  #addRouter(name) {
    // Each router hashes on ports with a different seed, so that the test flows cover all equal-cost paths.
    const hashing = ['ipv4', 'ipv6'].flatMap((family) => [
      // 0x37 selects both addresses, the IP protocol and both ports.
      [`net.${family}.fib_multipath_hash_fields`, String(0x37)],
      [`net.${family}.fib_multipath_hash_policy`, '3'],
    ]);
    const ignoresLinkDown = String(Number(this.chance(0.5)));
    const linkDown = ['ipv4', 'ipv6'].flatMap((family) =>
      ['all', 'default'].map((scope) => [`net.${family}.conf.${scope}.ignore_routes_with_linkdown`, ignoresLinkDown]),
    );
    const sysctls = {
      'net.ipv6.conf.all.forwarding': '1',
      'net.ipv4.fib_multipath_hash_seed': String(1 + Math.floor(uniform(this.#random) * 1e9)),
      ...Object.fromEntries([...hashing, ...linkDown]),
    };
    const node = this.#addNode(name, { sysctls });
    this.#maybeAddVrf(node, 0.35);
    return node;
  }

  #addRoutes(node, side, gateways, metric = 10) {
    const localDevice = (gateway) => gateway.peer.device;
    const prefixes = getServiceNetworks(side);
    const texts = prefixes.map((prefix, family) => {
      const hops = gateways.map((gateway) => `via ${gateway.addresses[family]} dev ${localDevice(gateway)}`);
      const path = hops.length > 1 ? hops.map((hop) => `nexthop ${hop}`).join(' ') : hops[0];
      return `${prefix} ${this.tableOf(node)} metric ${metric} ${path}`;
    });
    this.routes.push({ node, side, texts });
    this.#addIpCommands(node, ...texts.map((text) => `route add ${text}`));
  }

  #addSegment(a, b) {
    const number = this.segments.length + 1;
    const segment = { number, links: [], switches: [], kind: '' };
    let devices = this.#addUnderlay(segment, a, b);
    const overlay =
      segment.kind === 'vlan-filtering'
        ? 'none'
        : this.pick([...Array(11).fill('none'), ...Array(5).fill('vlan'), 'qinq', 'macvlan', 'macvlan', 'vxlan']);
    devices = [a, b].map((node, side) => this.#addOverlay(node, devices[side], overlay, number, side));
    segment.kind += overlay === 'none' ? '' : `+${overlay}`;
    segment.ends = [a, b].map((node, side) => {
      const [device, addresses] = [devices[side], [`10.0.${number}.${side + 1}`, `fd00:${number}::${side + 1}`]];
      const isLeaking = this.leaks.has(node) && this.hosts.includes(a);
      if (this.vrfs.has(node) && !isLeaking) this.#addIpCommands(node, `link set ${device} master ${VRF}`);
      this.#addIpCommands(
        node,
        `address add ${addresses[0]}/24 dev ${device}`,
        `address add ${addresses[1]}/64 dev ${device} nodad`,
      );
      return { node, device, addresses };
    });
    segment.ends.forEach((end, side) => (end.peer = segment.ends[1 - side]));
    this.segments.push(segment);
    return segment;
  }

  /** Connects two nodes directly, or through switches or bonds. Returns the interface name at each node. */
  #addUnderlay(segment, a, b) {
    const addLink = (from, to) => {
      const devices = [from, to].map((node) => `eth${(this.#portCounts[node] = (this.#portCounts[node] ?? 0) + 1)}`);
      const endpoints = [`${from}:${devices[0]}`, `${to}:${devices[1]}`];
      const name = `s${this.seed}-l${this.links.length}`;
      this.links.push({ endpoints, vars: { chaos: { name } } });
      segment.links.push({ name, endpoints });
      return devices;
    };
    const addSwitch = (env = {}) => {
      const node = this.#addNode(`sw${segment.number}-${segment.switches.length}`, {
        image: 'chaos/bridge',
        env,
      });
      segment.switches.push(node);
      return node;
    };
    const addBond = (node, members, mode) => {
      const name = `bond${segment.number}`;
      this.#addIpCommands(node, `link add ${name} type bond ${BOND_OPTIONS[mode]}`);
      for (const member of members)
        this.#addIpCommands(node, `link set ${member} down`, `link set ${member} master ${name}`);
      this.#addIpCommands(node, `link set ${name} up`);
      return name;
    };
    segment.kind = this.pick([
      'direct',
      'direct',
      'switch',
      'switch',
      'stp',
      'vlan-filtering',
      'bond',
      'bond',
      'bond',
      'bond-to-switch',
    ]);
    if (segment.kind === 'direct') return addLink(a, b);
    if (segment.kind === 'bond') {
      const picked = this.pick(['active-backup', ...Object.keys(BOND_OPTIONS)]);
      // Round-robin sends a broadcast bond's two copies over different members, which would hide a failed member.
      const conflict = { broadcast: 'round-robin', 'round-robin': 'broadcast' }[picked];
      const mode = this.segments.some(({ kind }) => kind.startsWith(`bond:${conflict}`)) ? 'xor' : picked;
      segment.kind = `bond:${mode}`;
      const wires = [addLink(a, b), addLink(a, b)];
      return [a, b].map((node, side) =>
        addBond(
          node,
          wires.map((each) => each[side]),
          mode,
        ),
      );
    }
    const first = addSwitch(segment.kind === 'stp' ? STP_ENV : {});
    if (segment.kind === 'stp') {
      const second = addSwitch(STP_ENV);
      addLink(first, second);
      addLink(first, second);
      return [addLink(a, first)[0], addLink(b, second)[0]];
    }
    const [[deviceA, portA], [deviceB, portB]] = [addLink(a, first), addLink(b, first)];
    if (segment.kind === 'switch') return [deviceA, deviceB];
    if (segment.kind === 'bond-to-switch')
      return [addBond(a, [deviceA, addLink(a, first)[0]], 'active-backup'), deviceB];
    // A trunk port for the first node and an access port for the second.
    this.#addIpCommands(first, 'link set br0 type bridge vlan_filtering 1');
    this.nodes[first].exec.push(
      `bridge vlan add dev ${portA} vid 29-31`,
      `bridge vlan add dev ${portB} vid 30 pvid untagged`,
    );
    segment.trunk = portA;
    this.#addIpCommands(a, `link add v${segment.number} link ${deviceA} up type vlan id 30`);
    return [`v${segment.number}`, deviceB];
  }

  #addOverlay(node, lower, kind, number, side) {
    const name = `top${number}`;
    const lines = {
      none: [],
      vlan: [`link add ${name} link ${lower} up type vlan id 10`],
      qinq: [
        `link add q${number} link ${lower} up type vlan proto 802.1ad id 20`,
        `link add ${name} link q${number} up type vlan id 10`,
      ],
      macvlan: [`link add ${name} link ${lower} up type macvlan mode bridge`],
      vxlan: [
        `address add 10.1.${number}.${side + 1}/24 dev ${lower}`,
        `link add ${name} up type vxlan id ${number} remote 10.1.${number}.${2 - side} dstport 4789`,
      ],
    }[kind];
    this.#addIpCommands(node, ...lines);
    return kind === 'none' ? lower : name;
  }
}

/** Returns the IPv4 and IPv6 network of the left host (side 0) or the right host (side 1). */
export function getServiceNetworks(side) {
  const [v4, v6] = SERVICE_ADDRESSES[side];
  return [v4.replace(/1$/u, '0/24'), v6.replace(/1$/u, '/64')];
}
