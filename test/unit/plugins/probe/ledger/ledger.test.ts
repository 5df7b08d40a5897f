import assert from 'node:assert/strict';
import { ledger } from '../../../../../src/plugins/probe/ledger/ledger.ts';
import { getProbeError } from '../../../../contract/probe-contract.ts';

describe('ledger probe', () => {
  it('requires one client per node and a valid target for each client', () => {
    const twoClients = { store: 'etcd', from: ['client-a', 'fw-a'], to: 'server' };
    const problemFor = (overrides: object): string => getProbeError(ledger, { ...twoClients, ...overrides });
    assert.equal(problemFor({}), '');
    assert.equal(problemFor({ to: { 'client-a': 'fw-a', 'fw-a': ['fw-b', 'server'] } }), '');
    assert.equal(problemFor({ from: 'server' }), '');
    assert.equal(problemFor({ registers: 1, 'read-only': 'fw-a' }), '');
    assert.equal(problemFor({ to: '10.0.0.1', members: ['fw-a', 'fw-b'] }), '');
    assert.match(problemFor({ to: '10.0.0.1' }), /set 'members' to the nodes whose data is checked/);
    assert.match(problemFor({ to: { 'client-a': 'fw-b' } }), /'to' has no entry for the client 'fw-a'/);
    assert.match(problemFor({ to: { 'client-b': 'fw-b' } }), /'client-b', which is not a client/);
    assert.match(problemFor({ to: { 'client-a': 'fw-b', 'fw-a': 'fw-c' } }), /no node 'fw-c'/);
    assert.match(problemFor({ to: { 'client-a': { node: 'fw-a' } } }), /expected a node, a list/);
    assert.match(problemFor({ from: ['client-a', 'client-a'] }), /lists 'client-a' twice/);
    assert.match(problemFor({ members: 'sever' }), /no node 'sever'/);
  });
});
