import assert from 'node:assert/strict';
import {
  normalizeImageReference,
  isLoopbackRegistry,
  isImageReference,
  dropTagIfDigest,
} from '../../../../src/model/service/image-reference.ts';

describe('image references', () => {
  const spellings = [
    ['nginx', 'docker.io/library/nginx:latest'],
    ['acme/box:7', 'docker.io/acme/box:7'],
    ['quay.io/frrouting/frr', 'quay.io/frrouting/frr:latest'],
    ['localhost:5000/box', 'localhost:5000/box:latest'],
    ['box@sha256:12', 'docker.io/library/box@sha256:12'],
  ] as const;
  for (const [written, canonical] of spellings) {
    it(`normalizes ${written} to ${canonical}`, () => {
      assert.equal(normalizeImageReference(written), canonical);
      assert.equal(normalizeImageReference(canonical), canonical);
    });
  }

  it('recognizes loopback registries', () => {
    const local = ['localhost/a', 'localhost:5000/a', '127.0.0.1:5000/a:1', '[::1]:5000/a'];
    assert.deepEqual(local.filter(isLoopbackRegistry), local);
    const others = ['a', 'localhost.example/a', '127.0.0.1.example/a', 'quay.io/127.0.0.1/a'];
    assert.deepEqual(others.filter(isLoopbackRegistry), []);
  });

  it('accepts only valid references', () => {
    const digest = `sha256:${'0'.repeat(64)}`;
    const good = ['nginx', 'a/b_c/d--e:V1.2', 'Registry.example:5000/a', `a@${digest}`, '[::1]:5/a'];
    assert.deepEqual(good.filter(isImageReference), good);
    const bad = ['NGINX', 'Acme/router:1', 'a b', 'a:1:2', '', 'a//b', 'a:', './a', `a@${digest}x`, '-a'];
    assert.deepEqual(bad.filter(isImageReference), []);
  });

  it('drops the tag if there is a digest', () => {
    const digest = `sha256:${'0'.repeat(64)}`;
    for (const name of ['acme/router', 'localhost:5000/acme/router']) {
      assert.equal(dropTagIfDigest(`${name}:7.1@${digest}`), `${name}@${digest}`);
      assert.equal(dropTagIfDigest(`${name}@${digest}`), `${name}@${digest}`);
      assert.equal(dropTagIfDigest(`${name}:7.1`), `${name}:7.1`);
    }
  });
});
