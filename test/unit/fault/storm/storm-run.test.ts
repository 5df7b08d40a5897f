import assert from 'node:assert/strict';
import { linkSeen } from '../../observe/two-site-lab.ts';
import { heard } from '../heard.ts';

describe('storm verification', () => {
  const port = (tS, portState) => ({ type: 'link', ...linkSeen(tS, 'sw-b:eth2', { portState }) });

  it('reports no reaction if spanning tree blocked the port throughout', async () => {
    const { heeding, heeded } = await heard('storm', {});
    assert.equal(heeded(), null);
    heeding.onReport(port(1, 4));
    heeding.onReport(port(11, 4));
    assert.deepEqual(heeded(), { seen: 1, hit: 0 });
  });

  it('returns null if the port was forwarding for part of the time', async () => {
    const { heeding, heeded } = await heard('storm', {});
    heeding.onReport(port(1, 3));
    assert.equal(heeded(), null);
    heeding.onReport(port(11, 4));
    assert.equal(heeded(), null);
  });
});
