import assert from 'node:assert/strict';
import { listCandidatePings } from '../../../../src/search/review/first-scenario/candidate-pings.ts';

describe('listCandidatePings', () => {
  it('lists an address of several nodes once, and under the name of none of them', () => {
    const addresses = Object.entries({ r: '10.1.0.1/24', h1: '10.1.0.2/24', h2: '10.1.0.2/24' });
    const survey = {
      topology: { nodes: addresses.map(([name]) => ({ name, labels: {} })) },
      addresses: new Map(addresses.map(([name, address]) => [name, [{ interface: 'eth1', address }]])),
      routes: new Map(),
    };
    const pings = listCandidatePings(survey, { endpoints: [], virtualAddresses: [], anycastAddresses: [] }).flat();
    assert.deepEqual(
      pings.map(({ from, target }) => `${from} to ${target}`),
      ['h1 to r', 'h2 to r', 'r to 10.1.0.2'],
    );
  });
});
