import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const LABS = fileURLToPath(new URL('../../../labs/', import.meta.url));

export function edit(path: string, from: string, to: string): void {
  const text = readFileSync(path, 'utf8');
  assert.ok(text.includes(from), `${path} lacks ${from}`);
  writeFileSync(path, text.replace(from, to));
}

/** Every VRRP advertisement is recorded on every link, which costs more CPU time than the test traffic. */
const ADVERT_S = 1;

const ROUTERS = [1, 2, 3];
const listPeers = (self: number) => ROUTERS.filter((other) => other !== self);
const getNetwork = (self: number, peer: number) => `10.0.${Math.min(self, peer)}${Math.max(self, peer)}`;

const toFrrNodes = (numbers: number[]) =>
  Object.fromEntries(
    numbers.map((self) => [`r${self}`, { image: 'chaos/frr', binds: [`r${self}.conf:/etc/frr/frr.conf`] }]),
  );

/** Writes three FRR routers. Interface ethN leads to router N, and `configure` returns the further lines of a router. */
function writeTriangle(directory: string, configure: (self: number) => string[]): void {
  mkdirSync(directory, { recursive: true });
  for (const self of ROUTERS) {
    const addresses = listPeers(self).map(
      (peer) => `interface eth${peer}\n ip address ${getNetwork(self, peer)}.${self}/24`,
    );
    writeFileSync(join(directory, `r${self}.conf`), `${[...addresses, ...configure(self)].join('\n')}\n`);
  }
  const links = ROUTERS.flatMap((a) =>
    ROUTERS.slice(a).map((b) => ({ endpoints: [`r${a}:eth${b}`, `r${b}:eth${a}`] })),
  );
  writeLab(join(directory, 'triangle.clab.yml'), toFrrNodes(ROUTERS), links);
}

/** Each function writes a correct lab into a directory, and returns a function that plants the mistake in a copy. */
export const PLANTED = {
  /** Two routers have two links, and OSPF prefers the first one. */
  ospfCost(directory: string) {
    mkdirSync(directory, { recursive: true });
    const settings = ['area 0', 'network point-to-point', 'hello-interval 1', 'dead-interval 4'];
    for (const self of [1, 2]) {
      const interfaces = [1, 2].flatMap((link) => [
        `interface eth${link}`,
        ` ip address 10.0.${link}.${self}/24`,
        ...[...settings, `cost ${link}0`].map((each) => ` ip ospf ${each}`),
      ]);
      const loopback = ['interface lo', ` ip address 10.0.0.${self}/32`, ' ip ospf area 0'];
      writeFileSync(join(directory, `r${self}.conf`), `${[...interfaces, ...loopback, 'router ospf'].join('\n')}\n`);
    }
    const links = ['eth1', 'eth2'].map((name) => ({ endpoints: [`r1:${name}`, `r2:${name}`] }));
    writeLab(join(directory, 'pair.clab.yml'), toFrrNodes([1, 2]), links);
    return (copy: string) => edit(join(copy, 'r1.conf'), 'cost 10', 'cost 100');
  },

  bgpNeighbor(directory: string) {
    writeTriangle(directory, (self) => [
      ...(self === 3 ? [] : ['interface lo', ` ip address 10.0.0.${self}/32`]),
      ...[`router bgp 6500${self}`, ' no bgp ebgp-requires-policy', ' timers bgp 3 9'],
      ...listPeers(self).map((peer) => ` neighbor ${getNetwork(self, peer)}.${peer} remote-as 6500${peer}`),
      ...(self === 3 ? [] : [` network 10.0.0.${self}/32`]),
    ]);
    return (copy: string) => edit(join(copy, 'r3.conf'), ' neighbor 10.0.23.2 remote-as 65002\n', '');
  },

  vrrpPriority(directory: string) {
    cpSync(join(LABS, 'gateway-pair'), directory, { recursive: true });
    for (const priority of [150, 100]) {
      edit(
        join(directory, 'gateway-pair.clab.yml'),
        `${priority}, ADVERT: \${ADVERT:=0.3}`,
        `${priority}, ADVERT: ${ADVERT_S}`,
      );
    }
    return (copy: string) => edit(join(copy, 'gateway-pair.clab.yml'), 'PRIORITY: 150', 'PRIORITY: 50');
  },

  /** The two routers are enough for a mistake that shows without any failure. */
  firewallRule(directory: string) {
    cpSync(join(LABS, 'gateway-pair/keepalived.conf'), join(directory, 'keepalived.conf'));
    const toRouter = (host: number, priority: number) => ({
      image: 'chaos/firewall',
      env: { PRIORITY: priority, ADVERT: ADVERT_S },
      binds: ['nftables.conf:/etc/nftables.conf:ro', 'keepalived.conf:/etc/keepalived/keepalived.conf:ro'],
      exec: [`ip address add 10.0.0.${host}/24 dev eth1`],
    });
    writePair(join(directory, 'pair.clab.yml'), { r1: toRouter(1, 150), r2: toRouter(2, 100) });
    const rules =
      'table inet filter {\n chain input {\n  type filter hook input priority 0\n  tcp dport 23 drop\n }\n}\n';
    writeFileSync(join(directory, 'nftables.conf'), rules);
    return (copy: string) => edit(join(copy, 'nftables.conf'), 'tcp dport 23', 'ip protocol vrrp');
  },
};

