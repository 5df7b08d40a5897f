import assert from 'node:assert/strict';
import { ledger } from '../../../../src/probe/ledger/ledger.ts';
import { refusalOf } from '../../../contract/probe-contract.ts';

describe('ledger probe', () => {
  it('requires one client per node and a valid target for each client', () => {
    const both = { store: 'etcd', from: ['client-a', 'fw-a'], to: 'server' };
    const says = (more: object): string => refusalOf(ledger, { ...both, ...more });
    assert.equal(says({}), '');
    assert.equal(says({ to: { 'client-a': 'fw-a', 'fw-a': ['fw-b', 'server'] } }), '');
    assert.equal(says({ from: 'server' }), '');
    assert.equal(says({ registers: 1, 'read-only': 'fw-a' }), '');
    assert.equal(says({ to: '10.0.0.1', members: ['fw-a', 'fw-b'] }), '');
    assert.match(says({ to: '10.0.0.1' }), /set 'members' to the nodes whose data is checked/);
    assert.match(says({ to: { 'client-a': 'fw-b' } }), /'to' has no entry for the client 'fw-a'/);
    assert.match(says({ to: { 'client-b': 'fw-b' } }), /'client-b', which is not a client/);
    assert.match(says({ to: { 'client-a': 'fw-b', 'fw-a': 'fw-c' } }), /no node 'fw-c'/);
    assert.match(says({ to: { 'client-a': { node: 'fw-a' } } }), /expected a node, a list/);
    assert.match(says({ from: ['client-a', 'client-a'] }), /lists 'client-a' twice/);
    assert.match(says({ members: 'sever' }), /no node 'sever'/);
  });
});
