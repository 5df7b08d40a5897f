import assert from 'node:assert/strict';
import { createAddressObservation, createFrame, lab } from '../../observe/two-site-lab.ts';
import { createReactionFixture } from '../reaction-fixture.ts';

describe('rogue-vrrp verification', () => {
  const params = { version: 2, group: 51, priority: 255, intervalNs: 1e9, source: '10.0.0.9' };
  const advert = (priority) => ({
    protocol: 'vrrp',
    version: 2,
    family: 'ipv4',
    vrid: 51,
    priority,
    advertIntervalMs: 1000,
    source: '10.0.0.2',
    addresses: ['10.0.0.1'],
  });
  const withMaster = async (priority = 150) => {
    const fixture = await createReactionFixture('rogue-vrrp', params);
    fixture.monitor.onFrame(createFrame(1, ['fw-a~sw-a', 'a>b', 'in'], advert(priority)));
    fixture.monitor.onReport({
      type: 'address',
      ...createAddressObservation(1, 'fw-a:eth1', '10.0.0.1/24'),
    });
    return fixture;
  };

  it('requires the master to release the address, not just to fall silent', async () => {
    const { monitor, measure } = await withMaster();
    assert.deepEqual(measure(), { seen: 1, hit: 0 });
    const released = createAddressObservation(10.1, 'fw-a:eth1', '10.0.0.1/24', false);
    monitor.onReport({ type: 'address', ...released });
    assert.deepEqual(measure(), { seen: 1, hit: 1 });
  });

  it('reports no receiver if no router of the group was seen on that LAN', async () => {
    const noReceiver = { seen: 0, hit: 0 };
    const noRouterOnLan = await createReactionFixture('rogue-vrrp', params);
    assert.deepEqual(noRouterOnLan.measure(), noReceiver);
    noRouterOnLan.monitor.onFrame(createFrame(1, ['core', 'a>b', 'in'], advert(255)));
    assert.deepEqual(noRouterOnLan.measure(), noReceiver);
    const attached = await createReactionFixture('rogue-vrrp', params, undefined, {
      ...lab,
      attached: {},
    });
    assert.equal(attached.measure(), null);
    // A router with equal priority on another LAN does not affect the result.
    const twoLans = await withMaster();
    twoLans.monitor.onFrame(createFrame(2, ['core', 'a>b', 'in'], { ...advert(255), source: '10.9.9.9' }));
    assert.deepEqual(twoLans.measure(), { seen: 1, hit: 0 });
  });

  it('returns null for a master with equal priority or a very short fault', async () => {
    assert.equal((await withMaster(255)).measure(), null);
    assert.equal((await withMaster()).measure(10.2), null);
  });
});
