import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { ensureBuiltInImages } from '../../../src/lab/image/ensure-images.ts';
import { layerDigest } from '../../../src/lab/image/layers/layer-digest.ts';
import { ATTRIBUTES_FILE, formatAttributes, listLayerFiles } from '../../../src/lab/image/layers/layer-files.ts';
import { toImageConfig } from '../../../src/lab/image/transfer/oci-config.ts';
import { layerDirectory, listImagesIn, manifestFileName, userStorePath } from '../../../src/lab/image/store/store.ts';
import { cacheDirectory, SHARED_CACHE } from '../../../src/base/linux/paths/cache-directory.ts';
import type { OciConfig } from '../../../src/lab/image/transfer/parse-oci-config.ts';

/** A third-party image for a test. */
export interface TestImage {
  /** A built-in image, such as 'linux' or 'redis', whose layers are copied. By default, the image has only BusyBox, getent and the user `box` (7:7). */
  readonly from?: string;
  /** In the format of `docker inspect`: Entrypoint, Cmd, Env, User, WorkingDir, Volumes, StopSignal, Healthcheck. */
  readonly config?: OciConfig['config'];
  /** Files by absolute path. A path that ends with a slash is a directory. A text that starts with `#!` is executable. */
  readonly files?: Readonly<Record<string, string | TestFile>>;
  /** A directory of this machine that becomes /opt. */
  readonly opt?: string;
}

interface TestFile {
  readonly content?: string;
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

export interface TestImageStore {
  /** Add these variables to the environment of chaos. */
  readonly env: { readonly XDG_CACHE_HOME: string };
  /** Writes all images to a file for `docker load` or `chaos images import`. */
  readonly writeDockerArchive: (file: string) => void;
}

const DEFAULT_PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const BUSYBOX_LIBRARIES = ['ld-linux-x86-64.so.2', 'libc.so.6', 'libresolv.so.2'];
const BUSYBOX_FILES = {
  '/etc/passwd': 'root:x:0:0:root:/root:/bin/sh\nbox:x:7:7:box:/home/box:/bin/sh\n',
  '/etc/group': 'root:x:0:\nbox:x:7:\nstaff:x:50:box\n',
  '/etc/nsswitch.conf': 'hosts: files dns\n',
  '/etc/host.conf': 'multi on\n',
  '/tmp/': { mode: 0o1777 },
  ...Object.fromEntries(['/dev/', '/proc/', '/root/', '/run/', '/sys/', '/var/'].map((path) => [path, {}])),
};

/**
 * Adds images to a private store in `directory`. chaos still finds the kernel and the built-in images. The layers are
 * written in the format of the store, which is much faster than an import and needs no root.
 */
export async function createTestImages(
  directory: string,
  images: Readonly<Record<string, TestImage>>,
): Promise<TestImageStore> {
  const env = { XDG_CACHE_HOME: directory };
  const store = userStorePath(env);
  for (const name of ['images', 'layers']) mkdirSync(join(store, name), { recursive: true });
  shareUserCache(env);
  const built = [];
  for (const [name, { from, config = {}, files = {}, opt }] of Object.entries(images)) {
    const [base] = await ensureBuiltInImages([from ?? 'linux'], {
      environment: process.env,
      progress: () => undefined,
    });
    const baseLayers = base.layers.map((digest) => layerDirectory(digest, process.env));
    const lowerLayers = from === undefined ? [] : baseLayers;
    for (const layer of lowerLayers) copyInto(join(store, 'layers'), layer);
    const root = mkdtempSync(join(store, 'new-layer-'));
    if (from === undefined) copyBusyBox(baseLayers[0], root);
    if (opt !== undefined) execFileSync('cp', ['-r', '--reflink=auto', opt, join(root, 'opt')]);
    writeFiles(root, { ...(from === undefined && BUSYBOX_FILES), ...files });
    const layer = join(store, 'layers', layerDigest(root));
    if (existsSync(layer)) rmSync(root, { recursive: true });
    else renameSync(root, layer);
    const hasPath = config.Env?.some((line) => line.startsWith('PATH='));
    const ociConfig = { ...config, Env: [...(hasPath ? [] : [DEFAULT_PATH]), ...(config.Env ?? [])] };
    const layers = [...lowerLayers, layer];
    const manifest = {
      name,
      layers: layers.map((path) => basename(path)),
      release: '',
      packages: {},
      config: toImageConfig({ config: ociConfig }),
    };
    writeFileSync(join(store, 'images', manifestFileName(manifest)), JSON.stringify(manifest));
    built.push({ name, layers, config: ociConfig });
  }
  return { env, writeDockerArchive: (file) => writeDockerArchive(file, built) };
}

/** Creates the images once for a suite. Returns a getter for use in later hooks and tests. */
export function useTestImages(images: Readonly<Record<string, TestImage>>): () => TestImageStore {
  let directory: string;
  let store: TestImageStore | undefined;
  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'chaos-test-images-'));
    chmodSync(directory, 0o755);
    store = await createTestImages(directory, images);
  });
  after(() => rmSync(directory, { recursive: true, force: true }));
  return () => {
    assert.ok(store !== undefined);
    return store;
  };
}

