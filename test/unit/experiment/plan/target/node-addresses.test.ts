import assert from 'node:assert/strict';
import { allKinds } from '../../../../../src/experiment/plan/kinds.ts';
import { buildFilterChain } from '../../../../../src/lab/wire/rules/selector.ts';
import { createFaultTopology } from '../../../plugins/fault/fault-lab.ts';
import { getProblemAtMark, plan } from '../fixture.ts';

const NODES = {
  web: { addresses: [{ interface: 'eth1', address: '10.0.0.1/24' }] },
  db: { exec: [['sh', '-c', 'ip addr add 10.0.0.2/24 dev eth1; sh /setup.sh']] },
  router: { exec: [['vtysh', '-c', 'conf t', '-c', 'interface lo', '-c', 'ip address 10.9.0.1/32']] },
  new: { exec: [['ip', '-6', 'address', 'add', 'fd00::4/64', 'dev', 'eth1']] },
};
const FILES = {
  'db /setup.sh':
    '# ip a add 10.6.6.6/24 dev eth1\nip -6 a add "FD00:0::2/64" dev eth1\nip a add fe80::2/64 dev eth1\n',
  'router /etc/frr/frr.conf': 'interface eth1\n ip address 10.0.0.3/24\nroute-map in permit 1\n match ip address 10\n',
};
const names = ['web', 'db', 'router', 'new', 'dhcp'];
const bare = createFaultTopology([...names, 'sw'], names.map((name) => `${name} sw`)); // prettier-ignore
const options = {
  kinds: allKinds,
  topology: { ...bare, nodes: bare.nodes.map((node) => ({ ...node, ...NODES[node.name] })) },
  readBoundFiles: (node) => (path) => FILES[`${node.name} ${path}`],
};
const toScenario = (fault) =>
  `name: s\nlab: lab.clab.yml\ngroups: { site: [web, db, sw] }\ntimeline:\n  - { id: f, at: 1s, for: 1s, ${fault} }\n`;
const planParams = (fault) => plan(toScenario(fault), options).steps[0].faults[0].params;

describe('names of nodes in place of addresses', () => {
  for (const [name, addresses] of [
    ['web', ['10.0.0.1']],
    ['db', ['10.0.0.2', 'fd00::2']],
    ['router', ['10.0.0.3', '10.9.0.1']],
    ['router:lo', ['10.9.0.1']],
    ['site', ['10.0.0.1', '10.0.0.2', 'fd00::2']],
  ]) {
    it(`gives a filter all addresses of ${name}`, () => {
      for (const fault of [
        `drop: { node: sw, peer: '${name}' }`,
        `refuse: { node: sw, flow: { destination: '${name}' } }`,
        `impair: { node: sw, delay: 1ms, match: { flow: { source: '${name}' } } }`,
      ])
        assert.deepEqual(planParams(fault).match.namedAddresses, [{ name, addresses }]);
    });
  }

  it('leaves a node out of the group that is its peer', () => {
    const { namedAddresses } = planParams('drop: { node: web, peer: site }').match;
    assert.deepEqual(namedAddresses, [{ name: 'site', addresses: ['10.0.0.2', 'fd00::2'] }]);
  });

  it('gives each member its own filter for the rest of its group', () => {
    const getChain = (node) => buildFilterChain(planParams(`drop: { node: ${node}, peer: site }`).match, 'ingress');
    assert.notEqual(getChain('web').name, getChain('db').name);
  });

  it('filters the traffic within a group by its source, on the way to each member', () => {
    for (const fault of [
      'drop: { node: [web, db], peer: site }',
      'impair: { node: site, delay: 1ms, match: { peer: site } }',
    ]) {
      const [{ params, target }] = plan(toScenario(fault), options).steps[0].faults;
      const namedAddresses = [{ name: 'site', addresses: ['10.0.0.1', '10.0.0.2', 'fd00::2'] }];
      assert.deepEqual(params.match, { flow: { source: 'site' }, namedAddresses });
      const toMembers = bare.links.slice(0, 2).map(({ id }) => ({ link: id, direction: 'b>a' }));
      assert.deepEqual(target.directions, toMembers);
    }
  });

  it('gives the other faults one address of the right family', () => {
    assert.equal(planParams('duplicate-ip: { node: web, address: db }').address, '10.0.0.2');
    assert.equal(planParams('dns: { node: web, answer: wrong, address: new }').address, 'fd00::4');
    const rogue = "rogue-vrrp: { node: web, group: 1, version: 3, source: db, addresses: 'fd00::99' }";
    assert.equal(planParams(rogue).source, 'fd00::2');
  });

  for (const [fault, expected] of [
    ['drop: { node: web, peer: ¶bd }', /has no node or group 'bd'/],
    ['drop: { node: web, peer: ¶web }', /web cannot be its own peer/],
    ['impair: { node: [web, router], delay: 1ms, match: { peer: ¶site } }', /web cannot be its own peer/],
    ['drop: { node: site, direction: out, peer: ¶site }', /web cannot be its own peer/],
    ['drop: { node: site, peer: site, flow: { source: ¶web } }', /'source' cannot be combined/],
    ['drop: { node: web, peer: ¶10.0.0.300 }', /expected an IP address or prefix/],
    ['drop: { node: web, peer: ¶dhcp }', /give dhcp no address.*write the address/],
    ['drop: { node: web, protocol: bpdu, peer: ¶db }', /bpdu frames have no IP addresses/],
    ['drop: ¶{ node: web, flow: { source: web, destination: new } }', /mixes IPv4 and IPv6/],
    ['duplicate-ip: { node: web, address: ¶router }', /ambiguous.*10\.0\.0\.3, 10\.9\.0\.1/],
    ['bgp-reset: { node: router, neighbor: ¶rotuer }', /has no node or group/],
    ['impair: { link: ¶web~db, delay: 1ms }', /write impair: \{ node: web, match: \{ peer: db \} \}/],
  ]) {
    it(`rejects ${fault.replace('¶', '')}`, () => {
      assert.match(JSON.stringify(getProblemAtMark(toScenario(fault), 'invalid', options)), expected);
    });
  }
});
