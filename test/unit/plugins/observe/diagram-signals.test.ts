import assert from 'node:assert/strict';
import { observerKinds } from '../../../../src/plugins/observe/registry.ts';
import { probeKinds } from '../../../../src/plugins/probe/registry.ts';
import { lab, createNode } from './two-site-lab.ts';

const withDatabases = {
  ...lab,
  nodes: [...lab.nodes, createNode('db-1', 'etcd'), createNode('pg-a', 'postgres')],
};

/** Returns the diagram label of each lab element for these signal values. */
function getLabels(kind: string, params: object, values: Readonly<Record<string, string>>) {
  const plugin = observerKinds[kind] ?? probeKinds[kind];
  const diagramSignals = plugin?.getDiagramSignals?.('x', plugin.schema.parse(params), withDatabases) ?? [];
  return diagramSignals.flatMap(({ signal, at, as }) => {
    const state = as[values[signal] ?? ''];
    const { type: _, ...target } = at;
    return state === undefined ? [] : [`${Object.values(target).join(' ')}: ${state.say}`];
  });
}

describe('diagram signals', () => {
  it('label the VRRP master and the holder of a floating address', () => {
    const values = { 'x.holds["fw-a"]': 'false', 'x.holds["fw-b"]': 'true' };
    assert.deepEqual(getLabels('vrrp', { group: 51 }, values), ['fw-b: master']);
    assert.deepEqual(getLabels('address', { address: '10.0.0.1' }, values), ['fw-b: has 10.0.0.1']);
  });

  it('label the STP root and blocking ports', () => {
    const values = {
      'x.root': 'sw-a',
      'x.state["sw-a","eth1"]': 'forwarding',
      'x.state["sw-b","eth1"]': 'blocking',
    };
    assert.deepEqual(getLabels('stp', {}, values), ['sw-a: root', 'sw-b eth1: blocking']);
  });

  it('label the states of neighbors', () => {
    const values = { 'x.state["fw-a","fw-b"]': 'full', 'x.state["fw-b","fw-a"]': 'init' };
    assert.deepEqual(getLabels('ospf', { nodes: ['fw-a', 'fw-b'] }, values), ['fw-a fw-b: full', 'fw-b fw-a: init']);
    const sessions = { 'x.state["fw-a","fw-b"]': 'established' };
    assert.deepEqual(getLabels('bgp', { nodes: ['fw-a', 'fw-b'] }, sessions), ['fw-a fw-b: established']);
  });

  it('label the cluster leader and the primary', () => {
    assert.deepEqual(getLabels('quorum', {}, { 'x.role["db-1"]': 'leader' }), ['db-1: leader']);
    assert.deepEqual(getLabels('replication', {}, { 'x.role["pg-a"]': 'primary' }), ['pg-a: primary']);
  });

  it('label a link that is down', () => {
    assert.deepEqual(getLabels('link', {}, { 'x.up["dci"]': 'false' }), ['dci: no carrier']);
  });

  it('label the results of probes', () => {
    const ends = { from: 'client-a', to: '10.0.0.1' };
    assert.deepEqual(getLabels('icmp', ends, { 'x.ok': 'false' }), ['client-a 10.0.0.1: failing']);
    const ledger = { store: 'postgres', from: ['client-a', 'client-b'], to: 'pg-a' };
    const results = { 'x.told["client-a"]': 'acked', 'x.told["client-b"]': 'unknown' };
    assert.deepEqual(getLabels('ledger', ledger, results), [
      'client-a pg-a: acknowledged',
      'client-b pg-a: no response',
    ]);
  });
});
