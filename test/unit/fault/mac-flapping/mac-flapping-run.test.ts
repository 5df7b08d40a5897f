import assert from 'node:assert/strict';
import { linkSeen, S } from '../../observe/two-site-lab.ts';
import { heard, neighborsOf } from '../heard.ts';

describe('mac-flapping verification', () => {
  const mac = 'aa:c1:ab:00:00:07';
  const learned = (index) => ({ index, address: null, mac, vlan: 0, present: true });
  const switched = async (...entries) => {
    const { heeding, heeded } = await heard('mac-flapping', { of: mac, everyNs: 1e8 });
    const news = { 'sw-b': [] };
    let nowNs = 9 * S;
    heeding.onReady(neighborsOf(news), () => nowNs);
    const port = { type: 'link', ...linkSeen(1, 'sw-b:eth2'), lower: 0 };
    heeding.onReport({ ...port, ifindex: 2 });
    for (const each of entries) {
      news['sw-b'].push(each);
      heeding.onReport({ type: 'edge' });
      nowNs = 11 * S;
    }
    return heeded();
  };

  it('detects that the address moved to the target port', async () => {
    assert.deepEqual(await switched(learned(1), learned(2)), { seen: 1, hit: 1 });
    assert.deepEqual(await switched(learned(1), learned(3)), { seen: 1, hit: 0 });
  });

  it('reports no reaction if the address was already on that port', async () => {
    assert.deepEqual(await switched(learned(2), learned(2)), { seen: 1, hit: 0 });
  });
});
