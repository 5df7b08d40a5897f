import assert from 'node:assert/strict';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { createHostsFile } from '../../../../src/lab/drivers/network/hosts-file.ts';
import type { Topology } from '../../../../src/model/topology/topology.ts';

const AUTO = 'config: { vars: { chaos: { addresses: auto } } }';
const MANUAL = 'config: { vars: { chaos: { addresses: manual } } }';

/** A link is 'a:eth1 b:eth1', optionally followed by its other keys. */
function read(
  nodes: string,
  links: readonly string[],
  { defaults = AUTO, top = '', foreignImages = false } = {},
): Topology {
  const lines = links.map((link) => link.replace(/^(\S+) (\S+)/u, "    - { endpoints: ['$1', '$2'],") + ' }');
  const text = `name: x\n${top}\ntopology:\n  defaults: { kind: linux, image: linux, ${defaults} }\n  nodes: { ${nodes} }\n  links:\n${lines.join('\n')}`;
  return readTopology(text, 'x.clab.yml', { environment: {}, directory: '/lab', foreignImages });
}

function listAddresses(...args: Parameters<typeof read>): readonly string[] {
  return read(...args).nodes.flatMap(({ name, addresses = [] }) =>
    addresses.map((each) => `${name}:${each.interface} ${each.address}`),
  );
}

/** Returns the lines of /etc/hosts after those for localhost. */
function listHosts(topology: Topology, name: string): readonly string[] | undefined {
  const node = topology.nodes.find((each) => each.name === name);
  assert.ok(node !== undefined);
  return createHostsFile(topology, node)?.trim().split('\n').slice(2);
}

function assertRejected(pattern: RegExp, ...args: Parameters<typeof read>): void {
  assert.throws(
    () => read(...args),
    (error) => error instanceof ChaosError && error.problems.some(({ message }) => pattern.test(message)),
  );
}

describe('automatic addresses', () => {
  it('gives each broadcast domain one subnet, and the switches no address', () => {
    const nodes = 'a: {}, b: {}, c: {}, s1: { kind: bridge }, s2: { kind: bridge }';
    assert.deepEqual(listAddresses(nodes, ['a:eth1 s1:p1', 'b:eth1 c:eth1', 's2:p1 b:eth2', 's1:p2 s2:p2']), [
      'a:eth1 10.200.1.1/24',
      'b:eth1 10.200.2.1/24',
      'b:eth2 10.200.1.2/24',
      'c:eth1 10.200.2.2/24',
    ]);
  });

  it('skips the management subnet and the subnets that the lab uses', () => {
    const exec = `['ip -4 a a 10.200.2.9 dev lo', "sh -c 'true; ip addr add dev lo 10.200.4.1/22'", ip route add 10.200.8.0/24 dev eth1]`;
    const links = ['a:eth1 b:eth1', "a:eth2 c:eth1 ipv4: ['10.200.3.0/31']"];
    assert.deepEqual(
      listAddresses(`a: {}, b: { exec: ${exec} }, c: {}`, links, { top: 'mgmt: { ipv4-subnet: 10.200.1.0/24 }' }),
      ['a:eth1 10.200.8.1/24', 'a:eth2 10.200.3.0/31', 'b:eth1 10.200.8.2/24', 'c:eth1 10.200.3.1/31'],
    );
  });

  it("joins a neighbor's subnet, and leaves manual nodes alone", () => {
    const nodes = `a: {}, b: { exec: [ip address add 10.0.0.1/24 dev eth1] }, c: { ${MANUAL} }, s: { kind: bridge }`;
    assert.deepEqual(listAddresses(nodes, ['a:eth1 s:p1', 'b:eth1 s:p2', 'c:eth1 s:p3']), ['a:eth1 10.0.0.2/24']);
  });

  it('uses a larger subnet for more than 254 nodes', () => {
    const names = Array.from({ length: 255 }, (_, n) => `n${n}`);
    const nodes = `${names.map((name) => `${name}: {}`).join(', ')}, s: { kind: bridge }`;
    const addresses = listAddresses(
      nodes,
      names.map((name) => `${name}:eth1 s:${name}`),
    );
    assert.deepEqual([addresses[0], addresses.at(-1)], ['n0:eth1 10.200.2.1/23', 'n254:eth1 10.200.2.255/23']);
  });

  it('rejects an unknown value, a full subnet, an exhausted pool and a foreign container @slow', () => {
    const link = ['a:eth1 b:eth1'];
    assertRejected(/invalid value/u, 'a: { config: { vars: { chaos: { addresses: [1] } } } }, b: {}', link);
    assertRejected(/10.0.0.1\/32 of its neighbors is full/u, 'a: {}, b: {}', ['a:eth1 b:eth1 ipv4: [10.0.0.1/32]']);
    assertRejected(/no room/u, 'a: { exec: [ip address add 10.0.0.1/8 dev lo] }, b: {}', link);
    assertRejected(/cannot have automatic/u, 'a: { image: acme/web }, b: {}', link, { foreignImages: true });
  });
});

