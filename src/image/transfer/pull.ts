import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { readFileStart } from '../../linux/fs/read-file-start.ts';
import { ConfinedPath } from '../../linux/fs/confined-path.ts';
import { parseSignal } from '../../linux/process/parse-signal.ts';
import type { ImageConfig, ImageOrigin } from '../manifest.ts';
import { storeLayer, storeManifest } from '../store/write-store.ts';
import { layerDigest } from '../layers/layer-digest.ts';
import { ATTRIBUTES_FILE } from '../layers/layer-files.ts';
import { toImageConfig, type OciConfig } from './oci-config.ts';
import { architecture } from '../locks/package-lock.ts';
import type { StoreWorkspace, StoreProgressCallback } from '../store/store-workspace.ts';
import { getFailureOutput } from '../build/explain-failure.ts';

export interface PullImagesCommand {
  readonly action: 'pull';
  readonly images: readonly ImageToPull[];
}

export interface ImageToPull {
  /** The local name, as used in a lab's `image:`. */
  readonly name: string;
  /** A containers-transports(5) reference (docker://…, docker-daemon:…), or a file. */
  readonly source: string | ImageFileSource;
  /** Whether the registry is on this machine, and may use plain HTTP. */
  readonly isLocal?: boolean;
  /** The address of the Docker daemon, if the source is not the default daemon. */
  readonly dockerHost?: string;
  readonly origin?: ImageOrigin | undefined;
}

/** An archive or an OCI layout. */
export interface ImageFileSource {
  readonly transport: 'docker-archive' | 'oci' | 'oci-archive';
  readonly path: string;
  /** Selects one of several images. */
  readonly selector?: string;
}

/** The tag of the single image in the layout that skopeo writes and umoci reads. */
const LAYOUT_TAG = 'image';

/** skopeo repeats a fetch only after a network error. */
const FETCH_RETRIES = 3;

/** The mount points of every container. A minimal image may lack them, so a runtime creates them. */
const MOUNT_POINTS = ['dev', 'etc', 'proc', 'run', 'sys', 'tmp'];

/** Fetches third-party images and stores each one unmodified, as a single layer. */
export async function fetchThirdPartyImages(
  workspace: StoreWorkspace,
  { images }: PullImagesCommand,
  report: StoreProgressCallback,
): Promise<void> {
  // Check for umoci before a large download.
  await execa('umoci', ['--version']);
  for (const [index, image] of images.entries()) {
    const pathTo = (part: string): string => join(workspace.work, `${index}-${part}`);
    report(`${image.name}: fetching`);
    const { config, origin } = await fetchToLayout(workspace, image, pathTo);
    const platform = `${config.os ?? 'linux'}/${config.architecture ?? architecture}`;
    if (platform !== `linux/${architecture}`) {
      throw new Error(`${image.name} is built for ${platform}, but this machine is linux/${architecture}`);
    }
    report(`${image.name}: unpacking`);
    await unpack(pathTo('oci'), pathTo('bundle'));
    const root = join(pathTo('bundle'), 'rootfs');
    for (const name of MOUNT_POINTS) mkdirSync(join(root, name), { recursive: true });
    // Remove the attributes file, which an image has if it was made from a chaos layer. The attributes of the unpacked
    // files apply instead.
    rmSync(join(root, ATTRIBUTES_FILE), { recursive: true, force: true });
    const imageConfig = resolveImageConfig(toImageConfig(config), root);
    const digest = layerDigest(root);
    await storeLayer(workspace, root, digest);
    const manifest = { name: image.name, layers: [digest], release: '', packages: {}, config: imageConfig, ...origin };
    storeManifest(workspace, manifest, report);
  }
}

/**
 * Copies an image to the OCI layout `pathTo('oci')`, and returns its configuration. The image is first fetched in its
 * original format, because the conversion to OCI drops Docker's health check.
 */
