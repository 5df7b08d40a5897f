import assert from 'node:assert/strict';
import { createLinkObservation } from '../../observe/two-site-lab.ts';
import { createReactionFixture } from '../reaction-fixture.ts';

/** Bridge port states, as in linux/if_bridge.h. */
const FORWARDING = 3;
const BLOCKING = 4;

describe('storm verification', () => {
  const portReport = (tS, portState) => ({
    type: 'link',
    ...createLinkObservation(tS, 'sw-b:eth2', { portState }),
  });

  it('reports no reaction if spanning tree blocked the port throughout', async () => {
    const { monitor, measure } = await createReactionFixture('storm', {});
    assert.equal(measure(), null);
    monitor.onReport(portReport(1, BLOCKING));
    monitor.onReport(portReport(11, BLOCKING));
    assert.deepEqual(measure(), { seen: 1, hit: 0 });
  });

  it('returns null if the port was forwarding for part of the time', async () => {
    const { monitor, measure } = await createReactionFixture('storm', {});
    monitor.onReport(portReport(1, FORWARDING));
    assert.equal(measure(), null);
    monitor.onReport(portReport(11, BLOCKING));
    assert.equal(measure(), null);
  });
});
