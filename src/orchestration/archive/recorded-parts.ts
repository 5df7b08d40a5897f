import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists, readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import { cacheDirectory, userCacheDirectory, SHARED_CACHE } from '../../base/linux/paths/cache-directory.ts';
import { listDirectory } from '../../base/linux/fs/list-directory.ts';
import { layerDigest } from '../../lab/image/layers/layer-digest.ts';
import { ATTRIBUTES_FILE } from '../../lab/image/layers/layer-files.ts';
import { formatImageName } from '../../lab/image/store/store.ts';
import type { LabImages } from '../../model/topology/image-manifest.ts';
import { listCachedKernels, type KernelInfo } from '../../experiment/kernel/find-kernel.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { orderLayers } from '../runner/images/lab-images.ts';
import { engineDigest, createLayersHasher } from '../runner/provenance.ts';
import { hashFile } from '../../base/linux/fs/read-chunks.ts';

const EXPORT_REPLAY_HINT =
  'Or run "chaos replay" on it, check that the new run still shows what you need, and export the new run';

const IMAGES_HINT = `export the run on the machine and as the user that made it. ${EXPORT_REPLAY_HINT}`;

/** @throws ChaosError 'cannot-run-here' unless this installation has the engine that made the run */
export function requireSameEngine({ build }: RunFile): void {
  const installed = engineDigest();
  if (installed === build.engine) return;
  throw new ChaosError(
    'cannot-run-here',
    `cannot export the run: chaos was upgraded or rebuilt after the run. The run used engine ${build.engine} of chaos ${build.chaos}, and this installation has engine ${installed}`,
    {
      hint: `install or check out the version of chaos that made the run, and export with it. ${EXPORT_REPLAY_HINT}`,
    },
  );
}

export interface RecordedKernel {
  readonly info: KernelInfo;
  readonly path: string;
}

/**
 * Finds the run's kernel in any cache, even if it was built with other patches or options than the current ones, and
 * verifies its content.
 * @throws ChaosError 'cannot-run-here'
 */
export function findRecordedKernel({ build, versions }: RunFile): RecordedKernel {
  const candidates = listCachedKernels()
    .filter(({ info }) => (info.binary ?? info.digest) === build.kernel)
    .map(({ info, directory }) => ({ info, path: join(directory, 'linux') }))
    .filter(({ path }) => exists(path));
  const intact = candidates.find(({ path }) => hashFile(path).slice(0, 16) === build.kernel);
  if (intact !== undefined) return intact;
  const name = `kernel ${build.kernel} (Linux ${versions['kernel'] ?? '?'})`;
  throw unavailableError(name, candidates[0]?.path);
}

export interface RecordedLayers {
  /** The layer that was the root file system of the engine. */
  readonly base: string;
  /** The layer with the Node.js binary that ran the engine. */
  readonly node: string;
  /** The directory of each layer, by digest. */
  readonly directories: ReadonlyMap<string, string>;
}

/**
 * Finds the run's image layers in any cache, including layers that no image refers to any more, and verifies their content.
 * @throws ChaosError 'cannot-run-here'
 */
export async function findRecordedLayers(
  { build }: Pick<RunFile, 'build'>,
  images: LabImages,
  environment: Environment,
  signal: AbortSignal,
): Promise<RecordedLayers> {
  const caches = new Set([cacheDirectory(environment), userCacheDirectory(environment), SHARED_CACHE]);
  const stores = [...caches].map((cache) => join(cache, 'trees', 'layers'));
  const directories = new Map<string, string>();
  const add = async (digest: string, image: string): Promise<void> => {
    if (directories.has(digest)) return;
    directories.set(digest, findIntactLayer(digest, image, stores));
    // Hashing is synchronous, so yield to the event loop to handle Ctrl-C.
    await nextTurn();
    signal.throwIfAborted();
  };
  for (const image of Object.values(images.trees)) {
    for (const digest of image.layers) await add(digest, formatImageName(image));
  }
  const { base, node } = findEngineLayers(build.root, images, stores.flatMap(listDirectory));
  await add(base, 'base');
  await add(node, 'engine');
  return { base, node, directories };
}

/**
 * Finds the engine's two layers. run.json lists only the layers of lab nodes, plus one combined digest of all layers.
 * This tries each pair of available layers until the combined digest matches.
 */
function findEngineLayers(
  recordedDigest: string,
  images: LabImages,
  availableLayers: readonly string[],
): Pick<RecordedLayers, 'base' | 'node'> {
  const computeDigest = createLayersHasher(images);
  for (const base of availableLayers) {
    const layers = orderLayers([base], images);
    const node = availableLayers.find((layer) => computeDigest([...layers, layer]) === recordedDigest);
    if (node !== undefined) return { base, node };
  }
  throw new ChaosError(
    'cannot-run-here',
    `cannot export the run: no layers in the caches match its image digest ${recordedDigest}. The image "base" or "engine" was removed, or chaos was upgraded`,
    { hint: IMAGES_HINT },
  );
}

function findIntactLayer(digest: string, image: string, stores: readonly string[]): string {
  // Without the attributes file a layer depends on file owners, which an archive does not restore.
  const candidates = stores
    .map((store) => join(store, digest))
    .filter((path) => readOrDefault(false, () => exists(join(path, ATTRIBUTES_FILE))));
  const intact = candidates.find((path) => isIntact(path, digest));
  if (intact !== undefined) return intact;
  throw unavailableError(`layer ${digest} of the image ${image}`, candidates[0]);
}

function isIntact(layer: string, digest: string): boolean {
  try {
    return layerDigest(layer) === digest;
  } catch (error) {
    // An error that is not from a system call means that the attributes file does not match the layer.
    if ((error as NodeJS.ErrnoException).syscall === undefined) return false;
    throw error;
  }
}

function unavailableError(part: string, changedCopy: string | undefined): ChaosError {
  const problem = changedCopy === undefined ? 'is not in any cache' : `has changed since the run (${changedCopy})`;
  return new ChaosError('cannot-run-here', `cannot export the run: its ${part} ${problem}`, { hint: IMAGES_HINT });
}
