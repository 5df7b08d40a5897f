import assert from 'node:assert/strict';
import { createBpduFrame } from '../../observe/two-site-lab.ts';
import { createReactionFixture } from '../reaction-fixture.ts';

describe('superior-bpdu verification', () => {
  const params = { priority: 0, mac: '02:ca:06:00:00:01' };

  it('reports no receiver if only the rogue runs spanning tree', async () => {
    const { monitor, measure } = await createReactionFixture('superior-bpdu', params);
    monitor.onFrame(createBpduFrame(11, { bridgeId: '0000.02ca06000001' }));
    assert.deepEqual(measure(), { seen: 0, hit: 0 });
  });

  it('detects that a port became the root port, because it stops sending BPDUs', async () => {
    const { monitor, measure } = await createReactionFixture('superior-bpdu', params);
    monitor.onFrame(createBpduFrame(9.8));
    assert.deepEqual(measure(), { seen: 1, hit: 1 });
    monitor.onFrame(createBpduFrame(15.8));
    assert.deepEqual(measure(), { seen: 1, hit: 0 });
  });
});
