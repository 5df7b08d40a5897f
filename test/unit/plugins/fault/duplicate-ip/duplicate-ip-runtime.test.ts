import assert from 'node:assert/strict';
import { S } from '../../observe/two-site-lab.ts';
import { createReactionFixture, createNeighborLab } from '../reaction-fixture.ts';

describe('duplicate-ip verification', () => {
  const params = { address: 'FD00::12', mac: '02:ca:06:00:00:01', everyNs: 1e9 };
  const entry = (mac) => ({ index: 2, address: 'fd00::12', mac, vlan: 0, present: true });

  it('detects the rogue MAC address in a neighbor cache', async () => {
    const { monitor, measure } = await createReactionFixture('duplicate-ip', params);
    assert.equal(measure(), null);
    const updates = { r1: [entry('aa:c1:ab:00:00:01')] };
    monitor.onReady(createNeighborLab(updates), () => 11 * S);
    assert.deepEqual(measure(), { seen: 1, hit: 0 });
    updates.r1.push(entry(params.mac));
    assert.deepEqual(measure(), { seen: 1, hit: 1 });
  });
});
