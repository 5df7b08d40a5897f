import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';
import { parseSignal } from '../../../base/linux/process/parse-signal.ts';
import type { ImageConfig, ImageOrigin } from '../../../model/topology/image-manifest.ts';
import { storeLayer, storeManifest } from '../store/write-store.ts';
import { layerDigest } from '../layers/layer-digest.ts';
import { toImageConfig } from './oci-config.ts';
import { parseOciConfig, type OciConfig } from './parse-oci-config.ts';
import { architecture } from '../locks/package-lock.ts';
import type { StoreWorkspace, StoreProgressCallback } from '../store/store-workspace.ts';
import { getFailureOutput } from '../build/explain-failure.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { isLoopbackRegistry, parseImageReference } from '../../../model/service/image-reference.ts';
import { exposeDockerLogin } from './docker-login.ts';
import { checkLayerDigests, damagedImageError, describeDamage } from './damaged-image.ts';
import { decompressTar } from './decompress.ts';
import { unpackImage } from './unpack-image.ts';
import { hashFile } from '../../../base/linux/fs/read-chunks.ts';

export interface PullImagesCommand {
  readonly action: 'pull';
  readonly images: readonly ImageToPull[];
}

export interface ImageToPull {
  /** The local name, as used in a lab's `image:`. */
  readonly name: string;
  /** A registry reference (docker://…), or a file. */
  readonly source: string | ImageFileSource;
  readonly origin?: ImageOrigin | undefined;
}

/** An archive or an OCI layout. */
export interface ImageFileSource {
  readonly transport: 'docker-archive' | 'oci' | 'oci-archive';
  readonly path: string;
  /** Selects one of several images. */
  readonly selector?: string;
}

/** skopeo repeats a fetch only after a network error. */
const FETCH_RETRIES = 3;

/** Fetches third-party images and stores each one unmodified, as a single layer. */
export async function fetchThirdPartyImages(
  workspace: StoreWorkspace,
  { images }: PullImagesCommand,
  environment: Environment,
  report: StoreProgressCallback,
): Promise<void> {
  await requireSkopeo(workspace);
  for (const [index, image] of images.entries()) {
    const work = join(workspace.work, String(index));
    mkdirSync(work);
    report(`${image.name}: fetching`);
    const { config, archives, origin } = await fetchImage(image, work, environment, report);
    const platform = `${config.os ?? 'linux'}/${config.architecture ?? architecture}`;
    if (platform !== `linux/${architecture}`) {
      throw new Error(`${image.name} is built for ${platform}, but this machine is linux/${architecture}`);
    }
    report(`${image.name}: unpacking`);
    const root = join(work, 'root');
    unpackImage(archives, root);
    for (const archive of archives) rmSync(archive, { force: true });
    const imageConfig = resolveImageConfig(toImageConfig(config), root);
    const digest = layerDigest(root);
    await storeLayer(workspace, root, digest);
    const manifest = { name: image.name, layers: [digest], release: '', packages: {}, config: imageConfig, ...origin };
    storeManifest(workspace, manifest, report);
  }
}

async function requireSkopeo({ isRoot }: StoreWorkspace): Promise<void> {
  const { code } = await execa('skopeo', ['--version'], { reject: false });
  // The error for a missing program is EACCES if the user cannot read a directory in PATH.
  if (code !== 'ENOENT' && code !== 'EACCES') return;
  const apt = isRoot ? 'apt-get' : 'sudo apt-get';
  throw new ChaosError('cannot-run-here', 'skopeo is not installed', {
    hint: `run: ${apt} update && ${apt} install -y --no-install-recommends skopeo ca-certificates`,
  });
}

interface FetchedImage {
  readonly config: OciConfig;
  /** The uncompressed layers, lowest first. */
  readonly archives: readonly string[];
  readonly origin: ImageOrigin | undefined;
}

/**
 * The image is first fetched in its original format, because the conversion to OCI changes its digest and drops
 * Docker's health check.
 */
