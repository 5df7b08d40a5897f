import assert from 'node:assert/strict';
import { createLinkObservation } from '../../observe/two-site-lab.ts';
import { createReactionFixture } from '../reaction-fixture.ts';

describe('storm verification', () => {
  const port = (tS, portState) => ({
    type: 'link',
    ...createLinkObservation(tS, 'sw-b:eth2', { portState }),
  });

  it('reports no reaction if spanning tree blocked the port throughout', async () => {
    const { monitor, measure } = await createReactionFixture('storm', {});
    assert.equal(measure(), null);
    monitor.onReport(port(1, 4));
    monitor.onReport(port(11, 4));
    assert.deepEqual(measure(), { seen: 1, hit: 0 });
  });

  it('returns null if the port was forwarding for part of the time', async () => {
    const { monitor, measure } = await createReactionFixture('storm', {});
    monitor.onReport(port(1, 3));
    assert.equal(measure(), null);
    monitor.onReport(port(11, 4));
    assert.equal(measure(), null);
  });
});
