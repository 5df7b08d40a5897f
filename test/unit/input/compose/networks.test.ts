import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ContainerNames } from '../../../../src/model/topology/container/container-names.ts';
import { listPublishedPorts } from '../../../../src/model/topology/container/container-networks.ts';
import { createHostsFile } from '../../../../src/lab/drivers/network/hosts-file.ts';
import { validateServerEndpoints } from '../../../../src/plugins/probe/endpoints.ts';
import { readLab } from '../../../../src/orchestration/runner/read/read-lab.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('the networks of a Compose file', () => {
  const directory = useTempDirectory();
  const read = (services, networks = '{}') => {
    writeFileSync(join(directory.path(), 'compose.yaml'), `name: shop\nnetworks: ${networks}\nservices:${services}`);
    return readLab(join(directory.path(), 'compose.yaml'), {}, 'netns', {}, { installedImages: [] }).topology;
  };
  const getNode = (topology, name) => topology.nodes.find((node) => node.name === name);
  const listAddresses = (topology, name) =>
    getNode(topology, name).addresses.map((each) => `${each.interface} ${each.address}`);

  it('assigns fixed addresses first, and the others in start order from the default pools', () => {
    const topology = read(
      `
  a: { image: x, depends_on: [b], networks: [one, two] }
  b: { image: x, networks: [one, two] }
  c: { image: x, depends_on: [a], networks: { two: { ipv4_address: 172.18.5.1 } } }`,
      '{ one: {}, two: { ipam: { config: [{ subnet: 172.18.0.0/16, ip_range: 172.18.5.0/24, gateway: 172.18.0.9, aux_addresses: { x: 172.18.5.0 } }] } } }',
    );
    assert.deepEqual(
      ['a', 'b', 'host', 'two-client'].map((name) => listAddresses(topology, name)),
      [
        ['eth0 172.19.0.3/16', 'eth1 172.18.5.3/16'],
        ['eth0 172.19.0.2/16', 'eth1 172.18.5.2/16'],
        ['eth0 172.19.0.1/16', 'eth1 172.18.0.9/16', 'lo 172.17.0.1/32'],
        ['eth0 172.18.255.254/16'],
      ],
    );
  });

  it('orders interfaces by priority, and chooses the gateway by gw_priority among the networks that have one', () => {
    const topology = read(
      `
  a: { image: x, mac_address: '02:00:00:00:00:07', networks: { one: { interface_name: eth0 }, two: { priority: 1 }, zone: { gw_priority: 1 } } }
  b: { image: x, networks: [one], ports: ['80:80'] }
  c: { image: x, network_mode: none }
  d: { image: x, network_mode: bridge }`,
      '{ one: { internal: true }, two: { driver_opts: { com.docker.network.driver.mtu: 1400 } }, zone: {} }',
    );
    const [first] = topology.links;
    assert.deepEqual(
      [first.id, first.a.interface, first.a.mac, first.mtu],
      ['a~two', 'eth1', '02:00:00:00:00:07', 1400],
    );
    const gateways = ['a', 'b', 'c', 'd'].map((name) => getNode(topology, name).networking.gateways);
    assert.deepEqual(gateways, [['172.20.0.1'], [], [], ['172.17.0.1']]);
    assert.equal(getNode(topology, 'd').networking.resolver, undefined);
    assert.deepEqual(listPublishedPorts(topology), []);
  });

  it('renames the nodes that it adds if services have their names', () => {
    const { nodes } = read('\n  host: { image: x, networks: [db] }\n  db: { image: x, networks: [db] }', '{ db: {} }');
    assert.deepEqual(nodes.map(({ name }) => name).sort(), ['db', 'db-net', 'db-net-client', 'host', 'host-node']);
  });

  it('finds the subnet of an external network from its fixed addresses', () => {
    const topology = read(
      '\n  a: { image: x, networks: { lan: { ipv4_address: 10.1.2.3 } } }',
      '{ lan: { external: true } }',
    );
    assert.deepEqual(listAddresses(topology, 'a'), ['eth0 10.1.2.3/24']);
  });

  it('gives each replica a free port of a range', () => {
    const topology = read(`
  a: { image: x, scale: 2, ports: ['8080-8082:80', '81'] }
  b: { image: x, ports: ['8080:80', '8081:80/udp', '127.0.0.1:90:90', '10.9.9.9:90:91'] }`);
    const ports = listPublishedPorts(topology).map(({ node, hostPort }) => `${node} ${hostPort}`);
    assert.deepEqual(ports.sort(), [
      'a-1 32768',
      'a-1 8081',
      'a-2 32769',
      'a-2 8082',
      'b 8080',
      'b 8081',
      'b 90',
      'b 90',
    ]);
    assert.ok(listAddresses(topology, 'host').includes('lo 10.9.9.9/32'));
  });

  it('writes extra hosts and the domain name into /etc/hosts, and no other service', () => {
    const topology = read(`
  a: { image: x, hostname: one, domainname: shop.test, extra_hosts: ['up:host-gateway', 'six=::2'] }
  b: { image: x }`);
    const lines = createHostsFile(topology, getNode(topology, 'a')).trimEnd().split('\n');
    assert.deepEqual(lines.slice(6), ['::2\tsix', '172.17.0.1\tup', '172.18.0.2\tone.shop.test one']);
  });

  it('finds only the running owners of a name, on a shared network', () => {
    const topology = read(
      `
  a: { image: x, networks: [one] }
  b: { image: x, scale: 3, networks: { one: {}, two: { aliases: [hidden] } } }`,
      '{ one: {}, two: {} }',
    );
    const lookUp = (name) =>
      new ContainerNames(topology)
        .lookUp(getNode(topology, 'a'), name, (node) => node !== 'b-2')
        .map(({ node }) => node);
    const found = ['B', 'shop-b-3.shop_one', 'shop-b-2', 'hidden', 'b.shop_two', 'one-client'].map(lookUp);
    assert.deepEqual(found, [['b-1', 'b-3'], ['b-3'], [], [], [], []]);
  });

  it('rejects a probe that confuses host ports and container ports', () => {
    const topology = read(`\n  web: { image: x, ports: ['8080:80', '10.9.9.9:90:90'] }`);
    const validate = (to, port) => validateServerEndpoints({ from: 'host', to, port }, 'tcp', topology)?.message;
    assert.deepEqual([validate('localhost', 8080), validate('web', 80)], [undefined, undefined]);
    assert.match(validate('web', 8080), /forwards it to the port 80 of web/);
    assert.match(validate('host', 80), /no service publishes the port 80\/tcp/);
    assert.match(validate('host', 90), /only on 10\.9\.9\.9/);
  });

  const subnet = (prefix) => `{ default: { ipam: { config: [{ subnet: ${prefix} }] } } }`;
  const fixed = (address) => `networks: { default: { ipv4_address: ${address} } }`;
  for (const [title, keys, networks, line, message] of [
    ['a duplicate address', fixed('10.0.0.1'), subnet('10.0.0.0/24'), 4, /10\.0\.0\.1 is already used by the gateway/],
    ['an address outside the subnet', fixed('10.0.1.2'), subnet('10.0.0.0/24'), 4, /not a host address/],
    ['a full subnet', 'scale: 2', subnet('10.0.0.0/30'), 4, /no free address for a-2/],
    ['overlapping subnets', 'scale: 1', subnet('10.0.0.0/24 }, { subnet: 10.0.0.0/8'), 2, /overlaps/],
    ['a host port of two replicas', 'scale: 2, ports: ["80:80"]', '{}', 4, /already published by a-1/],
    ['a MAC address of two replicas', 'scale: 2, mac_address: "02:00:00:00:00:01"', '{}', 4, /already used by a-1/],
    ['host networking', 'network_mode: host', '{}', 4, /network_mode: host/],
    [
      'isolated containers',
      'scale: 1',
      '{ default: { driver_opts: { com.docker.network.bridge.enable_icc: "false" } } }',
      2,
      /enable_icc=false/,
    ],
  ] as const) {
    it(`refuses ${title} at its line`, () => {
      assert.throws(
        () => read(`\n  a: { image: x, ${keys} }`, networks),
        ({ problems }) => {
          assert.deepEqual(
            problems.map(({ position }) => position.line),
            [line],
          );
          assert.match(problems[0].message, message);
          return true;
        },
      );
    });
  }
});