async function fetchToLayout(
  { work }: StoreWorkspace,
  { source, isLocal, dockerHost, origin }: ImageToPull,
  pathTo: (part: string) => string,
): Promise<{ readonly config: OciConfig; readonly origin: ImageOrigin | undefined }> {
  const copy = (...argv: readonly string[]): Promise<unknown> =>
    execa('skopeo', ['--insecure-policy', '--tmpdir', work, 'copy', '--quiet', '--remove-signatures', ...argv], {
      stdin: 'ignore',
    });
  const original = pathTo('original');
  await copy(
    ...(typeof source === 'string' ? ['--retry-times', String(FETCH_RETRIES)] : []),
    ...(isLocal === true ? ['--src-tls-verify=false'] : []),
    ...(dockerHost === undefined ? [] : ['--src-daemon-host', dockerHost]),
    ...[await toSkopeoSource(source, pathTo('source')), `dir:${original}`],
  );
  // umoci reads zstd only since 0.5. Layers that are already gzip stay unchanged.
  await copy('--dest-compress-format', 'gzip', `dir:${original}`, `oci:${pathTo('oci')}:${LAYOUT_TAG}`);
  const config = readOriginalConfig(original) ?? readConfig(pathTo('oci'));
  const fetchedDigest = createHash('sha256')
    .update(readFileSync(join(original, 'manifest.json')))
    .digest('hex');
  rmSync(original, { recursive: true });
  if (typeof source !== 'string' || !source.startsWith('docker://')) return { config, origin };
  // A requested digest may be that of an index for several platforms.
  return { config, origin: { digest: source.split('@')[1] ?? `sha256:${fetchedDigest}` } };
}

/** Follows symbolic links in the volumes' paths, as Docker does, and rejects an invalid stop signal. */
function resolveImageConfig(config: ImageConfig, root: string): ImageConfig {
  if (config.stopSignal !== undefined) parseSignal(config.stopSignal);
  const volumes = (config.volumes ?? []).map((path) => new ConfinedPath(root, path).resolve().path);
  return { ...config, volumes };
}

/**
 * Retries once if umoci 0.4 crashes in its read-ahead, as it sometimes does when it cannot write. The stack trace would
 * hide the cause.
 */
async function unpack(layout: string, bundle: string): Promise<void> {
  const argv = ['unpack', '--image', `${layout}:${LAYOUT_TAG}`, bundle];
  try {
    await execa('umoci', argv, { stdin: 'ignore' });
  } catch (error) {
    if (!getFailureOutput(error).includes('pgzip.(*Reader).doReadAhead')) throw error;
    rmSync(bundle, { recursive: true, force: true });
    await execa('umoci', argv, { stdin: 'ignore' });
  }
}

/** skopeo needs an uncompressed source without a colon in its path. */
async function toSkopeoSource(source: string | ImageFileSource, link: string): Promise<string> {
  if (typeof source === 'string') return source;
  const { transport, path, selector } = source;
  if (transport === 'oci' || isPlainTar(path)) symlinkSync(path, link);
  else await decompress(path, link);
  return [transport, link, ...(selector === undefined ? [] : [selector])].join(':');
}

/** Checks for the tar(5) magic, which all modern tools write. */
function isPlainTar(path: string): boolean {
  return readFileStart(path, 512).toString('latin1', 257, 262) === 'ustar';
}

/** Uses tar, which detects the compression. */
async function decompress(path: string, to: string): Promise<void> {
  const directory = `${to}-members`;
  mkdirSync(directory);
  await execa('tar', ['--extract', '--force-local', '--file', path, '-C', directory]);
  await execa('tar', ['--create', '--force-local', '--file', to, '-C', directory, '.']);
  rmSync(directory, { recursive: true });
}

interface OciDescriptor {
  readonly digest: string;
}

/** Reads the configuration from skopeo's `dir` format. An image with Docker's manifest schema 1 has none. */
function readOriginalConfig(directory: string): OciConfig | undefined {
  const read = (name: string): unknown => JSON.parse(readFileSync(join(directory, name), 'utf8'));
  const { config } = read('manifest.json') as { config?: OciDescriptor };
  return config && (read(config.digest.replace(/^\w+:/, '')) as OciConfig);
}

/** Reads the image configuration from a layout with a single image. */
function readConfig(layout: string): OciConfig {
  const read = (...names: string[]): unknown => JSON.parse(readFileSync(join(layout, ...names), 'utf8'));
  const readBlob = ({ digest }: OciDescriptor): unknown => read('blobs', ...digest.split(':'));
  const [manifest] = (read('index.json') as { manifests: readonly OciDescriptor[] }).manifests;
  if (manifest === undefined) throw new Error('the image has no manifest');
  return readBlob((readBlob(manifest) as { config: OciDescriptor }).config) as OciConfig;
}
