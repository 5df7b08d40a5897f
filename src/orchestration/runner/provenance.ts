import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { release } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { compareText } from '../../base/collections/lists.ts';
import { toShortHex } from '../../base/linux/hash/short-checksum.ts';
import { listDirectory } from '../../base/linux/fs/list-directory.ts';
import { readPackageManifest } from '../../base/linux/paths/npm-packages.ts';
import type { LabImages } from '../../model/topology/image-manifest.ts';
import { findKernel } from '../../experiment/kernel/find-kernel.ts';
import { distDirectory, packageRoot } from '../../experiment/kernel/package-paths.ts';
import { computeGuestSetupDigest, computeRootFilesystemDigest } from '../../experiment/kernel/root-digest.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { tryRun } from '../../base/linux/process/try-run.ts';
import type { ClientContext } from './caller.ts';
import { normalizeImageReference } from '../../model/service/image-reference.ts';
import { containerImagesDigest, containerPackageVersions } from './docker/container-images.ts';
import { findEngineNodeDirectory, layerDirectories } from './images/lab-images.ts';
import { chooseKernelConfig } from './kernel-needs.ts';

/** Identifies the build that made a run, with the versions needed to reproduce it later. */
export type Provenance = Pick<RunFile, 'build' | 'buildId' | 'versions' | 'git'>;

/** The components of a run other than chaos itself. */
interface ProvenanceInputs extends Pick<RunFile, 'kernel' | 'docker' | 'plan'> {
  /** Undefined if the driver has its own images. */
  readonly images: LabImages | undefined;
  readonly client?: ClientContext | undefined;
  /** For a replay, the stored run. Its kernel is used if it is still installed. */
  readonly repeats?: RunFile | undefined;
  readonly isInBatch: boolean;
}

export async function readProvenance(
  { kernel, docker, plan, images, client, repeats: originalRun, isInBatch }: ProvenanceInputs,
  environment: Environment,
): Promise<Provenance> {
  const preferredKernels = originalRun ? [originalRun.build.kernel] : client?.kernels;
  const [git, embeddedKernel] = await Promise.all([
    client ? client.git : readRecentGitState(process.cwd(), isInBatch ? GIT_STATE_MAX_AGE_MS : 0),
    kernel === 'embedded' ? findKernel(chooseKernelConfig(plan, docker), preferredKernels) : undefined,
  ]);
  // The images in the host's Docker daemon are not recorded, because they may come from another chaos version.
  const usesOwnImages = docker && docker.place !== 'host';
  const containersDigest = (usesOwnImages && containerImagesDigest(environment, plan.topology)) ?? '';
  return {
    build: {
      chaos: readPackageManifest(packageRoot).version,
      kernel: embeddedKernel?.digest ?? `host ${release()}`,
      root: `${images === undefined ? computeRootFilesystemDigest() : imagesDigest(images, environment)}${containersDigest}`,
      engine: engineDigest(),
    },
    buildId: buildId(),
    versions: {
      node: process.version,
      kernel: embeddedKernel?.version ?? release(),
      ...(images && packageVersions(images)),
      ...(usesOwnImages && containerPackageVersions(plan.topology)),
    },
    git,
  };
}

/** Returns the digest of the sources and the npm lock file, which scripts/build.mjs computes. */
export function buildId(): string {
  return readFileSync(join(distDirectory(), 'build-id'), 'utf8');
}

/** Matches the engine and the modules that it loads on demand. */
const SANDBOX_MODULES = /^(?:engine-main|worker|re2js|quorum-run|replication-run|store-\w+)\.js$/u;

/** Returns the first 16 hex digits of the SHA-256 of the programs that run inside a sandbox. */
export function engineDigest(): string {
  return engineDigestByBuild.getOrInsertComputed(buildId(), hashEngine);
}

/** Hashing reads 7 MB. A server or a queue worker can outlive a build. */
const engineDigestByBuild = new Map<string, string>();

function hashEngine(): string {
  const hash = createHash('sha256');
  const directory = join(distDirectory(), 'experiment', 'engine');
  for (const name of listDirectory(directory).filter((file) => SANDBOX_MODULES.test(file)))
    hash.update(readFileSync(join(directory, name)));
  return toShortHex(hash);
}

/**
 * Hashes all image layers that the engine and the nodes use, and the configuration of the embedded kernel's guest
 * system.
 */
function imagesDigest(images: LabImages, environment: Environment): string {
  const paths = [...layerDirectories(images, environment), dirname(findEngineNodeDirectory(environment) ?? '/')];
  return createLayersHasher(images)(paths.map((path) => basename(path)));
}

/**
 * Returns the function that computes `build.root` from a run's layers. The layer of the engine's Node.js comes last.
 * The digest also covers the manifests of third-party images, because their configuration is in no layer.
 */
export function createLayersHasher({ trees }: LabImages): (layers: readonly string[]) => string {
  const guest = computeGuestSetupDigest();
  const thirdParty = Object.values(trees)
    .filter(({ release }) => release === '')
    .map(({ name, layers, config }) => JSON.stringify([normalizeImageReference(name), layers, config]))
    .sort()
    .join('');
  return (layers) => toShortHex(createHash('sha256').update(guest).update(thirdParty).update(layers.join(' ')));
}

/** Returns the package versions of the daemons that the nodes run. */
function packageVersions({ trees }: LabImages): Record<string, string> {
  const all = Object.values(trees).flatMap(({ packages }) => Object.entries(packages));
  return Object.fromEntries(all.sort(([a], [b]) => compareText(a, b)));
}

/** A batch reads its scenarios once, so its runs can also share the state of their repository for a while. */
const GIT_STATE_MAX_AGE_MS = 10_000;
let recentGit: { directory: string; readAtMs: number; state: Promise<RunFile['git']> } | undefined;

function readRecentGitState(directory: string, maxAgeMs: number): Promise<RunFile['git']> {
  const nowMs = performance.now();
  if (recentGit?.directory !== directory || nowMs >= recentGit.readAtMs + maxAgeMs) {
    recentGit = { directory, readAtMs: nowMs, state: readGitState(directory) };
  }
  return recentGit.state;
}

export async function readGitState(directory: string): Promise<RunFile['git']> {
  const options = ['--porcelain=v2', '--branch', '--no-ahead-behind', '--untracked-files=no'];
  const status = (await tryRun(['git', '-C', directory, 'status', ...options], { timeout: 5000 })) ?? '';
  // Header lines start with '#', and every other line is a changed file. An empty repository has no commit ID.
  const head = /^# branch\.oid ([0-9a-f]+)$/mu.exec(status)?.[1];
  return head === undefined ? null : { head, dirty: /^[^#\n]/mu.test(status) };
}
