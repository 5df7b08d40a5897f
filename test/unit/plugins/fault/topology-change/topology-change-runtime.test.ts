import assert from 'node:assert/strict';
import { createBpduFrame } from '../../observe/two-site-lab.ts';
import { createReactionFixture } from '../reaction-fixture.ts';

describe('topology-change verification', () => {
  const params = { everyNs: 1e9 };

  it('detects the acknowledgment', async () => {
    const { monitor, measure } = await createReactionFixture('topology-change', params);
    monitor.onFrame(createBpduFrame(11));
    assert.deepEqual(measure(), { seen: 1, hit: 0 });
    monitor.onFrame(createBpduFrame(12, { topologyChangeAck: true }));
    monitor.onFrame(createBpduFrame(13));
    assert.deepEqual(measure(), { seen: 1, hit: 1 });
    assert.equal(measure(11), null);
  });

  it('reports no receiver if no switch runs spanning tree', async () => {
    const { measure } = await createReactionFixture('topology-change', params);
    assert.deepEqual(measure(), { seen: 0, hit: 0 });
  });
});