async function fetchImage(
  { name, source, origin }: ImageToPull,
  work: string,
  environment: Environment,
  report: StoreProgressCallback,
): Promise<FetchedImage> {
  const [original, converted] = [join(work, 'original'), join(work, 'converted')];
  const copy = (argv: readonly string[], env: Environment = {}): Promise<unknown> =>
    run(['skopeo', '--insecure-policy', '--tmpdir', work, 'copy', '--quiet', '--remove-signatures', ...argv], env);
  if (typeof source === 'string') {
    const dockerConfig = join(work, 'docker');
    using login = await exposeDockerLogin(parseImageReference(name).registry, dockerConfig, environment, report);
    // skopeo looks for logins in this directory, and fails if it is missing or belongs to another user.
    const runtimeDirectory = environment['XDG_RUNTIME_DIR'] || '/run/containers';
    const tls = isLoopbackRegistry(name) ? ['--src-tls-verify=false'] : [];
    await copy(['--retry-times', String(FETCH_RETRIES), ...tls, source, `dir:${original}`], {
      ...(login && { DOCKER_CONFIG: dockerConfig }),
      ...(!existsSync(`${runtimeDirectory}/.`) && { XDG_RUNTIME_DIR: work }),
    });
  } else {
    await copy([await toSkopeoSource(source, join(work, 'source')), `dir:${original}`]).catch((error: unknown) => {
      const damage = describeDamage(getFailureOutput(error));
      throw damage === undefined ? error : damagedImageError(source.path, damage);
    });
  }
  await copy(['--format', 'oci', '--dest-decompress', `dir:${original}`, `dir:${converted}`]);
  const ownConfig = readConfig(original, name);
  const config = ownConfig ?? readConfig(converted, name)!;
  const layers = readManifest(converted).layers ?? [];
  checkLayerDigests(name, layers, ownConfig?.rootfs?.diff_ids);
  const archives = layers.map((layer) => getBlobPath(converted, layer));
  const fetchedDigest = hashFile(join(original, 'manifest.json'));
  rmSync(original, { recursive: true });
  if (typeof source !== 'string') return { config, archives, origin };
  // A requested digest may be that of an index for several platforms.
  return { config, archives, origin: { digest: source.split('@')[1] ?? `sha256:${fetchedDigest}` } };
}

function run(command: readonly string[], env: Environment = {}): Promise<unknown> {
  const [program, ...argv] = dieWithParent(command);
  return execa(program, argv, { stdin: 'ignore', env });
}

/** Follows symbolic links in the volumes' paths, as Docker does, and rejects an invalid stop signal. */
function resolveImageConfig(config: ImageConfig, root: string): ImageConfig {
  if (config.stopSignal !== undefined) parseSignal(config.stopSignal);
  const volumes = (config.volumes ?? []).map((path) => new ConfinedPath(root, path).resolve().path);
  return { ...config, volumes };
}

/** skopeo needs an uncompressed source without a colon in its path. */
async function toSkopeoSource({ transport, path, selector }: ImageFileSource, link: string): Promise<string> {
  symlinkSync(transport === 'oci' ? path : await decompressTar(path, `${link}.tar`), link);
  return [transport, link, ...(selector === undefined ? [] : [selector])].join(':');
}

interface OciDescriptor {
  readonly digest: string;
}

interface OciManifest {
  /** An image with Docker's manifest schema 1 has none. */
  readonly config?: OciDescriptor;
  readonly layers?: readonly OciDescriptor[] | null;
}

/** @param directory An image in skopeo's `dir` format. */
function readManifest(directory: string): OciManifest {
  return JSON.parse(readFileSync(join(directory, 'manifest.json'), 'utf8')) as OciManifest;
}

function readConfig(directory: string, name: string): OciConfig | undefined {
  const { config } = readManifest(directory);
  return config && parseOciConfig(readFileSync(getBlobPath(directory, config), 'utf8'), name);
}

function getBlobPath(directory: string, { digest }: OciDescriptor): string {
  return join(directory, basename(digest.replace(/^\w+:/, '')));
}
