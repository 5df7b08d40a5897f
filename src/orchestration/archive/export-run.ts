import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { ChaosError, toSafeJson } from '../../base/errors/chaos-error.ts';
import { ARCHIVED_MARKER } from '../../base/linux/paths/archive-cache.ts';
import { FRAMES_FILE } from '../../base/linux/packet/frame-file.ts';
import { lockLayersForUse } from '../../lab/image/locks/layer-locks.ts';
import { BASE_IMAGE, ENGINE_IMAGE } from '../../lab/image/recipes.ts';
import { manifestFileName } from '../../lab/image/store/store.ts';
import type { ImageManifest, LabImages } from '../../model/topology/image-manifest.ts';
import { kernelRecipeDigest } from '../../experiment/kernel/recipe.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import { listArchiveMembers } from '../remote/tar-stream.ts';
import { listBuildArchiveMembers } from '../remote/client/local-build.ts';
import type { Caller } from '../runner/caller.ts';
import { ENGINE_RELEASE } from '../runner/images/lab-images.ts';
import { chooseKernelConfig } from '../runner/kernel-needs.ts';
import { buildId } from '../runner/provenance.ts';
import { RECORD_FILES, RUN_REPORT_FILES, isRunDirectoryLocked } from '../runner/directory/run-directory.ts';
import { ARCHIVE_SCHEMA, ARCHIVE_PATHS, currentPlatform } from './format.ts';
import { packArchive, type ArchiveSource } from './pack.ts';
import { PartialFile } from './partial-file.ts';
import {
  requireSameEngine,
  findRecordedKernel,
  findRecordedLayers,
  type RecordedKernel,
  type RecordedLayers,
} from './recorded-parts.ts';
import { replayArchive } from './replay-archive.ts';
import { UnpackedArchive } from './unpacked-archive.ts';
import { readReplayRequest } from '../runner/read/rerun-request.ts';
import { readStoredHostEvents, findStoredRunChange } from '../runner/replay/stored-run-changes.ts';

interface ExportableRun {
  readonly run: RunFile;
  readonly images: LabImages;
  /** The SHA-256 of events.ndjson. */
  readonly digest: string;
}

/**
 * Reads a run, and verifies that a replay can repeat it. An archive of a run that cannot be repeated would be
 * misleading.
 * @throws ChaosError 'usage' with the reason
 */
async function readExportableRun(directory: string): Promise<ExportableRun> {
  const run = readReplayRequest(directory).repeats;
  const reject = (reason: string): ChaosError =>
    new ChaosError('usage', `cannot export ${directory}: ${reason}`, {
      hint: 'run the scenario again and export the new run. To share only the result, send report.html',
    });
  if (isRunDirectoryLocked(directory)) throw reject('the run is still in progress');
  const { images, sources } = run;
  if (images === undefined || sources === undefined) {
    throw reject('the run does not record its images and input files');
  }
  const hostEvents = readStoredHostEvents(directory);
  const digest = hostEvents.find((event) => event.type === 'ended')?.events;
  const wasStopped = hostEvents.some(({ type }) => ['interrupt', 'killed', 'stall'].includes(type));
  if (wasStopped || typeof digest !== 'string') {
    throw reject('the run was interrupted or killed, so it cannot be repeated');
  }
  const change = await findStoredRunChange(directory, run);
  if (change !== undefined) throw reject(change);
  return { run, images, digest };
}

export interface ExportedRun {
  /** The SHA-256 of the run's events.ndjson. */
  readonly digest: string;
  /** The size and SHA-256 of the archive. */
  readonly bytes: number;
  readonly sha256: string;
}

/**
 * The files of a run that go into the archive. The packet capture is left out, because it can take gigabytes and a
 * replay produces it again.
 */
const RUN_FILES = ['run.json', 'engine.json', ...RUN_REPORT_FILES, ...RECORD_FILES].filter(
  (name) => name !== FRAMES_FILE,
);

/**
 * Writes a run to `file`, with this copy of chaos and the kernel and images that made the run. On any error, `file` is
 * left unchanged.
 * @throws ChaosError 'usage' for a run that cannot be repeated, 'cannot-run-here' if a part is missing or has changed
 */
