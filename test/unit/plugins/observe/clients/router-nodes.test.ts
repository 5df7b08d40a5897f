import assert from 'node:assert/strict';
import { findProtocolSpeaker } from '../../../../../src/plugins/observe/clients/frr/frr-dialect.ts';
import { getRouterNodes } from '../../../../../src/plugins/observe/clients/router-nodes.ts';
import { frrIsisDialect } from '../../../../../src/plugins/observe/isis/frr-isis.ts';
import { createBirdOspfDialect } from '../../../../../src/plugins/observe/ospf/bird-ospf.ts';
import { frrOspf6Dialect, frrOspfDialect } from '../../../../../src/plugins/observe/ospf/frr-ospf.ts';
import { lab, createNode } from '../two-site-lab.ts';

describe('getRouterNodes', () => {
  it('includes nodes that bind the configuration directory or add the package', () => {
    const nodeWithBind = (target) => ({ ...createNode(target, 'linux'), binds: [{ target }] });
    const nodeWithPackage = (name) => ({ ...createNode(name, 'linux'), packages: [name] });
    const nodes = [
      ...['/etc/frr', '/etc/frr/frr.conf', '/etc/frrouting'].map(nodeWithBind),
      ...['frr', 'bird3', 'birdfont'].map(nodeWithPackage),
    ];
    assert.deepEqual(getRouterNodes(undefined, { ...lab, nodes }), ['/etc/frr', '/etc/frr/frr.conf', 'frr', 'bird3']);
  });
});

describe('unobserved routing daemons', () => {
  it('are found by their sockets', () => {
    assert.equal(findProtocolSpeaker(['/run/frr/ospfd-1.vty'], frrOspfDialect), 'ospfd (/run/frr/ospfd-1.vty)');
    assert.match(findProtocolSpeaker(['/run/frr/blue/ospf6d.vty'], frrOspf6Dialect), /^ospf6d/);
    assert.match(findProtocolSpeaker(['/run/bird/bird.ctl'], frrOspfDialect), /^BIRD/);
    assert.match(findProtocolSpeaker(['/run/frr/fabricd.vty'], frrIsisDialect), /^OpenFabric/);
    assert.equal(findProtocolSpeaker(['/run/bird/bird.ctl', '/run/frr/ospfd.vty'], frrIsisDialect), undefined);
  });

  it('include a BIRD OSPFv3 instance that carries IPv4', () => {
    const table = (address) => () => `core:\n0.0.0.2\t  1\tFull/PtP  \t3.512\teth1       ${address}\n`;
    assert.match(createBirdOspfDialect(3).describeUnobservedNeighbors(table('fe80::2')), /RFC 5838/);
    assert.equal(createBirdOspfDialect(3).describeUnobservedNeighbors(table('10.0.0.2')), undefined);
  });
});
