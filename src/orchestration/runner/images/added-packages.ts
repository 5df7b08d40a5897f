import { packagesNotInImage } from '../../../lab/image/debian/added-packages.ts';
import { ensureImageWithPackages, getStoredTimeMs } from '../../../lab/image/debian/ensure-packages.ts';
import type { StoreOptions } from '../../../lab/image/store/update-store.ts';
import {
  getLockedPackages,
  addToLabLock,
  withEstimatedLockTimes,
  writeLabLock,
  type LabLock,
} from '../../../lab/image/locks/lab-lock.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';

export interface NodeWithImage {
  readonly node: TopologyNode;
  readonly manifest: ImageManifest;
}

/**
 * Extends the nodes' images with the packages that the lab file adds. New packages are added to the lock file.
 * @param shouldUpdate use the newest versions in the archive instead of the locked ones
 */
export async function withAddedPackages(
  nodes: readonly NodeWithImage[],
  lock: LabLock,
  options: StoreOptions,
  shouldUpdate = false,
): Promise<readonly NodeWithImage[]> {
  const builtImages = new Map<string, ImageManifest>();
  let updatedLock = shouldUpdate ? { ...lock, packages: {} } : lock;
  const result: NodeWithImage[] = [];
  for (const { node, manifest } of nodes) {
    const packages = packagesNotInImage(manifest.name, node.packages ?? []);
    if (packages.length === 0) {
      result.push({ node, manifest });
      continue;
    }
    const key = JSON.stringify([manifest.name, manifest.layers, packages]);
    const locked = getLockedPackages(withEstimatedLockTimes(updatedLock), manifest.release);
    const extended =
      builtImages.get(key) ??
      (await ensureImageWithPackages({ baseImage: manifest, packages }, locked, options, shouldUpdate));
    builtImages.set(key, extended);
    updatedLock = addToLabLock(updatedLock, extended, getStoredTimeMs(extended, options.environment));
    result.push({ node, manifest: extended });
  }
  if (updatedLock !== lock && builtImages.size > 0) writeLabLock(updatedLock, options.progress, shouldUpdate);
  return result;
}
