import {
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { storeLayer, storeManifest } from './write-store.ts';
import { layerDigest } from './layer-digest.ts';
import { ATTRIBUTES_FILE } from './layer-files.ts';
import { toImageConfig, type OciConfig } from './oci-config.ts';
import { architecture } from './package-lock.ts';
import type { StoreWorkspace, StoreProgress } from './store-workspace.ts';
import { failureOutput } from './explain-failure.ts';

export interface PullImagesCommand {
  readonly act: 'pull';
  readonly images: readonly ImageToPull[];
}

export interface ImageToPull {
  /** what it is called here, as `image:` of a lab has it */
  readonly name: string;
  /** containers-transports(5): docker://…, docker-daemon:…; or a file */
  readonly source: string | ImageFileSource;
  /** a registry of this machine, which may speak plain HTTP */
  readonly isLocal?: boolean;
}

/** An archive or a layout. */
export interface ImageFileSource {
  readonly transport: 'docker-archive' | 'oci' | 'oci-archive';
  readonly path: string;
  /** of several images */
  readonly which?: string;
}

/** The tag of the one image in the layout that skopeo writes and umoci reads. */
const TAG = 'image';

/** What a runtime mounts in every container, and makes where an image of one program has it not. */
const MOUNT_POINTS = ['dev', 'etc', 'proc', 'run', 'sys', 'tmp'];

/** Fetches images of other people and keeps each as one layer, as it is. */
export async function fetchForeignImages(
  workspace: StoreWorkspace,
  { images }: PullImagesCommand,
  report: StoreProgress,
): Promise<void> {
  // before anything large is fetched
  await execa('umoci', ['--version']);
  for (const [index, image] of images.entries()) {
    const pathTo = (part: string): string => join(workspace.work, `${index.toString()}-${part}`);
    report(`${image.name}: fetching`);
    await execa(
      'skopeo',
      [
        ...['--insecure-policy', '--tmpdir', workspace.work, 'copy', '--quiet'],
        // umoci reads zstd since 0.5 only; what is gzip already stays as it is
        ...['--dest-compress-format', 'gzip'],
        ...(image.isLocal === true ? ['--src-tls-verify=false'] : []),
        ...[await toSkopeoSource(image.source, pathTo('source')), `oci:${pathTo('oci')}:${TAG}`],
      ],
      { stdin: 'ignore' },
    );
    const config = readConfig(pathTo('oci'));
    const platform = `${config.os ?? 'linux'}/${config.architecture ?? architecture}`;
    if (platform !== `linux/${architecture}`) {
      throw new Error(
        `${image.name} is built for ${platform}, but this machine is linux/${architecture}`,
      );
    }
    report(`${image.name}: unpacking`);
    await unpack(pathTo('oci'), pathTo('bundle'));
    const root = join(pathTo('bundle'), 'rootfs');
    for (const name of MOUNT_POINTS) mkdirSync(join(root, name), { recursive: true });
    // whoever makes an image of one of our layers brings it; these files are what they are here
    rmSync(join(root, ATTRIBUTES_FILE), { recursive: true, force: true });
    const digest = layerDigest(root);
    await storeLayer(workspace, root, digest);
    const manifest = {
      ...{ name: image.name, layers: [digest], release: '', packages: {} },
      config: toImageConfig(config),
    };
    storeManifest(workspace, manifest, report);
  }
}

/** umoci 0.4 now and then crashes in its read-ahead when it cannot write, and a stack is no reason: it is asked once more. */
async function unpack(layout: string, bundle: string): Promise<void> {
  const argv = ['unpack', '--image', `${layout}:${TAG}`, bundle];
  try {
    await execa('umoci', argv, { stdin: 'ignore' });
  } catch (error) {
    if (!failureOutput(error).includes('pgzip.(*Reader).doReadAhead')) throw error;
    rmSync(bundle, { recursive: true, force: true });
    await execa('umoci', argv, { stdin: 'ignore' });
  }
}

/** As skopeo has it: without a colon in the path, and not compressed. */
async function toSkopeoSource(source: string | ImageFileSource, link: string): Promise<string> {
  if (typeof source === 'string') return source;
  const { transport, path, which } = source;
  if (transport === 'oci' || isPlainTar(path)) symlinkSync(path, link);
  else await decompress(path, link);
  return [transport, link, ...(which === undefined ? [] : [which])].join(':');
}

/** The magic of tar(5), which every writer of today puts there. */
function isPlainTar(path: string): boolean {
  const header = Buffer.alloc(512);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, header, 0, header.length, 0);
  } finally {
    closeSync(fd);
  }
  return header.toString('latin1', 257, 262) === 'ustar';
}

/** tar finds out how. */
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

/** The image configuration in a layout of one image. */
function readConfig(layout: string): OciConfig {
  const read = (...names: string[]): unknown =>
    JSON.parse(readFileSync(join(layout, ...names), 'utf8'));
  const blob = ({ digest }: OciDescriptor): unknown => read('blobs', ...digest.split(':'));
  const [manifest] = (read('index.json') as { manifests: readonly OciDescriptor[] }).manifests;
  if (manifest === undefined) throw new Error('the image has no manifest');
  return blob((blob(manifest) as { config: OciDescriptor }).config) as OciConfig;
}
