import { isAbsolute } from 'node:path';
import { ChaosError, type Problem } from '../../../base/errors/chaos-error.ts';
import {
  buildLabImage,
  findContainerTools,
  findToolImage,
  importToolImage,
  readToolDigest,
  type ContainerTool,
} from '../../../lab/image/transfer/container-tool.ts';
import { findNodeImage, formatPullReference, getImagePin } from '../../../lab/image/transfer/image-pin.ts';
import { findPulledImage } from '../../../lab/image/known-images.ts';
import { readLabLock, writeLabLock } from '../../../lab/image/locks/lab-lock.ts';
import { pullImages } from '../../../lab/image/manage-images.ts';
import type { StoreOptions } from '../../../lab/image/run-store-command.ts';
import { listUsableImages } from '../../../lab/image/store/store.ts';
import type { ImagePin } from '../../../model/topology/container/container-image.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { normalizeImageReference } from '../../../model/service/image-reference.ts';
import type { LoadedLab } from '../read/loaded-lab.ts';
import {
  buildInputsCache,
  digestBuild,
  getBuildName,
  listBaseBuilds,
  listSourcedNodes,
  type SourcedNode,
} from './pin-images.ts';
import { formatCount } from '../../../base/text/format.ts';

/** Reads a lab after its missing images are installed and locked. A plan depends on the volumes of the images. */
export type ImageInstaller = (read: () => LoadedLab) => Promise<LoadedLab>;

type Install = (node: SourcedNode, tools: readonly ContainerTool[]) => Promise<void>;

/** Creates the installer of one command. */
export function createImageInstaller(
  withStore: <T>(action: (options: StoreOptions) => Promise<T>) => Promise<T>,
): ImageInstaller {
  buildInputsCache.clear();
  const builtContexts = new Set<string>();
  // Only a build can tell whether a remote context has changed.
  const isDue = ({ imageSource: { build, isMissing } }: SourcedNode): boolean =>
    isMissing ?? (build !== undefined && !isAbsolute(build.context) && !builtContexts.has(getBuildName(build)));
  return async (read) => {
    const lab = read();
    const { topology } = lab;
    const nodes = listSourcedNodes(topology);
    if (nodes.length === 0) return lab;
    return await withStore(async (options) => {
      const due = nodes.filter(isDue);
      await installEach(due, options, (node, tools) => installMissingImage(node, topology, tools, options));
      for (const { imageSource } of due) if (imageSource.build) builtContexts.add(getBuildName(imageSource.build));
      const installed = due.length === 0 ? lab : read();
      lockImages(installed.topology, ({ imageSource }) => imageSource.pin, options);
      return installed;
    });
  };
}

/** Fetches or builds each image again from where it came, and locks the result. */
export async function updateLabImages(topology: Topology, options: StoreOptions): Promise<void> {
  const findStored = ({ image }: SourcedNode): ImagePin | undefined => {
    const manifest = findPulledImage(image, options.environment);
    return manifest && getImagePin(manifest);
  };
  const nodes = listSourcedNodes(topology).filter(({ image }) => !image.includes('@'));
  await installEach(nodes, options, async (node, tools) => {
    const { build, pin, isNeverPulled } = node.imageSource;
    if (build !== undefined) return buildImage(node, topology, tools, options);
    const [reference, stored] = [formatPullReference(node.image), findStored(node)];
    if ((stored ?? pin)?.digest !== undefined && !isNeverPulled) return pullImages([`docker://${reference}`], options);
    if (stored === undefined) return fetchImage(node, reference, tools, options);
    if (await copyFromTool(reference, tools, options)) return;
    options.progress(`${node.image}: kept the imported image; for the registry's, run: chaos images pull ${reference}`);
  });
  lockImages(topology, findStored, options, true);
}

/**
 * Pulls the images of a run that was planned on another machine or at an earlier time. It never builds an image.
 * @throws ChaosError 'cannot-run-here' with the commands that install the images
 */
export async function pullPinnedImages(topology: Topology, options: StoreOptions): Promise<void> {
  const installed = listUsableImages(options.environment, options.kernel);
  const missing = listSourcedNodes(topology).filter((node) => findNodeImage(installed, node) === undefined);
  const pull: Install = async ({ image, imageSource: { pin, build, isNeverPulled } }) => {
    const reference = formatPullReference(image, pin?.digest);
    const canPull = pin?.digest !== undefined && !isNeverPulled;
    if (canPull && options.isReadOnly !== true) return pullImages([`docker://${reference}`], options);
    const name = build === undefined ? reference : getBuildName(build);
    let hint = `with --on, add --install; or run chaos images export images.tar ${name} where the run was planned, and chaos images import images.tar where it runs`;
    if (canPull) hint = `on the worker, run chaos images pull ${reference}, or start it with --allow-image-builds`;
    if (pin === undefined) hint = `run: ${formatShellCommand(['chaos', 'images', 'pull', topology.file])}`;
    throw new ChaosError('cannot-run-here', 'the planned image is not on the machine that makes the run', { hint });
  };
  await installEach(missing, options, pull, []);
}

