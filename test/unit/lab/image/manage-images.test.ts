import assert from 'node:assert/strict';
import { findStoredImages } from '../../../../src/lab/image/manage-images.ts';

const storedImage = (name, release) => ({
  store: '/x',
  manifest: { name, release, layers: ['1'], packages: {}, config: {} },
});

describe('findStoredImages', () => {
  const stored = [
    storedImage('frr', 'trixie'),
    storedImage('keepalived+haproxy', 'bookworm'),
    storedImage('quay.io/frrouting/frr:10.5.1', ''),
  ];
  const find = (name) =>
    findStoredImages([name], stored).map(({ manifest }) => stored.findIndex((each) => each.manifest === manifest));

  it('finds an image with or without the default release', () => {
    assert.deepEqual(find('frr@trixie'), [0]);
    assert.deepEqual(find('keepalived+haproxy'), [1]);
    assert.deepEqual(find('keepalived+haproxy@bookworm'), [1]);
    assert.deepEqual(find('quay.io/frrouting/frr:10.5.1'), [2]);
  });

  it('does not match a different release or tag', () => {
    assert.throws(() => find('frr'), /frr was not found/);
    assert.throws(() => find('keepalived+haproxy@trixie'), /was not found/);
    assert.throws(() => find('quay.io/frrouting/frr'), /was not found/);
  });
});
