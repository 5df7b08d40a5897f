import assert from 'node:assert/strict';
import { readDocument, readTopology } from '../../../../src/input/clab/read-topology.ts';
import { toLabId } from '../../../../src/lab/drivers/lab-id.ts';

const write = (head, nodes = 'a: {}') =>
  `${head}\ntopology:\n  defaults: {kind: linux, image: frr}\n  nodes: {${nodes}}\n`;
const read = (...args) => readTopology(write(...args), 'lab.clab.yml');
const assertProblem = (pattern, ...args) =>
  assert.throws(
    () => read(...args),
    ({ problems }) => pattern.test(problems[0].message),
  );

describe('files for containerlab 0.80 and 0.81', () => {
  const HEAD = 'name: x\nmgmt: [{network: one, ipam: {dad: false}}, {network: two, ipv4-subnet: 10.2.0.0/24}]';

  it('can have several management networks', () => {
    const { nodes } = read(HEAD, 'a: {mgmt-net: two}, b: {mgmt-net: one}, c: {mgmt-net: two}');
    assert.deepEqual(
      nodes.map(({ management }) => management.address),
      ['10.2.0.2/24', '172.20.20.2/24', '10.2.0.3/24'],
    );
    assert.deepEqual(readDocument(write(HEAD), 'x', { environment: {} }).mgmt[0], {
      network: 'one',
      ipam: { dad: false },
    });
    assertProblem(/unknown management network 'three'/, HEAD, 'a: {mgmt-net: three}');
    assertProblem(/netwrk/, 'name: x\nmgmt: [{netwrk: one}]');
  });

  it('can have the keys of vendor kinds, but no network that a cleanup would miss', () => {
    const nodes =
      'a: {kind: ceos, copy-to-flash: [x]}, b: {kind: nokia_sros, config-mode: classic}, c: {kind: fortinet_fortiproxy}';
    const { network, otherNetworks } = read(HEAD, nodes).attached.deploy;
    assert.deepEqual([network, ...otherNetworks], ['one', 'two']);
    for (const mgmt of ['driver: macvlan', 'tailscale: {auth-mode: sso}'])
      assertProblem(/could not clean up/, `name: x\nmgmt: {${mgmt}}`, nodes);
  });

  it('can list FRR daemons under extras', () => {
    const { nodes, notHonoured } = read('name: x', 'a: {kind: frr, extras: {frr: {daemons: [ripd]}}}');
    assert.deepEqual([nodes[0].frrDaemons, notHonoured], [['ripd'], []]);
  });
});

describe('the name of a lab', () => {
  it('is free text if no container name contains it', () => {
    assert.equal(read("name: Two hosts, one link\nprefix: ''").name, 'Two hosts, one link');
    for (const head of ['name: Two hosts', "name: a/b\nprefix: ''"]) assertProblem(/not a valid lab name/, head);
  });

  it('gives an ID that is safe as a file name', () => {
    assert.deepEqual(['a_1.b', 'Two hosts, one link', '..', '- x'].map(toLabId), [
      'a_1.b',
      'Two-hosts-one-link',
      'lab',
      'x',
    ]);
  });
});