/** chaos always searches root's cache, but XDG_CACHE_HOME hides the kernel and the images of an ordinary user. */
function shareUserCache(env) {
  const [from, to] = [cacheDirectory(process.env), cacheDirectory(env)];
  if (from === SHARED_CACHE || !existsSync(from)) return;
  if (!existsSync(join(to, 'kernel')) && existsSync(join(from, 'kernel'))) {
    symlinkSync(join(from, 'kernel'), join(to, 'kernel'));
  }
  for (const manifest of listImagesIn(userStorePath(process.env))) {
    if (!['base', 'engine', 'linux', 'bridge'].includes(manifest.name)) continue;
    for (const digest of manifest.layers) copyInto(join(to, 'trees/layers'), join(from, 'trees/layers', digest));
    writeFileSync(join(to, 'trees/images', manifestFileName(manifest)), JSON.stringify(manifest));
  }
}

/** A store rejects a layer that is a symbolic link, and hard links would change the files that other runs see. */
function copyInto(directory, layer) {
  if (!existsSync(join(directory, basename(layer)))) execFileSync('cp', ['-a', '--reflink=auto', layer, directory]);
}

function copyBusyBox(baseLayer, root) {
  for (const name of ['bin', 'lib']) mkdirSync(join(root, name));
  symlinkSync('lib', join(root, 'lib64'));
  const libraries = join(baseLayer, 'usr/lib/x86_64-linux-gnu');
  for (const name of BUSYBOX_LIBRARIES) copyFileSync(join(libraries, name), join(root, 'lib', name));
  const busybox = join(root, 'bin/busybox');
  copyFileSync(join(baseLayer, 'usr/bin/busybox'), busybox);
  copyFileSync(join(baseLayer, 'usr/bin/getent'), join(root, 'bin/getent'));
  const loader = join(libraries, BUSYBOX_LIBRARIES[0]);
  const applets = execFileSync(loader, ['--library-path', libraries, busybox, '--list'], { encoding: 'utf8' });
  for (const applet of applets.trim().split('\n')) {
    if (applet !== 'busybox') symlinkSync('busybox', join(root, 'bin', applet));
  }
  mkdirSync(join(root, 'usr/bin'), { recursive: true });
  symlinkSync('../../bin/busybox', join(root, 'usr/bin/env'));
}

function writeFiles(root, files) {
  const attributes = new Map();
  for (const [path, file] of Object.entries(files)) {
    const isDirectory = path.endsWith('/');
    const { content = '', uid = 0, gid = 0, ...rest } = typeof file === 'string' ? { content: file } : file;
    const mode = rest.mode ?? (isDirectory || content.startsWith('#!') ? 0o755 : 0o644);
    const modeOnDisk = isDirectory || mode & 0o111 ? 0o755 : 0o644;
    mkdirSync(join(root, isDirectory ? path : dirname(path)), { recursive: true });
    if (!isDirectory) writeFileSync(join(root, path), content);
    chmodSync(join(root, path), modeOnDisk);
    if (mode !== modeOnDisk || uid !== 0 || gid !== 0) {
      attributes.set(path.replaceAll(/^\/|\/$/gu, ''), { mode: mode | (isDirectory ? 0o040000 : 0o100000), uid, gid });
    }
  }
  chmodSync(root, 0o755);
  writeFileSync(join(root, ATTRIBUTES_FILE), formatAttributes(attributes));
}

/** Writes the format of `docker save`, which can hold a health check. */
function writeDockerArchive(file, images) {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-test-archive-'));
  try {
    const tarName = (layer) => `${basename(layer)}.tar`;
    const manifest = images.map(({ name, layers, config }, index) => {
      const digests = layers.map((layer) => {
        const tar = join(directory, tarName(layer));
        if (!existsSync(tar)) writeLayerTar(tar, layer);
        return `sha256:${createHash('sha256').update(readFileSync(tar)).digest('hex')}`;
      });
      const image = { os: 'linux', architecture: 'amd64', config, rootfs: { type: 'layers', diff_ids: digests } };
      writeFileSync(join(directory, `${index}.json`), JSON.stringify(image));
      const tag = /:[^/]+$/u.test(name) ? name : `${name}:latest`;
      return { Config: `${index}.json`, RepoTags: [tag], Layers: layers.map(tarName) };
    });
    writeFileSync(join(directory, 'manifest.json'), JSON.stringify(manifest));
    execFileSync('tar', ['-cf', file, '-C', directory, '.']);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** The owners and modes on disk are not those of the image, so each combination needs its own call of tar. */
function writeLayerTar(tar, layer) {
  const groups = new Map();
  for (const { relativePath, attributes } of listLayerFiles(layer)) {
    const { uid, gid, mode } = attributes;
    const options = `--owner=${uid} --group=${gid} --mode=0${(mode & 0o7777).toString(8).padStart(4, '0')}`;
    if (!groups.has(options)) groups.set(options, []);
    groups.get(options).push(`./${relativePath}`);
  }
  for (const [options, paths] of groups) {
    const argv = ['-rf', tar, '--numeric-owner', ...options.split(' '), '-C', layer, '--no-recursion', '--null', '-T-'];
    execFileSync('tar', argv, { input: paths.join('\0') });
  }
}