describe('addresses on links', () => {
  it('reads both link formats, and skips an address that exec also adds', () => {
    const nodes = 'a: {}, b: { exec: [ip address add 10.0.0.2/24 dev eth1] }';
    const links = [
      "a:eth1 b:eth1 ipv4: [10.0.0.1/24, 10.0.0.2/24], ipv6: ['', 'FD00:0::2/64']",
      'a:eth3 b:eth3 }\n    - { type: veth, endpoints: [{ node: a, interface: eth2, ipv4: 10.1.0.0/31 }, { node: b, interface: eth2 }]',
    ];
    assert.deepEqual(listAddresses(nodes, links), [
      'a:eth1 10.0.0.1/24',
      'a:eth3 10.200.1.1/24',
      'a:eth2 10.1.0.0/31',
      'b:eth1 fd00::2/64',
      'b:eth3 10.200.1.2/24',
      'b:eth2 10.1.0.1/31',
    ]);
  });

  it('leaves them to the lab unless the node has automatic addresses', () => {
    const links = ['a:eth1 b:eth1 ipv4: [10.0.0.1/24, 10.0.0.2/24]'];
    assert.deepEqual(listAddresses('a: {}, b: {}', links, { defaults: '' }), []);
    assert.deepEqual(listAddresses(`a: {}, b: { ${MANUAL} }`, links), ['a:eth1 10.0.0.1/24']);
  });

  it('rejects invalid addresses', () => {
    for (const field of [
      "ipv6: ['1::2::3/64']",
      "ipv4: ['fd00::1/64']",
      'ipv4: [10.0.0.01/24]',
      'ipv4: [10.0.0.1/33]',
    ]) {
      assertRejected(/not a valid endpoint address/u, 'a: {}, b: {}', [`a:eth1 b:eth1 ${field}`]);
    }
  });
});

describe('createHostsFile', () => {
  it('resolves a name to the address in a shared subnet, or else to the first address', () => {
    const topology = read('a: {}, r: { hostname: gw.example }, b: {}', ['a:eth1 r:eth1', 'r:eth2 b:eth1']);
    assert.deepEqual(listHosts(topology, 'a'), ['10.200.1.1 a', '10.200.1.2 gw.example r', '10.200.2.2 b']);
    assert.deepEqual(listHosts(topology, 'b'), ['10.200.2.2 b', '10.200.1.1 a', '10.200.2.1 gw.example r']);
  });

  it('never resolves a name to an address that avoids the links', () => {
    const add = (...addresses: readonly string[]): string =>
      `{ ${MANUAL}, exec: [${addresses.map((each) => `ip address add ${each}`).join(', ')}] }`;
    const nodes = `a: ${add('10.0.0.1/24 dev eth1', '10.0.0.9/32 dev lo')}, c: {},
      b: ${add('10.9.9.9/24 dev eth0', '10.8.8.8 dev lo', '10.0.0.9/24 dev eth1', '172.20.20.2/24 dev eth1', '127.0.0.2/8 dev eth1')}`;
    assert.deepEqual(listHosts(read(nodes, ['a:eth1 b:eth1']), 'a'), ['10.0.0.1 a']);
  });

  it('leaves out a hostname that several nodes have', () => {
    const topology = read('a: { hostname: h }, b: { hostname: h }', ['a:eth1 b:eth1']);
    assert.deepEqual(listHosts(topology, 'a'), ['10.200.1.1 h a', '10.200.1.2 b']);
  });

  it('leaves other names to the name server of a node', () => {
    const nodes = 'a: { dns: { servers: [10.0.0.53] } }, b: { binds: [r:/etc/resolv.conf] }';
    const topology = read(nodes, ['a:eth1 b:eth1']);
    assert.deepEqual([listHosts(topology, 'a'), listHosts(topology, 'b')], [['10.200.1.1 a'], ['10.200.1.2 b']]);
  });

  it('changes nothing in a lab that has only exec addresses, until it asks for automatic ones', () => {
    const nodes =
      'a: { exec: [ip address add 10.0.0.1/24 dev eth1] }, b: { exec: [ip address add 10.0.0.2/24 dev eth1] }';
    assert.equal(listHosts(read(nodes, ['a:eth1 b:eth1'], { defaults: '' }), 'a'), undefined);
    assert.deepEqual(listHosts(read(nodes, ['a:eth1 b:eth1']), 'a'), ['10.0.0.1 a', '10.0.0.2 b']);
  });
});

