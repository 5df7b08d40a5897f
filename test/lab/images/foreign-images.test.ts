import assert from 'node:assert/strict';
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { ensureBuiltInImages } from '../../../src/lab/image/ensure-images.ts';
import { layerDirectory } from '../../../src/lab/image/store/store.ts';
import { tryLockStore } from '../../../src/lab/image/store/store-locks.ts';
import { chaos } from '../../cli/chaos.ts';
import { makeSmallImage } from './small-image.ts';
import { startRegistry, startStallingProxy, type TestRegistry } from './registry.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

describe('foreign images', function () {
  this.timeout(600_000);
  let work: string;
  let layout: string;
  let registry: TestRegistry;
  let name: string;

  before(async function () {
    if (process.getuid?.() !== 0) this.skip();
    work = mkdtempSync(join(tmpdir(), 'chaos-images-'));
    layout = join(work, 'layout');
    const options = { environment: process.env, progress: (line: string) => console.error(line) };
    const [base] = await ensureBuiltInImages(['base'], options);
    makeSmallImage(layout, work, layerDirectory(base?.layers[0] ?? '', process.env) ?? '');
    registry = await startRegistry(work);
    name = `127.0.0.1:${String(registry.port)}/acme/box:7`;
    push(layout, name);
  });

  after(async () => {
    await registry?.stop();
    if (work !== undefined) rmSync(work, { recursive: true, force: true });
  });

  const skopeo = (...argv: readonly string[]): void => {
    execFileSync('skopeo', ['--insecure-policy', ...argv], { stdio: 'ignore' });
  };

  const push = (from: string, to: string): void => {
    skopeo('copy', '--dest-tls-verify=false', `oci:${from}:7`, `docker://${to}`);
  };

  /** Pushes a copy of the image after changing it with an umoci command. */
  const changeAndPush = (to: string, command: string, ...argv: readonly string[]): void => {
    const copy = mkdtempSync(join(work, 'layout-'));
    execFileSync('cp', ['-r', `${layout}/.`, copy]);
    execFileSync('umoci', [command, '--image', `${copy}:7`, ...argv], { stdio: 'ignore' });
    push(copy, to);
  };

  /** Creates a new, empty cache. */
  const newCache = (): { readonly env: Record<string, string>; readonly store: string } => {
    const cache = mkdtempSync(join(work, 'cache-'));
    return { env: { XDG_CACHE_HOME: cache }, store: join(cache, 'chaos', 'trees') };
  };

  const listForeignImages = (env: Readonly<Record<string, string>>): readonly string[] => {
    const list = JSON.parse(chaos(['images', 'list', '--json'], work, { env }).stdout) as {
      readonly name: string;
      readonly release: string;
      readonly store: string;
    }[];
    // The list also has the images of the machine's shared cache.
    return list.filter(({ release, store }) => release === '' && store.startsWith(work)).map((image) => image.name);
  };

  it('pulls by tag and digest, including zstd layers', () => {
    const { env } = newCache();
    const zstd = join(work, 'zstd');
    const tag = name.replace(/7$/, 'zstd');
    const format = ['--dest-compress', '--dest-compress-format', 'zstd'];
    skopeo('copy', ...format, `oci:${layout}:7`, `oci:${zstd}:7`);
    push(zstd, tag);
    const inspect = ['--insecure-policy', 'inspect', '--tls-verify=false', '--raw', `docker://${tag}`];
    const manifest = execFileSync('skopeo', inspect);
    assert.match(manifest.toString(), /layer\.v1\.tar\+zstd/);
    const digest = createHash('sha256').update(manifest).digest('hex');
    const pinned = `${tag}@sha256:${digest}`;
    const pulled = chaos(['images', 'pull', pinned], work, { env });
    assert.equal(pulled.code, 0, pulled.stderr);
    assert.deepEqual(listForeignImages(env), [pinned]);
  });

  it('pulls, runs and removes an image', () => {
    const { env, store } = newCache();
    const pulled = chaos(['images', 'pull', name], work, { env });
    assert.equal(pulled.code, 0, pulled.stderr);
    assert.deepEqual(listForeignImages(env), [name]);

    const lab = join(work, 'box.clab.yml');
    writeFileSync(lab, `name: box${String(process.pid)}\ntopology: {nodes: {a: {kind: linux, image: '${name}'}}}\n`);
    const up = chaos(['lab', 'up', '-d', lab], work, { env });
    try {
      assert.equal(up.code, 0, up.stderr);
      const inNode = ['lab', 'exec', 'a', '--lab', `box${String(process.pid)}`, '--'];
      const file = chaos([...inNode, 'cat', '/srv/marker'], work, { env });
      assert.equal(file.stdout, 'from the image\n', file.stderr);
      // The image's entrypoint and command run with its directory, environment and user.
      const status = chaos([...inNode, 'sh', '-c', 'cat /proc/[0-9]*/status'], work, { env });
      assert.match(status.stdout, /^Name:\tsleep$[\s\S]*?^Uid:\t7\t/m, status.stderr);
      // An image cannot be removed while a lab uses it.
      const removedInUse = chaos(['images', 'remove', name], work, { env });
      assert.equal(removedInUse.code, 69, removedInUse.stderr);
      assert.match(removedInUse.stderr, /in use by the lab box\d+ /);
      assert.deepEqual(listForeignImages(env), [name]);
      // When the tag moves to another image, the lab keeps its layers.
      changeAndPush(name, 'insert', lab, '/srv/more');
      assert.equal(chaos(['images', 'pull', name], work, { env }).code, 0);
      assert.equal(readdirSync(join(store, 'layers')).length, 2);
    } finally {
      push(layout, name);
      chaos(['lab', 'down', `box${String(process.pid)}`], work, { env });
    }

    const removed = chaos(['images', 'remove', name], work, { env });
    assert.equal(removed.code, 0, removed.stderr);
    assert.deepEqual(readdirSync(join(store, 'layers')), []);
  });

  it('imports a docker save archive and an OCI layout with the same digest', () => {
    const archive = join(work, 'saved.tar');
    skopeo('copy', `oci:${layout}:7`, `docker-archive:${archive}:acme/box:7`);
    execFileSync('gzip', ['--keep', '--fast', archive]);
    const digests = [archive, layout, `${archive}.gz`].map((path) => {
      const { env, store } = newCache();
      const { code, stderr } = chaos(['images', 'import', path, '--as', 'acme/other'], work, {
        env,
      });
      assert.equal(code, 0, stderr);
      assert.deepEqual(listForeignImages(env), ['acme/other']);
      return readdirSync(join(store, 'layers'));
    });
    assert.deepEqual(digests[0], digests[1]);
    assert.deepEqual(digests[0], digests[2]);
  });

  it('imports and removes an image during a build, and leaves the files of the build alone', () => {
    const { env, store } = newCache();
    const unfinished = [join(store, 'work-build'), join(store, 'layers', '0'.repeat(16))];
    for (const path of unfinished) mkdirSync(path, { recursive: true });
    using _build = tryLockStore(store, 'build');
    {
      using _otherPull = tryLockStore(store, 'transfer');
      assert.equal(chaos(['images', 'import', layout, '--as', 'acme/other'], work, { env }).code, 0);
    }
    assert.equal(chaos(['images', 'remove', 'acme/other'], work, { env }).code, 0);
    assert.deepEqual(readdirSync(join(store, 'layers')), ['0'.repeat(16)]);
    assert.ok(unfinished.every(existsSync));
  });

  it('pulls the same image in several processes at once @extended', async () => {
    const { env, store } = newCache();
    const pull = () =>
      promisify(execFile)(process.execPath, [main, 'images', 'pull', name], { env: { ...process.env, ...env } });
    await Promise.all([pull(), pull()]);
    assert.deepEqual(listForeignImages(env), [name]);
    assert.equal(readdirSync(join(store, 'layers')).length, 1);
  });

  it('rejects an image for another architecture', () => {
    const other = name.replace(/7$/, 'other');
    changeAndPush(other, 'config', '--architecture', 's390x');
    const { env, store } = newCache();
    const { code, stderr } = chaos(['images', 'pull', other], work, { env });
    assert.equal(code, 69, stderr);
    assert.match(stderr, /is built for linux\/s390x/);
    assertEmpty(store, env);
  });

  it('rejects a blob that does not match its digest', () => {
    const copy = join(work, 'changed');
    execFileSync('cp', ['-r', layout, copy]);
    const blobs = join(copy, 'blobs', 'sha256');
    const largest = readdirSync(blobs)
      .map((blob) => join(blobs, blob))
      .reduce((a, b) => (statSync(a).size > statSync(b).size ? a : b));
    const bytes = readFileSync(largest);
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1;
    writeFileSync(largest, bytes);
    const { env, store } = newCache();
    const { code, stderr } = chaos(['images', 'import', copy], work, { env });
    assert.equal(code, 64, stderr);
    assert.match(stderr, /digest/i);
    assertEmpty(store, env);
  });

  for (const signal of ['SIGINT', 'SIGKILL'] as const) {
    it(`leaves nothing behind when a pull is stopped by ${signal}`, async () => {
      const proxy = await startStallingProxy(registry.port, 200_000);
      const { env, store } = newCache();
      const stalled = name.replace(/:\d+\//, `:${String(proxy.port)}/`);
      const child = spawn(process.execPath, [main, 'images', 'pull', stalled], {
        env: { ...process.env, ...env },
        stdio: 'ignore',
      });
      const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
      while (!hasStartedPull(store)) await sleep(20);
      child.kill(signal);
      const code = await ended;
      await proxy.stop();
      if (signal === 'SIGINT') assert.equal(code, 130);
      assert.deepEqual(listForeignImages(env), []);
      // The next pull removes the leftovers and succeeds.
      const retry = chaos(['images', 'pull', name], work, { env });
      assert.equal(retry.code, 0, retry.stderr);
      assert.deepEqual(readdirSync(store).sort(), ['images', 'layers', 'lock', 'transfers.lock']);
    });
  }

  it('leaves nothing behind when the disk is full', () => {
    const { env, store } = newCache();
    mkdirSync(store, { recursive: true });
    const script = 'mount -t tmpfs -o size=2m tmpfs "$0" && "$@"; code=$?; ls "$0"/*; exit $code';
    const argv = ['--mount', 'sh', '-c', script, store, process.execPath, main, 'images', 'pull', name];
    const { status, stdout, stderr } = spawnSync('unshare', argv, {
      env: { ...process.env, ...env },
      encoding: 'utf8',
    });
    assert.equal(status, 69, stderr);
    assert.match(stderr, /no space left/i);
    assert.doesNotMatch(stdout, /\.json|transfer-|[0-9a-f]{16}/);
  });

  const hasStartedPull = (store: string): boolean => {
    const work = readdirIfExists(store).find((entry) => entry.startsWith('transfer-'));
    return work !== undefined && readdirIfExists(join(store, work)).length > 0;
  };

  const assertEmpty = (store: string, env: Readonly<Record<string, string>>): void => {
    assert.deepEqual(listForeignImages(env), []);
    assert.deepEqual(readdirSync(store).sort(), ['images', 'layers', 'lock', 'transfers.lock']);
    assert.deepEqual(readdirSync(join(store, 'layers')), []);
  };
});

function readdirIfExists(path: string): readonly string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}
