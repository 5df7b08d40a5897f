import assert from 'node:assert/strict';
import { bpdu } from '../../observe/two-site-lab.ts';
import { heard } from '../heard.ts';

describe('topology-change verification', () => {
  const params = { everyNs: 1e9 };

  it('detects the acknowledgment', async () => {
    const { heeding, heeded } = await heard('topology-change', params);
    heeding.onFrame(bpdu(11));
    assert.deepEqual(heeded(), { seen: 1, hit: 0 });
    heeding.onFrame(bpdu(12, { topologyChangeAck: true }));
    heeding.onFrame(bpdu(13));
    assert.deepEqual(heeded(), { seen: 1, hit: 1 });
    assert.equal(heeded(11), null);
  });

  it('reports no receiver if no switch runs spanning tree', async () => {
    const { heeded } = await heard('topology-change', params);
    assert.deepEqual(heeded(), { seen: 0, hit: 0 });
  });
});
