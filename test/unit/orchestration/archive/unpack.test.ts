import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { packArchive } from '../../../../src/orchestration/archive/pack.ts';
import { unpackArchive } from '../../../../src/orchestration/archive/unpack.ts';
import { layerDigest } from '../../../../src/lab/image/layers/layer-digest.ts';
import { listArchiveMembers } from '../../../../src/orchestration/remote/tar-stream.ts';
import { useTempDirectory } from '../../../scratch.ts';

const METADATA = {
  schema: 'chaos.archive/1',
  platform: `${process.platform}-${process.arch}`,
  run: { id: 'a-run', digest: 'a'.repeat(64) },
  build: {},
  nodeLayer: '0123456789abcdef',
} as const;
const LAYER = 'cache/trees/layers/0123456789abcdef';

describe('the archive of an exported run', () => {
  const { path } = useTempDirectory();
  const tempPath = (...names) => join(path(), ...names);

  const unpack = (bytes, signal = new AbortController().signal) => {
    fs.writeFileSync(tempPath('a.tar.gz'), bytes);
    fs.rmSync(tempPath('out'), { recursive: true, force: true });
    fs.mkdirSync(tempPath('out'));
    return unpackArchive(tempPath('a.tar.gz'), tempPath('out'), signal);
  };
  const packSources = (sources) => buffer(packArchive(METADATA, sources));
  const packSmallArchive = () => packSources([{ name: 'run/run.json', text: 'the original text' }]);

  /** Builds an archive with a valid manifest, followed by arbitrary members. */
  const craftArchive = (members, manifest = {}) => {
    const tar = pack();
    const text = JSON.stringify({ ...METADATA, members: 9, bytes: 999, ...manifest });
    tar.entry({ name: 'chaos-archive/manifest.json' }, text);
    for (const header of members) tar.entry(header, 'content');
    tar.finalize();
    return buffer(tar);
  };

  it('restores content, modes, times and links, and is readable by tar and sha256sum @slow', async () => {
    const deep = join('layer', 'd'.repeat(120), 'ü \\ \n.txt');
    fs.mkdirSync(tempPath(deep, '..'), { recursive: true });
    fs.writeFileSync(tempPath(deep), '');
    const large = createHash('shake256', { outputLength: 9 * 2 ** 20 }).digest();
    fs.writeFileSync(tempPath('layer/program'), large, { mode: 0o751 });
    fs.utimesSync(tempPath('layer/program'), 1e9, 1e9);
    fs.linkSync(tempPath('layer/program'), tempPath('layer/second-name'));
    fs.symlinkSync('/etc/nowhere', tempPath('layer/link'));
    execFileSync('mknod', [tempPath('layer/deleted'), 'c', '0', '0']);
    const bytes = await packSources(listArchiveMembers(tempPath('layer'), LAYER));

    for (const form of [bytes, gunzipSync(bytes)]) {
      assert.deepEqual((await unpack(form)).run, METADATA.run);
      const copy = tempPath('out/chaos-archive', LAYER);
      assert.equal(layerDigest(copy), layerDigest(tempPath('layer')));
      const { nlink, mtimeMs } = fs.statSync(join(copy, 'second-name'));
      assert.deepEqual([nlink, mtimeMs], [2, 1e12]);
    }
    execFileSync('tar', ['-xzf', '-', '-C', path()], { input: bytes });
    execFileSync('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: tempPath('chaos-archive') });
  });

  it('cannot hold a setuid file', () => {
    fs.writeFileSync(tempPath('su'), '');
    fs.chmodSync(tempPath('su'), 0o4755);
    assert.throws(() => packArchive(METADATA, listArchiveMembers(tempPath('su'), 'run/su')), /is setuid/);
  });

  it('is rejected wherever it is truncated', async () => {
    const bytes = await packSmallArchive();
    for (let length = 0; length < bytes.length; length += 13) {
      await assert.rejects(unpack(bytes.subarray(0, length)), {
        code: 'invalid',
        message: /is truncated|neither a run directory nor an exported run/,
      });
    }
    const tar = gunzipSync(bytes);
    for (let length = 512; length < tar.length - 1024; length += 256) {
      await assert.rejects(unpack(tar.subarray(0, length)), { message: /is truncated/ });
    }
  });

  it('is rejected if a file was changed', async () => {
    const tar = gunzipSync(await packSmallArchive());
    tar.write('modified', tar.indexOf('original'));
    await assert.rejects(unpack(gzipSync(tar)), { code: 'invalid', message: /match SHA256SUMS/ });
  });

  it('is rejected if it has excessive data after its members', async () => {
    const tar = Buffer.concat([gunzipSync(await packSmallArchive()), Buffer.alloc(4 * 2 ** 20)]);
    await assert.rejects(unpack(gzipSync(tar)), {
      code: 'invalid',
      message: /data outside its members/,
    });
  });

  it('stops unpacking when it is interrupted', async () => {
    await assert.rejects(unpack(await packSmallArchive(), AbortSignal.abort()));
    assert.deepEqual(fs.readdirSync(tempPath('out/chaos-archive')), []);
  });

  for (const [manifest, message] of [
    [{ schema: 'chaos.archive/2' }, /format chaos.archive\/2, but this version/],
    [{ nodeLayer: '../../bin' }, /no valid "nodeLayer"/],
    [{ bytes: 2 ** 40 }, /too large to unpack/],
    [{ members: 500_001 }, /too large to unpack/],
    [{ bytes: 3 }, /larger than its manifest says/],
    [{ members: 0 }, /larger than its manifest says/],
  ] as const) {
    it(`is rejected with ${JSON.stringify(manifest)} in its manifest`, async () => {
      const bytes = await craftArchive([{ name: 'chaos-archive/file' }], manifest);
      await assert.rejects(unpack(bytes), { code: 'invalid', message });
    });
  }

  for (const [title, member, message] of [
    ['a setuid file', { name: 'chaos-archive/x', mode: 0o4755 }, /setuid/],
    ['a file beside its top-level directory', { name: 'x' }, /is not in a directory of the archive/],
  ] as const) {
    it(`is rejected with ${title}`, async () => {
      await assert.rejects(unpack(await craftArchive([member])), { code: 'invalid', message });
      assert.equal(fs.existsSync(tempPath('out', member.name)), false);
    });
  }
});