/** A failure does not stop the other images. */
async function installEach(
  nodes: readonly SourcedNode[],
  options: StoreOptions,
  install: Install,
  tools?: readonly ContainerTool[],
): Promise<void> {
  const problems: Problem[] = [];
  const startedBuilds = new Set<string>();
  for (const node of nodes) {
    // Services can run one build under several names.
    const { build } = node.imageSource;
    if (build !== undefined && startedBuilds.has(getBuildName(build))) continue;
    if (build !== undefined) startedBuilds.add(getBuildName(build));
    try {
      await install(node, (tools ??= await findContainerTools(options)));
    } catch (error) {
      if (!(error instanceof ChaosError) || error.code === 'interrupted') throw error;
      const replacement = formatShellCommand(['--image', `${node.writtenImage ?? node.image}=IMAGE`]);
      const { message, hint = `correct the error, or choose another image with ${replacement}` } = error;
      problems.push({ position: node.imageSource.position, message: `${node.image}: ${message}`, hint });
    }
  }
  if (problems.length === 0) return;
  throw new ChaosError('cannot-run-here', `${formatCount(problems.length, 'image')} could not be installed`, {
    problems,
  });
}

async function installMissingImage(
  node: SourcedNode,
  topology: Topology,
  tools: readonly ContainerTool[],
  options: StoreOptions,
): Promise<void> {
  const { build, pin } = node.imageSource;
  if (build !== undefined) return buildImage(node, topology, tools, options);
  const reference = formatPullReference(node.image, pin?.digest);
  if (pin === undefined) return fetchImage(node, reference, tools, options);
  let failure: Pick<ChaosError, 'message' | 'hint'> = {
    message: 'the image with this name has other content',
    hint: undefined,
  };
  // Without a digest, a fetch would replace an image that other labs may have locked.
  if (pin.digest !== undefined || findPulledImage(reference, options.environment) === undefined) {
    await fetchImage(node, reference, tools, options).catch((error: unknown) => {
      if (!(error instanceof ChaosError) || error.code === 'interrupted') throw error;
      failure = error;
    });
  }
  if (findNodeImage(listUsableImages(options.environment), node) !== undefined) return;
  const firstHint = failure.hint === undefined ? '' : `${failure.hint}\n        or `;
  throw new ChaosError(
    'cannot-run-here',
    `the locked image ${pin.digest ?? pin.checksum} is not available: ${failure.message}`,
    {
      hint: `${firstHint}import it with chaos images import, or lock the current image with: ${formatShellCommand(['chaos', 'lab', 'lock', topology.file])}`,
    },
  );
}

async function fetchImage(
  { imageSource }: SourcedNode,
  reference: string,
  tools: readonly ContainerTool[],
  options: StoreOptions,
): Promise<void> {
  if (await copyFromTool(reference, tools, options)) return;
  if (imageSource.isNeverPulled !== true) return pullImages([`docker://${reference}`], options);
  throw new ChaosError('cannot-run-here', 'it is not on this machine, and its pull policy is never', {
    hint: `run: chaos images pull ${reference}`,
  });
}

async function copyFromTool(name: string, tools: readonly ContainerTool[], options: StoreOptions): Promise<boolean> {
  for (const tool of tools) {
    if ((await findToolImage(tool, name, options)) === undefined) continue;
    options.progress(`${name}: copying from ${tool}`);
    await importToolImage(tool, name, options, await readToolDigest(tool, name, options));
    return true;
  }
  return false;
}

async function buildImage(
  { image, imageSource }: SourcedNode,
  topology: Topology,
  [tool]: readonly ContainerTool[],
  options: StoreOptions,
): Promise<void> {
  if (tool === undefined) {
    throw new ChaosError('cannot-run-here', 'building it needs Docker or buildah', {
      hint: 'run: sudo apt-get install buildah; if Docker is installed, check that docker version succeeds for this user',
    });
  }
  const build = imageSource.build!;
  const name = getBuildName(build);
  options.progress(`${image}: building with ${tool}`);
  // A FROM line needs its base image in the tool, under the name from the lab file.
  for (const [baseName, base] of listBaseBuilds(build, topology)) await buildLabImage(tool, baseName, base, options);
  await buildLabImage(tool, name, build, options, image);
  await importToolImage(tool, name, options, { buildInputs: digestBuild(build, topology) });
}

/** A built image is not locked, because another machine builds other bytes. A name with a digest needs no lock. */
function lockImages(
  topology: Topology,
  getPin: (node: SourcedNode) => ImagePin | undefined,
  { progress }: StoreOptions,
  isUpdate = false,
): void {
  const lock = readLabLock(topology.file);
  const entries = listSourcedNodes(topology).flatMap((node) => {
    const name = normalizeImageReference(node.image);
    const isKept = !isUpdate && lock.images?.[name] !== undefined;
    const pin = isKept || node.imageSource.build !== undefined || name.includes('@') ? undefined : getPin(node);
    return pin === undefined ? [] : [[name, pin] as const];
  });
  if (entries.length === 0) return;
  writeLabLock({ ...lock, images: { ...lock.images, ...Object.fromEntries(entries) } }, progress, isUpdate);
}
