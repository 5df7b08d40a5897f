import { existsSync, lstatSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError, errorCode, errorMessage } from '../../../base/errors/chaos-error.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { storeLayer, storeManifest } from '../store/write-store.ts';
import { layerDigest } from '../layers/layer-digest.ts';
import { ATTRIBUTES_FILE } from '../layers/layer-files.ts';
import type { StoreWorkspace, StoreProgressCallback } from '../store/store-workspace.ts';
import { ARCHIVE_INDEX_FILE } from '../store/store.ts';
import { imageManifestSchema, type ImageManifest } from '../../../model/topology/image-manifest.ts';
import { decompressTar } from './decompress.ts';
import { unpackExportedImages } from './unpack-export.ts';

export interface ExportImagesCommand {
  readonly action: 'export';
  readonly file: string;
  readonly manifests: readonly ImageManifest[];
}

export interface ImportImagesCommand {
  readonly action: 'import';
  readonly file: string;
}

/**
 * Keeps numeric owners and file capabilities, which layers from earlier versions of chaos have on disk. Without
 * --force-local, tar would treat an archive name with a colon as a remote file.
 */
const TAR_OPTIONS = ['--force-local', '--numeric-owner', '--xattrs', '--xattrs-include=security.capability'];

/**
 * In the current "plain" layer format, all files on disk belong to the store's owner. They are archived as owned by
 * root.
 */
const ROOT_OWNER_OPTIONS = ['--owner=0', '--group=0'];

/** Writes images to a tar archive, compressed according to its file name. The file appears only when it is complete. */
export async function writeExportArchive(
  workspace: StoreWorkspace,
  { file, manifests }: ExportImagesCommand,
): Promise<void> {
  writeFileSync(join(workspace.work, ARCHIVE_INDEX_FILE), `${JSON.stringify(manifests, null, 2)}\n`);
  const layers = listLayers(manifests);
  // A layer of chaos 0.1.0 has its real owners on disk, so the archive must keep them. The import converts it.
  const arePlain = layers.every((digest) => existsSync(join(workspace.layers, digest, ATTRIBUTES_FILE)));
  // Keep the suffix, which selects the compression.
  const temporaryFile = join(workspace.work, `whole-${basename(file)}`);
  await runTar([
    ...['--create', '--auto-compress', '--file', temporaryFile, '--sort=name', ...TAR_OPTIONS],
    ...(arePlain ? ROOT_OWNER_OPTIONS : []),
    ...['-C', workspace.work, ARCHIVE_INDEX_FILE],
    ...['-C', workspace.layers, ...layers],
  ]);
  renameSync(temporaryFile, file);
}

/**
 * Imports the images of an exported archive.
 * @throws ChaosError 'invalid' if the archive has the wrong format, or a layer does not match its digest
 */
export async function importExportArchive(
  workspace: StoreWorkspace,
  { file }: ImportImagesCommand,
  report: StoreProgressCallback,
): Promise<void> {
  const [uncompressed, members] = [join(workspace.work, 'archive.tar'), join(workspace.work, 'members')];
  const archive = await decompressTar(file, uncompressed);
  mkdirSync(members);
  let manifests: readonly ImageManifest[];
  try {
    unpackExportedImages(archive, members);
    rmSync(uncompressed, { force: true });
    manifests = readArchiveIndex(join(members, ARCHIVE_INDEX_FILE));
    for (const digest of listLayers(manifests)) checkLayer(join(members, digest));
  } catch (error) {
    // A system error, such as a full disk, does not mean that the archive is invalid.
    if (errorCode(error) !== undefined) throw error;
    throw new ChaosError('invalid', `${file}: ${errorMessage(error)}`);
  }
  for (const digest of listLayers(manifests)) await storeLayer(workspace, join(members, digest), digest);
  for (const manifest of manifests) storeManifest(workspace, manifest, report);
}

function listLayers(manifests: readonly ImageManifest[]): readonly string[] {
  return unique(manifests.flatMap((manifest) => manifest.layers)).sort();
}

/** Runs tar so that it dies with this process, even without a sandbox. */
async function runTar(argv: readonly string[]): Promise<void> {
  const [program, ...rest] = dieWithParent(['tar', ...argv]);
  await execa(program, rest);
}

/** Rejects symbolic links. Otherwise an archive could make chaos read any host file and quote it in an error message. */
function requireRegularFile(path: string): void {
  if (!lstatSync(path).isFile()) throw new Error(`${basename(path)} is not a regular file`);
}

function readArchiveIndex(path: string): readonly ImageManifest[] {
  requireRegularFile(path);
  try {
    return z.array(imageManifestSchema).parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    throw new Error(`${ARCHIVE_INDEX_FILE} is not in the format of chaos images export`);
  }
}

/** @throws Error if the layer does not match its digest */
function checkLayer(directory: string): void {
  const digest = basename(directory);
  const stats = lstatSync(directory, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error(`layer ${digest} is missing from the archive`);
  if (!stats.isDirectory()) throw new Error(`layer ${digest} is not a directory`);
  requireRegularFile(join(directory, ATTRIBUTES_FILE));
  const actual = layerDigest(directory);
  if (actual !== digest) throw new Error(`layer ${digest} was modified: its digest is now ${actual}`);
}
