import assert from 'node:assert/strict';
import { addressSeen, frame, lab } from '../../observe/two-site-lab.ts';
import { heard } from '../heard.ts';

describe('rogue-vrrp verification', () => {
  const params = { version: 2, group: 51, priority: 255, intervalNs: 1e9, source: '10.0.0.9' };
  const advert = (priority) => ({
    ...{ protocol: 'vrrp', version: 2, family: 'ipv4', vrid: 51, priority },
    ...{ advertIntervalMs: 1000, source: '10.0.0.2', addresses: ['10.0.0.1'] },
  });
  const master = async (priority = 150) => {
    const found = await heard('rogue-vrrp', params);
    found.heeding.onFrame(frame(1, ['fw-a~sw-a', 'a>b', 'in'], advert(priority)));
    found.heeding.onReport({ type: 'address', ...addressSeen(1, 'fw-a:eth1', '10.0.0.1/24') });
    return found;
  };

  it('requires the master to release the address, not just to fall silent', async () => {
    const { heeding, heeded } = await master();
    assert.deepEqual(heeded(), { seen: 1, hit: 0 });
    const given = addressSeen(10.1, 'fw-a:eth1', '10.0.0.1/24', false);
    heeding.onReport({ type: 'address', ...given });
    assert.deepEqual(heeded(), { seen: 1, hit: 1 });
  });

  it('reports no receiver if no router of the group was seen on that LAN', async () => {
    const nobody = { seen: 0, hit: 0 };
    const elsewhere = await heard('rogue-vrrp', params);
    assert.deepEqual(elsewhere.heeded(), nobody);
    elsewhere.heeding.onFrame(frame(1, ['core', 'a>b', 'in'], advert(255)));
    assert.deepEqual(elsewhere.heeded(), nobody);
    const attached = await heard('rogue-vrrp', params, undefined, { ...lab, attached: {} });
    assert.equal(attached.heeded(), null);
    // who is as good there says nothing of this one
    const both = await master();
    both.heeding.onFrame(frame(2, ['core', 'a>b', 'in'], { ...advert(255), source: '10.9.9.9' }));
    assert.deepEqual(both.heeded(), { seen: 1, hit: 0 });
  });

  it('returns null for a master with equal priority or a very short fault', async () => {
    assert.equal((await master(255)).heeded(), null);
    assert.equal((await master()).heeded(10.2), null);
  });
});