export async function exportRun(directory: string, file: string, caller: Caller): Promise<ExportedRun> {
  const { signal } = caller.interrupts;
  const { run, images, digest } = await readExportableRun(directory);
  using partial = new PartialFile(file);
  const startBuildId = buildId();
  requireSameEngine(run);
  const kernel = findRecordedKernel(run);
  caller.log('Verifying the kernel and images...');
  const layers = await findRecordedLayers(run, images, caller.environment, signal);
  using _layerLocks = lockLayersForUse([...layers.directories.values()]);

  caller.log(`Writing ${file}...`);
  const metadata = { run: { id: run.id, digest }, build: run.build, nodeLayer: layers.node };
  const chunks = packArchive({ schema: ARCHIVE_SCHEMA, platform: currentPlatform(), ...metadata }, [
    ...RUN_FILES.flatMap((name) => [...listArchiveMembers(join(directory, name), join(ARCHIVE_PATHS.run, name))]),
    ...listBuildArchiveMembers(ARCHIVE_PATHS.program),
    { name: join(ARCHIVE_PATHS.program, ARCHIVED_MARKER), text: '' },
    ...kernelSources(kernel, run),
    ...layerSources(layers),
  ]);
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of chunks) {
    signal.throwIfAborted();
    partial.write(chunk);
    hash.update(chunk);
    bytes += chunk.length;
  }

  // Check again, because chaos may have been rebuilt while its files were read.
  requireSameEngine(run);
  if (run.buildId !== startBuildId || buildId() !== startBuildId) {
    await verifyByReplay(partial.path, caller);
  }
  signal.throwIfAborted();
  partial.commit();
  return { digest, bytes, sha256: hash.digest('hex') };
}

/**
 * Lists the kernel's files. The archived chaos only accepts a kernel with its own recipe (the digest of its
 * configuration and patches). The kernel is therefore labeled with the current recipe, even if it was built with an
 * older one.
 */
function kernelSources({ info, path }: RecordedKernel, run: RunFile): readonly ArchiveSource[] {
  const recipe = kernelRecipeDigest(chooseKernelConfig(run.plan));
  return [
    ...listArchiveMembers(path, join(ARCHIVE_PATHS.kernel, 'linux')),
    { name: join(ARCHIVE_PATHS.kernel, 'info.json'), text: toSafeJson({ ...info, recipe }) },
  ];
}

/**
 * Lists the image layers, and manifests for the engine's two images, which the runner looks up by name. The images of
 * lab nodes need no manifests, because run.json describes them.
 */
function layerSources({ base, node, directories }: RecordedLayers): readonly ArchiveSource[] {
  const toManifestSource = (name: string, layer: string): ArchiveSource => {
    const manifest: ImageManifest = {
      name,
      release: ENGINE_RELEASE,
      recipe: 'archived',
      layers: [layer],
      packages: {},
      config: {},
    };
    return { name: join(ARCHIVE_PATHS.images, manifestFileName(manifest)), text: toSafeJson(manifest) };
  };
  return [
    toManifestSource(BASE_IMAGE, base),
    toManifestSource(ENGINE_IMAGE, node),
    ...[...directories].flatMap(([digest, path]) => [...listArchiveMembers(path, join(ARCHIVE_PATHS.layers, digest))]),
  ];
}

/**
 * Replays the new archive to verify that it gives the same run. This is needed if another build made the run: even code
 * outside the engine can affect a run, for example through the kernel's command line.
 */
async function verifyByReplay(file: string, caller: Caller): Promise<void> {
  const { signal } = caller.interrupts;
  caller.log('This run was made by another build of chaos with the same engine. Replaying the archive to verify it...');
  using archive = await UnpackedArchive.open(file, signal);
  const replay = await replayArchive(archive, archive.temporaryPath('replay'), ['--quiet'], caller);
  signal.throwIfAborted();
  if ('differences' in replay && replay.differences.length === 0) return;
  const problem = 'differences' in replay ? 'gives a different run' : 'failed';
  throw new ChaosError('cannot-run-here', `cannot export the run: a replay with this build of chaos ${problem}`, {
    hint: 'install or check out the version of chaos that made the run, and export with it',
  });
}
