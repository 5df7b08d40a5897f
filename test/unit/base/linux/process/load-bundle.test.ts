import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import { compileBundle, encodeCodeCache, loadBundle } from '../../../../../src/base/linux/process/load-bundle.ts';

const bundleOf = (value) => `(function (module) { module.exports = ${value}; })`;

describe('the code cache of a bundle', () => {
  let directory = '';
  let path = '';
  const isCacheUsed = () => compileBundle(path).cachedDataRejected === false;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'bundle-'));
    path = join(directory, 'bundle.js');
    writeFileSync(path, bundleOf(1));
    writeFileSync(`${path}.cache`, encodeCodeCache(readFileSync(path), new Script(bundleOf(1)).createCachedData()));
    assert.ok(isCacheUsed());
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it('is ignored after a change that keeps the length of the source', () => {
    writeFileSync(path, bundleOf(2));
    assert.equal(loadBundle(pathToFileURL(path)), 2);
  });

  it('is ignored if it is damaged, truncated or missing', () => {
    const intact = readFileSync(`${path}.cache`);
    const flipped = intact.map((byte, index) => (index === intact.length - 20 ? byte ^ 1 : byte));
    for (const content of [flipped, intact.subarray(0, -8), intact.subarray(0, 5), undefined]) {
      if (content === undefined) rmSync(`${path}.cache`);
      else writeFileSync(`${path}.cache`, content);
      assert.ok(!isCacheUsed());
      assert.equal(loadBundle(pathToFileURL(path)), 1);
    }
  });
});
