import assert from 'node:assert/strict';
import { createLinkObservation, S } from '../../observe/two-site-lab.ts';
import { createReactionFixture, createNeighborLab } from '../reaction-fixture.ts';

describe('mac-flapping verification', () => {
  const mac = 'aa:c1:ab:00:00:07';
  const learnedOnPort = (index) => ({ index, address: null, mac, vlan: 0, present: true });
  const measureAfter = async (...entries) => {
    const { monitor, measure } = await createReactionFixture('mac-flapping', {
      of: mac,
      everyNs: 1e8,
    });
    const updates = { 'sw-b': [] };
    let nowNs = 9 * S;
    monitor.onReady(createNeighborLab(updates), () => nowNs);
    const port = { type: 'link', ...createLinkObservation(1, 'sw-b:eth2'), lower: 0 };
    monitor.onReport({ ...port, ifindex: 2 });
    for (const entry of entries) {
      updates['sw-b'].push(entry);
      monitor.onReport({ type: 'boundary' });
      nowNs = 11 * S;
    }
    return measure();
  };

  it('detects that the address moved to the target port', async () => {
    assert.deepEqual(await measureAfter(learnedOnPort(1), learnedOnPort(2)), { seen: 1, hit: 1 });
    assert.deepEqual(await measureAfter(learnedOnPort(1), learnedOnPort(3)), { seen: 1, hit: 0 });
  });

  it('reports no reaction if the address was already on that port', async () => {
    assert.deepEqual(await measureAfter(learnedOnPort(2), learnedOnPort(2)), { seen: 1, hit: 0 });
  });
});