/** Writes the correct lab into `old`, and the lab with the mistake into `new`. */
export function writeBothLabs(root: string, name: keyof typeof PLANTED): void {
  const plant = PLANTED[name](join(root, 'old'));
  cpSync(join(root, 'old'), join(root, 'new'), { recursive: true });
  plant(join(root, 'new'));
}

/** Gives the hosts the addresses 10.1.0.1, 10.1.0.2 and so on. */
function addAddresses(hosts: Record<string, object>): Record<string, object> {
  const entries = Object.entries(hosts).map(([name, node], i) => [
    name,
    { exec: [`ip address add 10.1.0.${i + 1}/24 dev eth1`], ...node },
  ]);
  return Object.fromEntries(entries);
}

export function writeLab(file: string, nodes: Record<string, object>, links: readonly object[]): void {
  const topology = { defaults: { kind: 'linux', image: 'chaos/linux' }, nodes, links };
  writeFileSync(file, JSON.stringify({ name: 'lan', topology }));
}

/**
 * Writes two routers with two links. Once per second, `a` tests the first link. If that is down, it runs a script, in
 * which `backup` moves the route to the second link.
 */
export function writeScriptedFailover(file: string, script: string): void {
  const configure = (self: number, peer: number) => [
    ...[1, 2].map((link) => `ip address add 10.0.${link}.${self}/24 dev eth${link}`),
    `ip address add 10.9.0.${self}/32 dev lo`,
    `ip route add 10.9.0.${peer} via 10.0.1.${peer}`,
  ];
  const sysctls = { 'net.ipv4.ip_forward': 1, 'net.ipv4.conf.all.ignore_routes_with_linkdown': 1 };
  // Starting a program each second would be expensive, so `read -t` waits on an empty pipe.
  const isUp = 'read up </sys/class/net/eth1/carrier && ((up))';
  const watch = `mkfifo /tmp/empty; sleep 10; while read -t 1 <>/tmp/empty; ${isUp}; do :; done`;
  const failover = script.replaceAll('backup', 'ip route replace 10.9.0.2 via 10.0.2.2');
  const nodes = {
    a: { sysctls, exec: configure(1, 2), cmd: `bash -c '${watch}; ${failover}; sleep infinity'` },
    b: { sysctls, exec: [...configure(2, 1), 'ip route add 10.9.0.1 via 10.0.2.1 metric 10'] },
  };
  writeLab(
    file,
    nodes,
    ['eth1', 'eth2'].map((name) => ({ endpoints: [`a:${name}`, `b:${name}`] })),
  );
}

/** Writes a lab in which a switch joins these hosts. */
export function writeLan(file: string, hosts: Record<string, object>, switchCommands: string[] = []): void {
  const links = Object.keys(hosts).map((name, i) => ({ endpoints: [`sw:eth${i + 1}`, `${name}:eth1`] }));
  writeLab(file, { ...addAddresses(hosts), sw: { image: 'chaos/bridge', exec: switchCommands } }, links);
}

/** Writes a lab in which host `b` bridges between the hosts `a` and `c`. */
export function writeChain(file: string, { a, b, c }: Record<'a' | 'b' | 'c', object>): void {
  const exec = [
    'ip link add br0 up type bridge',
    ...['eth1', 'eth2'].map((name) => `ip link set ${name} master br0`),
    'ip address add 10.1.0.2/24 dev br0',
  ];
  const links = [{ endpoints: ['a:eth1', 'b:eth1'] }, { endpoints: ['b:eth2', 'c:eth1'] }];
  writeLab(file, addAddresses({ a, b: { ...b, exec }, c }), links);
}

/** Writes a lab in which one link joins two hosts. It has the fewest failures to try. */
export function writePair(file: string, hosts: Record<string, object>, linkKeys: object = {}): void {
  writeLab(file, addAddresses(hosts), [{ endpoints: Object.keys(hosts).map((name) => `${name}:eth1`), ...linkKeys }]);
}
