import assert from 'node:assert/strict';
import { findTrees } from '../../../src/image/manage.ts';

const treeOf = (name, release) => ({
  ...{ store: '/x', tree: { name, release, layers: ['1'], packages: {}, config: {} } },
});

describe('findStoredImages', () => {
  const trees = [
    treeOf('frr', 'trixie'),
    treeOf('keepalived+haproxy', 'bookworm'),
    treeOf('quay.io/frrouting/frr:10.5.1', ''),
  ];
  const found = (name) =>
    findTrees([name], trees).map(({ tree }) => trees.findIndex((each) => each.tree === tree));

  it('finds an image with or without the default release', () => {
    assert.deepEqual(found('frr@trixie'), [0]);
    assert.deepEqual(found('keepalived+haproxy'), [1]);
    assert.deepEqual(found('keepalived+haproxy@bookworm'), [1]);
    assert.deepEqual(found('quay.io/frrouting/frr:10.5.1'), [2]);
  });

  it('does not match a different release or tag', () => {
    assert.throws(() => found('frr'), /frr was not found/);
    assert.throws(() => found('keepalived+haproxy@trixie'), /was not found/);
    assert.throws(() => found('quay.io/frrouting/frr'), /was not found/);
  });
});
