import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { MNT_DETACH } from '../../../base/linux/syscall/mount.ts';
import type { AptSetup } from '../debian/apt.ts';
import { createAttributeLayer } from '../layers/attribute-layer.ts';
import { addPackageFiles } from '../debian/added-files.ts';
import { downloadPackages } from '../debian/download.ts';
import { DPKG_STATUS_PATH, readPackageVersions } from '../debian/dpkg-status.ts';
import { normalizeLayer } from './finish-layer.ts';
import { bootstrapRoot, installPackages } from './install.ts';
import { storeLayer, storeManifest } from '../store/write-store.ts';
import { layerDigest } from '../layers/layer-digest.ts';
import { moveRunpathsToLdConfig } from './library-path.ts';
import { readLockTimes } from '../locks/lock-times.ts';
import { makeManDirectories, removeEmptyManDirectories } from './man-directories.ts';
import { mountOverlay } from '../layers/overlay.ts';
import { pruneListsToLocked, listPackageNames } from '../debian/package-lists.ts';
import { getPackageLock } from '../locks/package-lock.ts';
import { savePackageNames } from '../debian/package-names.ts';
import { loadPackageLists } from '../debian/load-package-lists.ts';
import { imageRecipeDigest } from '../recipe-digest.ts';
import { BASE_IMAGE, ENGINE_IMAGE, RECIPES, type BuiltInImageName } from '../recipes.ts';
import type { DebianRelease } from '../../../model/service/release.ts';
import { ENGINE_NODEJS, fetchEngineNodejs } from './engine-node.ts';
import type { StoreWorkspace, StoreProgressCallback } from '../store/store-workspace.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { removeOverlayAttributes } from '../layers/upper-layer.ts';

export interface BuildImagesCommand {
  readonly action: 'build';
  readonly release: DebianRelease;
  readonly names: readonly string[];
  /** The base image, if it is already built. */
  readonly base?: ImageManifest;
}

/** Builds built-in images. It runs as root in the sandbox. */
export async function buildLayers(
  workspace: StoreWorkspace,
  command: BuildImagesCommand,
  report: StoreProgressCallback,
): Promise<void> {
  const { release } = command;
  report(`${release}: reading the package lists`);
  const locks = command.names.map((name) => getPackageLock(release, name));
  const request = { locks, times: readLockTimes(release, command.names) };
  const apt = await loadPackageLists(join(workspace.work, 'apt'), release, request, (line) => {
    report(`${release}: ${line}`);
  });
  savePackageNames(workspace, listPackageNames(apt), release);
  pruneListsToLocked(apt, locks);
  const base = command.base ?? (await buildBase(workspace, release, apt, report));
  for (const name of command.names) {
    if (name === BASE_IMAGE) continue;
    if (name === ENGINE_IMAGE) {
      await buildEngine(workspace, release, report);
      continue;
    }
    const packages = RECIPES[name]?.packages ?? [];
    const layers: string[] = [];
    if (packages.length > 0) {
      const baseLayers = base.layers.map((layer) => join(workspace.layers, layer));
      const builtInLock = getPackageLock(release, name).packages;
      await downloadPackages(apt, { packages, layers: baseLayers, builtInLock }, (line) => {
        report(`${release}: ${name}: ${line}`);
      });
      layers.push(await buildLayer(workspace, apt, base, { name, packages }));
    }
    const statusFile = join(workspace.layers, layers[0] ?? base.layers[0] ?? '', DPKG_STATUS_PATH);
    storeBuiltInManifest(
      workspace,
      { name, layers: [...base.layers, ...layers], release, packages: readPackageVersions(statusFile, packages) },
      report,
    );
  }
}