describe('a switch', () => {
  it('inherits no command and no health check from the defaults', () => {
    const defaults = 'cmd: serve, healthcheck: { test: [CMD, check] }';
    const { nodes } = read('a: {}, s: { kind: bridge }, t: { kind: bridge, cmd: own }', ['a:eth1 s:p1'], { defaults });
    assert.deepEqual(
      nodes.map(({ settings }) => Object.keys(settings ?? {}).sort()),
      [['command', 'healthcheck'], [], ['command']],
    );
  });
});

describe('restart-policy', () => {
  it("is inherited, and 'no' turns it off", () => {
    const { nodes } = read('a: {}, b: { restart-policy: no }', ['a:eth1 b:eth1'], {
      defaults: 'restart-policy: always',
    });
    assert.deepEqual(
      nodes.map(({ settings }) => settings?.restartPolicy),
      ['always', undefined],
    );
  });

  it('rejects an unknown policy, and ignores the policy of a foreign container with a notice', () => {
    const link = ['a:eth1 b:eth1'];
    assertRejected(/unknown restart policy 'sometimes'/u, 'a: { restart-policy: sometimes }, b: {}', link);
    const options = { defaults: 'restart-policy: always', foreignImages: true };
    const { nodes, notHonoured } = read('a: { image: acme/web }, b: {}', link, options);
    assert.deepEqual(
      nodes.map(({ settings }) => settings?.restartPolicy),
      [undefined, 'always'],
    );
    assert.deepEqual(
      notHonoured.map(({ key }) => key),
      ['restart-policy'],
    );
  });
});

describe('node names that do not resolve', () => {
  it('rejects names that would lead to another node', () => {
    assertRejected(/'DB' would resolve to the same address as 'db'/, 'db: {}, DB: {}', ['db:eth1 DB:eth1']);
    assertRejected(/same address as 'localhost'/, 'a: {}, LocalHost: {}', ['a:eth1 LocalHost:eth1']);
    for (const name of ['0', '127.1']) {
      assertRejected(/as an IP address/, `a: {}, '${name}': {}`, [`a:eth1 ${name}:eth1`]);
    }
    assert.equal(read('db: {}, DB: {}', ['db:eth1 DB:eth1'], { defaults: MANUAL }).nodes.length, 2);
  });

  it('warns about a numeric name', () => {
    const { notHonoured } = read("'1': {}, 1a: {}", ['1:eth1 1a:eth1']);
    assert.deepEqual(
      notHonoured.map(({ node }) => node),
      ['1'],
    );
  });

  it('leaves out a hostname that differs from a name only in case', () => {
    const topology = read('a: {}, b: { hostname: C }, c: {}', ['a:eth1 b:eth1', 'a:eth2 c:eth1']);
    assert.deepEqual(listHosts(topology, 'a'), ['10.200.1.1 a', '10.200.1.2 b']);
  });
});
