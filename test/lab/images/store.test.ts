import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { layerDigest } from '../../../src/lab/image/layers/layer-digest.ts';
import { ATTRIBUTES_FILE, isWhiteout, walkDirectory } from '../../../src/lab/image/layers/layer-files.ts';
import { imageRecipeDigest } from '../../../src/lab/image/recipe-digest.ts';
import { ARCHIVE_INDEX_FILE, manifestFileName } from '../../../src/lab/image/store/store.ts';
import type { ImageManifest } from '../../../src/model/topology/image-manifest.ts';
import { setXattr } from '../../../src/base/linux/fs/extended-attributes.ts';
import { chaos } from '../../cli/chaos.ts';
import { useTempDirectory } from '../../scratch.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));
const NOBODY = 65_534;

describe('image store', () => {
  const work = useTempDirectory();

  before(function () {
    if (process.getuid?.() !== 0) this.skip();
  });

  const environment = (): Record<string, string> => ({
    XDG_CACHE_HOME: join(work.path(), 'cache'),
  });
  const store = (...names: readonly string[]): string => join(work.path(), 'cache', 'chaos', 'trees', ...names);

  /**
   * Writes a layer like earlier versions, with the real attributes on disk: a setuid program and a world-writable
   * directory.
   */
  const writeLayer = (directory: string, text: string): string => {
    for (const name of ['bin', 'tmp', 'dev']) mkdirSync(join(directory, name), { recursive: true });
    writeFileSync(join(directory, 'bin', 'tool'), text);
    chownSync(join(directory, 'bin', 'tool'), 103, 103);
    chmodSync(join(directory, 'bin', 'tool'), 0o4755);
    chmodSync(join(directory, 'tmp'), 0o1777);
    execFileSync('mknod', ['-m', '666', join(directory, 'dev', 'null'), 'c', '1', '3']);
    return layerDigest(directory);
  };

  const createManifest = (name: string, digest: string): ImageManifest => {
    const manifest = { name, layers: [digest], release: '', packages: {}, config: {} };
    if (name !== 'base') return manifest;
    return {
      ...manifest,
      release: 'bookworm',
      recipe: imageRecipeDigest({ name, release: 'bookworm' }),
    };
  };

  /** Stores a one-layer image in the format of earlier versions, and returns the layer's digest. */
  const storeLegacyImage = (name: string, text: string): string => {
    for (const part of ['images', 'layers']) mkdirSync(store(part), { recursive: true });
    const digest = writeLayer(store('layers', name), text);
    execFileSync('mv', [store('layers', name), store('layers', digest)]);
    const manifest = createManifest(name, digest);
    writeFileSync(store('images', manifestFileName(manifest)), JSON.stringify(manifest));
    return digest;
  };

  const createArchive = (manifest: ImageManifest, ...argv: readonly string[]): string => {
    if (!existsSync(join(work.path(), ARCHIVE_INDEX_FILE))) {
      writeFileSync(join(work.path(), ARCHIVE_INDEX_FILE), JSON.stringify([manifest]));
    }
    const file = join(work.path(), 'images.tar');
    execFileSync('tar', ['-cf', file, '-C', work.path(), ARCHIVE_INDEX_FILE, ...manifest.layers, ...argv]);
    return file;
  };

  /** Asserts that layers are intact, and that the store has no devices, setuid files or shared write access. */
  const assertStoreIsSafe = (uid: number): void => {
    for (const digest of readdirSync(store('layers'))) {
      assert.equal(layerDigest(store('layers', digest)), digest);
    }
    for (const [path, stats] of walkDirectory(store())) {
      assert.equal(stats.uid, uid, path);
      assert.equal(stats.mode & 0o7022, 0, path);
      assert(stats.isFile() || stats.isDirectory() || isWhiteout(stats), path);
    }
  };

  it("is readable by all users regardless of root's umask, and writable only by its owner", () => {
    const digest = writeLayer(join(work.path(), 'layer'), 'tool');
    execFileSync('mv', [join(work.path(), 'layer'), join(work.path(), digest)]);
    const file = createArchive(createManifest('acme/tool:1', digest));
    const argv = ['-c', 'umask 077; exec "$@"', 'sh', process.execPath, main, 'images', 'import', file];
    const { status, stderr } = spawnSync('sh', argv, {
      env: { ...process.env, ...environment() },
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    assertStoreIsSafe(0);
    for (const [path, stats] of walkDirectory(join(work.path(), 'cache', 'chaos'))) {
      if (![store('lock'), store('transfers.lock')].includes(path)) assert.equal(stats.mode & 0o444, 0o444, path);
    }
  });

  it('exports an archive that a user without build privileges can import', () => {
    const digest = storeLegacyImage('acme/tool:1', 'tool');
    const file = join(work.path(), 'images.tar');
    const env = environment();
    const exported = chaos(['images', 'export', file, 'acme/tool:1'], work.path(), { env });
    assert.equal(exported.code, 0, exported.stderr);
    assert.equal(existsSync(store('layers', digest, ATTRIBUTES_FILE)), false, 'an export does not change the store');
    execFileSync('rm', ['-r', store()]);
    for (const path of [work.path(), join(work.path(), 'cache')]) chownSync(path, NOBODY, NOBODY);
    execFileSync('chown', ['-R', String(NOBODY), join(work.path(), 'cache')]);
    const dropPrivileges = ['--reuid', String(NOBODY), '--regid', String(NOBODY), '--clear-groups'];
    const argv = [...dropPrivileges, process.execPath, main, 'images', 'import', file];
    const { status, stderr } = spawnSync('setpriv', argv, {
      env: { PATH: process.env['PATH'], HOME: work.path(), ...env },
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    assertStoreIsSafe(NOBODY);
  });

  it('keeps the capabilities, whiteouts, links and times of a compressed legacy layer, also through an export', () => {
    const layer = join(work.path(), 'layer');
    writeLayer(layer, 'tool');
    setXattr(join(layer, 'bin/tool'), 'security.capability', Buffer.from('010000020020'.padEnd(40, '0'), 'hex'));
    const script = `mknod gone c 0 0; mkfifo pipe; ln -s bin link; touch ${'ü'.repeat(90)}
      for name in bin/tool gone pipe link; do ln -P $name $name-2; done; touch -d @1000.5 . bin/tool`;
    execFileSync('sh', ['-ec', script], { cwd: layer });
    const digest = layerDigest(layer);
    execFileSync('mv', [layer, join(work.path(), digest)]);
    const legacy = createArchive(createManifest('acme/tool:1', digest), '--xattrs', '--xz');
    const env = environment();
    for (const file of [legacy, 'exported.tar.gz']) {
      const { code, stderr } = chaos(['images', 'import', file], work.path(), { env });
      assert.equal(code, 0, stderr);
      const stat = (name: string) => lstatSync(store('layers', digest, name));
      assert.equal(layerDigest(store('layers', digest)), digest);
      assert.ok(isWhiteout(stat('gone')) && isWhiteout(stat('gone-2')));
      assert.equal(stat('bin/tool').ino, stat('bin/tool-2').ino);
      assert.deepEqual([stat('').mtimeMs, stat('bin/tool').mtimeMs], [1_000_500, 1_000_500]);
      assert.equal(chaos(['images', 'export', 'exported.tar.gz', 'acme/tool:1'], work.path(), { env }).code, 0);
      execFileSync('rm', ['-r', store()]);
    }
  });

  it('reports the image that an import replaces @extended', () => {
    const before = storeLegacyImage('acme/tool:1', 'before');
    const digest = writeLayer(join(work.path(), 'layer'), 'after');
    execFileSync('mv', [join(work.path(), 'layer'), join(work.path(), digest)]);
    const file = createArchive(createManifest('acme/tool:1', digest));
    const { code, stderr } = chaos(['images', 'import', file], work.path(), { env: environment() });
    assert.equal(code, 0, stderr);
    assert.match(stderr, new RegExp(`acme/tool:1 is ready and replaces ${before}`));
  });

  const invalidArchives: readonly (readonly [string, RegExp, (digest: string) => void])[] = [
    [
      'a layer that is a symbolic link',
      /images\.tar: layer [0-9a-f]{16} is not a directory/,
      (digest) => {
        execFileSync('mv', [join(work.path(), digest), join(work.path(), 'elsewhere')]);
        symlinkSync(join(work.path(), 'elsewhere'), join(work.path(), digest));
      },
    ],
    [
      'an index that is a symbolic link',
      /images\.tar: chaos-images\.json is not a regular file/,
      () => symlinkSync('/etc/passwd', join(work.path(), ARCHIVE_INDEX_FILE)),
    ],
    [
      'an index in the wrong format',
      /images\.tar: chaos-images\.json is not in the format of chaos images export/,
      () => writeFileSync(join(work.path(), ARCHIVE_INDEX_FILE), 'root:x:0:0'),
    ],
    [
      'a modified layer',
      /images\.tar: layer [0-9a-f]{16} was modified: its digest is now [0-9a-f]{16}/,
      (digest) => writeFileSync(join(work.path(), digest, 'more'), ''),
    ],
    [
      'attributes that are a symbolic link',
      /images\.tar: \.chaos-attributes\.json is not a regular file/,
      (digest) => symlinkSync('bin/tool', join(work.path(), digest, ATTRIBUTES_FILE)),
    ],
    [
      'attributes for a file outside the layer',
      /images\.tar: \.chaos-attributes\.json: invalid entry "\.\.\/x"/,
      (digest) => writeFileSync(join(work.path(), digest, ATTRIBUTES_FILE), '{"../x":{"mode":"100644"}}'),
    ],
  ];
  for (const [label, message, corrupt] of invalidArchives) {
    it(`rejects ${label}`, () => {
      const digest = writeLayer(join(work.path(), 'layer'), 'tool');
      execFileSync('mv', [join(work.path(), 'layer'), join(work.path(), digest)]);
      corrupt(digest);
      const file = createArchive(createManifest('acme/tool:1', digest));
      const env = environment();
      const { code, stderr } = chaos(['images', 'import', file], work.path(), { env });
      assert.equal(code, 64, stderr);
      assert.match(stderr, message);
      assert.deepEqual(readdirSync(store('layers')), []);
    });
  }
});
