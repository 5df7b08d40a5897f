import assert from 'node:assert/strict';
import { listVrrpGroups } from '../../../../src/search/review/lab/floating-addresses.ts';

const holds = (ms: number, ...hosts: number[]) => ({
  t: ms * 1e6,
  node: 'r1',
  addresses: hosts.map((host) => ({ interface: 'eth1', address: `10.0.0.${host}/24` })),
});
const advertises = (group: number, host: number) => ({
  t: 1e9,
  node: 'r1',
  vrrp: { group, addresses: [`10.0.0.${host}`], intervalMs: 1000 },
});
const listAddresses = (events) => listVrrpGroups(events).map(({ addresses }) => addresses);

describe('listVrrpGroups', () => {
  it('adds an address that the router acquired with the advertised one, but none that came earlier or later', () => {
    const events = [holds(0, 1), holds(500, 1, 2), advertises(51, 254), holds(1000, 1, 2, 254)];
    assert.deepEqual(listAddresses([...events, holds(1000.01, 1, 2, 254, 253), holds(1500, 1, 2, 254, 253, 3)]), [
      ['10.0.0.254', '10.0.0.253'],
    ]);
  });

  it('keeps two groups apart that started at the same time', () => {
    const events = [holds(0, 1), advertises(51, 254), advertises(52, 253), holds(1000, 1, 253, 254)];
    assert.deepEqual(listAddresses(events), [['10.0.0.254'], ['10.0.0.253']]);
  });

  it('adds nothing if the router was master from the first report on', () => {
    assert.deepEqual(listAddresses([holds(0, 1, 254), advertises(51, 254)]), [['10.0.0.254']]);
  });
});