/** Completes the manifest of a built-in image, saves it and returns it. */
function storeBuiltInManifest(
  workspace: StoreWorkspace,
  { name, layers, release, packages }: BuiltInImageName & Pick<ImageManifest, 'layers' | 'packages'>,
  report: StoreProgressCallback,
): ImageManifest {
  const manifest = { name, layers, release, recipe: imageRecipeDigest({ name, release }), packages, config: {} };
  storeManifest(workspace, manifest, report);
  return manifest;
}

async function buildEngine(
  workspace: StoreWorkspace,
  release: DebianRelease,
  report: StoreProgressCallback,
): Promise<void> {
  report(`${release}: ${ENGINE_IMAGE}: node ${ENGINE_NODEJS.version}`);
  const startedMs = Date.now();
  const layer = await finishAndStoreLayer(workspace, await fetchEngineNodejs(workspace.work), startedMs);
  const packages = { [ENGINE_NODEJS.package]: ENGINE_NODEJS.version };
  storeBuiltInManifest(workspace, { name: ENGINE_IMAGE, layers: [layer], release, packages }, report);
}

async function buildBase(
  workspace: StoreWorkspace,
  release: DebianRelease,
  apt: AptSetup,
  report: StoreProgressCallback,
): Promise<ImageManifest> {
  const packages = RECIPES[BASE_IMAGE]?.packages ?? [];
  const builtInLock = getPackageLock(release).packages;
  await downloadPackages(apt, { packages: ['?essential', ...packages], layers: [], builtInLock }, (line) => {
    report(`${release}: ${BASE_IMAGE}: ${line}`);
  });
  const root = join(workspace.work, BASE_IMAGE);
  const startedMs = Date.now();
  await bootstrapRoot(root, apt, packages);
  const versions = readPackageVersions(join(root, DPKG_STATUS_PATH), packages);
  addPackageFiles(root, packages);
  await moveRunpathsToLdConfig(root, root);
  const layer = await finishAndStoreLayer(workspace, root, startedMs);
  return storeBuiltInManifest(workspace, { name: BASE_IMAGE, layers: [layer], release, packages: versions }, report);
}

export interface LayerRecipe {
  readonly name: string;
  readonly packages: readonly string[];
  /**
   * Whether to create /usr/share/man/man* before the installation. Set for packages that a lab adds, because some of
   * them fail without these directories.
   */
  readonly needsManDirectories?: true;
}

/** Installs downloaded packages in an overlay on an image. The upper directory becomes the new layer. */
export async function buildLayer(
  workspace: StoreWorkspace,
  apt: AptSetup,
  base: ImageManifest,
  { name, packages, needsManDirectories }: LayerRecipe,
): Promise<string> {
  const pathTo = (...parts: string[]): string => join(workspace.work, name, ...parts);
  mkdirSync(pathTo(), { recursive: true });
  const startedMs = Date.now();
  const lower = base.layers.map((layer) => join(workspace.layers, layer)).reverse();
  const lowerDirectories = lower.flatMap((layer, index) => {
    const attributes = pathTo(`attributes-${index}`);
    return createAttributeLayer(layer, attributes, 'copy') ? [attributes, layer] : [layer];
  });
  mountOverlay(workspace, pathTo(), lowerDirectories);
  try {
    if (needsManDirectories) makeManDirectories(pathTo('merged'));
    await installPackages(pathTo('merged'), apt, packages);
    addPackageFiles(pathTo('merged'), packages);
    await moveRunpathsToLdConfig(pathTo('merged'), pathTo('upper'));
  } finally {
    libc.umount2(pathTo('merged'), MNT_DETACH);
  }
  if (needsManDirectories) removeEmptyManDirectories(pathTo('upper'));
  await removeOverlayAttributes(pathTo('upper'), lower);
  return finishAndStoreLayer(workspace, pathTo('upper'), startedMs);
}

async function finishAndStoreLayer(workspace: StoreWorkspace, root: string, startedMs: number): Promise<string> {
  normalizeLayer(root, startedMs);
  const digest = layerDigest(root);
  await storeLayer(workspace, root, digest);
  return digest;
}
