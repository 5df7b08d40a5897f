import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { createImportCommand } from './transfer/import-source.ts';
import { exportFromStore, removeStoredImages, transferToStore, type StoreOptions } from './store/update-store.ts';
import type { ImageToPull } from './transfer/pull.ts';
import { parseBuiltInName } from './recipes.ts';
import { didYouMean } from '../../base/text/suggest-name.ts';
import { normalizeImageReference, isImageReference, dropTagIfDigest } from '../../model/service/image-reference.ts';
import { DEFAULT_RELEASE } from '../../model/service/release.ts';
import { formatImageName, userStorePath, imageStorePaths, listImagesIn } from './store/store.ts';
import type { ImageManifest, ImageOrigin } from '../../model/topology/image-manifest.ts';

/** An image and the store that contains it. */
export interface StoredImage {
  readonly manifest: ImageManifest;
  readonly store: string;
}

/** Lists all local images, starting with this user's. An image that is in two stores appears once. */
export function listStoredImages(environment: Environment): readonly StoredImage[] {
  const all = imageStorePaths(environment).flatMap((store) =>
    listImagesIn(store).map((manifest): StoredImage => ({ manifest, store })),
  );
  return all.filter(
    ({ manifest }, index) =>
      all.findIndex((entry) => formatImageName(entry.manifest) === formatImageName(manifest)) === index,
  );
}

/** @throws ChaosError 'not-found' with the most similar name */
export function findStoredImages(names: readonly string[], stored: readonly StoredImage[]): readonly StoredImage[] {
  return names.map((name) => {
    const builtIn = parseBuiltInName(name);
    const canonicalName = builtIn === undefined ? normalizeImageReference(name) : formatImageName(builtIn);
    // An image with added packages has a name such as 'keepalived+haproxy'.
    const builtInNames = [canonicalName, name, formatImageName({ name, release: DEFAULT_RELEASE })];
    const found = stored.find(({ manifest }) =>
      manifest.release === ''
        ? normalizeImageReference(manifest.name) === canonicalName
        : builtInNames.includes(formatImageName(manifest)),
    );
    if (found !== undefined) return found;
    const knownNames = stored.flatMap(({ manifest }) => [formatImageName(manifest), manifest.name]);
    throw new ChaosError('not-found', `the image ${name} was not found on this machine`, {
      hint: didYouMean(name, knownNames) ?? 'run: chaos images list',
    });
  });
}

/** Pulls third-party images from their registries. */
export async function pullImages(references: readonly string[], options: StoreOptions): Promise<void> {
  const images = references.map((reference): ImageToPull => {
    const name = parsePullReference(reference);
    return { name, source: `docker://${dropTagIfDigest(name)}` };
  });
  await transferToStore({ action: 'pull', images }, options);
}

/**
 * Returns the image's name without the prefix `transportPrefix`.
 * @throws ChaosError 'usage' if the text does not name a third-party image
 */
export function parsePullReference(reference: string, transportPrefix = 'docker://'): string {
  const name = reference.startsWith(transportPrefix) ? reference.slice(transportPrefix.length) : reference;
  if (isImageReference(name) && parseBuiltInName(name) === undefined) return name;
  const [transport, path = ''] = reference.split(/:(.*)/s);
  throw new ChaosError('usage', `'${reference}' is not a registry image reference`, {
    hint: FILE_TRANSPORTS.includes(transport ?? '') ? `chaos images import ${path}` : hintForInvalidName(name),
  });
}

/** The containers-transports(5) that refer to files. */
const FILE_TRANSPORTS: readonly string[] = ['docker-archive', 'oci', 'oci-archive', 'dir'];

function hintForInvalidName(name: string): string {
  if (parseBuiltInName(name) !== undefined) {
    const [imageName = '', release] = name.split('@');
    return `chaos images build ${imageName}${release === undefined ? '' : ` --release ${release}`}`;
  }
  if (existsSync(name) && statSync(name).isDirectory() && !existsSync(`${name}/oci-layout`)) {
    return 'to install the images of a lab, name its lab file';
  }
  if (existsSync(name)) return `chaos images import ${name}`;
  const lowercase = name.toLowerCase();
  return `chaos images pull ${isImageReference(lowercase) ? lowercase : 'quay.io/frrouting/frr:10.2.1'}`;
}

/** Imports built-in or third-party images from an archive or an OCI layout. */
export async function importImages(
  path: string,
  name: string | undefined,
  options: StoreOptions,
  origin?: ImageOrigin,
): Promise<void> {
  await transferToStore(await createImportCommand(resolve(path), name, origin), options);
}

/** Writes images to one archive, for an offline machine or a CI cache. */
export async function exportImages(path: string, names: readonly string[], options: StoreOptions): Promise<void> {
  const all = listStoredImages(options.environment);
  const chosen = names.length === 0 ? all : findStoredImages(names, all);
  if (chosen.length === 0) {
    throw new ChaosError('not-found', 'this machine has no images', { hint: 'run: chaos images build' });
  }
  const [store = '', secondStore] = new Set(chosen.map((entry) => entry.store));
  if (secondStore !== undefined) {
    throw new ChaosError('usage', `cannot export from two image stores at once: ${store} and ${secondStore}`, {
      hint: 'name images from one store only; see chaos images list',
    });
  }
  const file = resolve(path);
  if (!existsSync(dirname(file))) {
    throw new ChaosError('not-found', `the directory ${dirname(file)} does not exist`);
  }
  const manifests = chosen.map(({ manifest }) => manifest);
  await exportFromStore(store, dirname(file), { action: 'export', file, manifests }, options);
}

/** Removes images from this user's store. */
export async function removeImages(names: readonly string[], options: StoreOptions): Promise<void> {
  const userStore = userStorePath(options.environment);
  const manifests = findStoredImages(names, listStoredImages(options.environment)).map(({ manifest, store }) => {
    if (store === userStore) return manifest;
    throw new ChaosError(
      'cannot-run-here',
      `cannot remove ${formatImageName(manifest)}: it is in the system-wide cache ${dirname(store)}`,
      {
        hint: `run: sudo chaos images remove ${formatImageName(manifest)}`,
      },
    );
  });
  await removeStoredImages(manifests, options);
}
