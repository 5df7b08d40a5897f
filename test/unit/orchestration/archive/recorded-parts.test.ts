import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findRecordedKernel, findRecordedLayers } from '../../../../src/orchestration/archive/recorded-parts.ts';
import { layerDigest } from '../../../../src/lab/image/layers/layer-digest.ts';
import { createLayersHasher } from '../../../../src/orchestration/runner/provenance.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('finding the layers and the kernel that a run used', () => {
  const { path } = useTempDirectory();
  const layerPath = (name) => join(path(), 'chaos/trees/layers', name);

  /** Adds a layer to the cache and returns its checksum. No image refers to it, as after a rebuild. */
  const addLayer = (content) => {
    mkdirSync(layerPath('new'), { recursive: true });
    writeFileSync(join(layerPath('new'), '.chaos-attributes.json'), '{}');
    writeFileSync(join(layerPath('new'), 'file'), content);
    const digest = layerDigest(layerPath('new'));
    renameSync(layerPath('new'), layerPath(digest));
    return digest;
  };
  const setUp = () => {
    const [base, node, frr] = ['base', 'node', 'frr', 'a newer base'].map(addLayer);
    const run = { build: { root: createLayersHasher({ trees: {} })([base, frr, node]) } };
    const images = { trees: { [frr]: { name: 'frr', release: 'bookworm', layers: [frr] } } };
    const { signal } = new AbortController();
    const find = () => findRecordedLayers(run, images, { XDG_CACHE_HOME: path() }, signal);
    return { base, node, frr, find };
  };

  it('finds superseded layers', async () => {
    const { base, node, frr, find } = setUp();
    const found = await find();
    assert.deepEqual([found.base, found.node], [base, node]);
    assert.equal(found.directories.get(frr), layerPath(frr));
  });

  it('does not substitute another base layer', async () => {
    const { base, find } = setUp();
    rmSync(layerPath(base), { recursive: true });
    await assert.rejects(find(), { code: 'cannot-run-here', message: /"base" or "engine"/ });
  });

  it('names a layer that has changed or is missing', async () => {
    const { frr, find } = setUp();
    writeFileSync(join(layerPath(frr), 'file'), 'edited');
    await assert.rejects(find(), { message: /image frr@bookworm has changed since the run/ });
    rmSync(layerPath(frr), { recursive: true });
    await assert.rejects(find(), { message: /image frr@bookworm is not in any cache/ });
  });

  describe('the kernel', () => {
    const original = process.env['XDG_CACHE_HOME'];
    afterEach(() => {
      if (original === undefined) delete process.env['XDG_CACHE_HOME'];
      else process.env['XDG_CACHE_HOME'] = original;
    });

    it('is found with an older recipe, but not when it has changed or is missing', () => {
      process.env['XDG_CACHE_HOME'] = path();
      const directory = join(path(), 'chaos/kernel/old');
      const binary = createHash('sha256').update('vmlinux').digest('hex').slice(0, 16);
      mkdirSync(directory, { recursive: true });
      const info = { schema: 'chaos.kernel/1', recipe: 'older', digest: 'old', binary };
      writeFileSync(join(directory, 'info.json'), JSON.stringify(info));
      writeFileSync(join(directory, 'linux'), 'vmlinux');
      const find = () => findRecordedKernel({ build: { kernel: binary }, versions: {} });
      assert.equal(find().path, join(directory, 'linux'));
      writeFileSync(join(directory, 'linux'), 'edited');
      assert.throws(find, /has changed since the run/);
      rmSync(directory, { recursive: true });
      assert.throws(find, /is not in any cache/);
    });
  });
});
