import assert from 'node:assert/strict';
import { tcp } from '../../../../../src/plugins/probe/tcp/tcp.ts';
import { probeLab, getProbeError } from '../../../../contract/probe-contract.ts';

describe('tcp probe', () => {
  it('validates the options for the built-in echo server and for a service', () => {
    const problemFor = (overrides: object): string =>
      getProbeError(tcp, { from: 'client-a', to: 'fw-b', ...overrides });
    assert.equal(problemFor({ session: true }), '');
    assert.equal(problemFor({ to: '10.0.0.1', port: 22, expect: '^SSH' }), '');
    assert.match(problemFor({ to: '10.0.0.1' }), /without 'port', 'to' must be a node/);
    assert.match(problemFor({ send: 'PING' }), /'send' needs 'port'/);
    assert.match(problemFor({ port: 22, session: true }), /'session' with 'port' needs both 'send' and 'expect'/);
    assert.match(problemFor({ port: 22, expect: '(' }), /expected a regular expression/);
    const plain = tcp.schema.parse({ from: 'client-a', to: 'fw-b' });
    assert.ok(tcp.signals('s', plain, probeLab).every(({ path }) => path !== 's.lost'));
  });
});
