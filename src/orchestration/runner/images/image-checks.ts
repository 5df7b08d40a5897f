import { dirname, join } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { SYSTEM_PATH, withSystemPath } from '../../../base/linux/paths/system-path.ts';
import { findStoreSandboxProblem } from '../../../lab/image/store/store-sandbox.ts';
import { findTempDirectoryProblem } from '../../../base/linux/paths/temp-directory.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { builtInImageVersion } from '../../../lab/image/known-images.ts';
import { BASE_IMAGE, ENGINE_IMAGE, parseBuiltInName, type BuiltInImageName } from '../../../lab/image/recipes.ts';
import { DEFAULT_RELEASE, RELEASES } from '../../../model/service/release.ts';
import { resolveBuiltInImage } from '../../../lab/image/resolve.ts';
import { formatImageName } from '../../../lab/image/store/store.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import type { DoctorCheck } from '../../../experiment/kernel/host/doctor.ts';
import { checkPrograms } from '../../../experiment/kernel/host/doctor-checks.ts';
import { packageRoot } from '../../../experiment/kernel/package-paths.ts';
import { findProgram } from '../../../experiment/kernel/find-program.ts';
import { images } from '../../../model/service/registry.ts';
import { parseNeededBuiltIn } from './needed-images.ts';

/** The host programs that an image build runs, with their Debian packages. */
const BUILD_PROGRAMS = { 'apt-get': 'apt', npm: 'npm' };
const ROOTLESS_BUILD_PROGRAMS = { ...BUILD_PROGRAMS, newuidmap: 'uidmap' };

/** Every run needs these in addition to the images of its nodes. */
export const ENGINE_IMAGES: readonly BuiltInImageName[] = [BASE_IMAGE, ENGINE_IMAGE].map((name) => ({
  name,
  release: DEFAULT_RELEASE,
}));

/**
 * The account that can build images on this machine: the current user (who may first have to install packages), only
 * root, or no account at all.
 */
export type ImageBuilder = 'user' | 'root' | 'nobody';

/**
 * Returns the `chaos doctor` checks for the built-in images that these plans need, or for all of them without plans.
 * The first run builds a missing image, so a fix is suggested only if the user named scenarios.
 */
export function checkBuiltInImages(
  plans: readonly Plan[] | undefined,
  installedImages: readonly ImageManifest[],
  builder: ImageBuilder = 'user',
): readonly DoctorCheck[] {
  const neededImages = plans === undefined ? [...ENGINE_IMAGES, ...allImages()] : requiredImages(plans);
  const findStored = (builtIn: BuiltInImageName): ImageManifest | undefined =>
    installedImages.find((manifest) => formatImageName(manifest) === formatImageName(builtIn));
  const missing = neededImages.filter((builtIn) => findStored(builtIn) === undefined);
  return neededImages.map((builtIn): DoctorCheck => {
    const manifest = findStored(builtIn);
    const name = `image ${builtIn.release === DEFAULT_RELEASE ? builtIn.name : formatImageName(builtIn)}`;
    if (manifest !== undefined) {
      const version = builtInImageVersion(builtIn);
      const detail = `installed${version === undefined ? '' : `: ${version}`}`;
      return { name, ok: true, optional: true, detail };
    }
    const sameRelease = missing.filter(({ release }) => release === builtIn.release);
    const fix = [...getImageBuildCommand(builder), ...sameRelease.map((image) => image.name)];
    if (builtIn.release !== DEFAULT_RELEASE) fix.push('--release', builtIn.release);
    const detail = builder === 'user' ? 'not built yet: it will be built on first use' : 'not built yet';
    return {
      name,
      ok: false,
      optional: true,
      detail,
      ...(plans !== undefined && builder !== 'nobody' && { fix }),
    };
  });
}

/**
 * Returns the command that builds images. For root, it starts with `env`, because `collectFixCommands` adds sudo to every
 * command except `chaos`. It also sets PATH, because sudo resets PATH and might then not find Node.js and npm.
 */
function getImageBuildCommand(builder: ImageBuilder): readonly string[] {
  if (builder !== 'root') return ['chaos', 'images', 'build'];
  const main = join(packageRoot, 'dist', 'cli', 'main.js');
  const path = `PATH=${dirname(process.execPath)}:${SYSTEM_PATH}`;
  return ['env', path, 'node', main, 'images', 'build'];
}

/** Returns the images that these plans need. Without plans, returns the images of the smallest lab. */
export function requiredImages(plans: readonly Plan[] | undefined): readonly BuiltInImageName[] {
  if (plans === undefined) return [...ENGINE_IMAGES, { name: 'linux', release: DEFAULT_RELEASE }];
  const startsLab = plans.some(({ topology }) => topology.attached === undefined);
  return startsLab ? [...ENGINE_IMAGES, ...imagesUsedByPlans(plans)] : [];
}

function allImages(): readonly BuiltInImageName[] {
  return Object.keys(images).map((name) => ({ name, release: DEFAULT_RELEASE }));
}

function imagesUsedByPlans(plans: readonly Plan[]): readonly BuiltInImageName[] {
  // An existing lab needs no images from chaos.
  const nodes = plans.flatMap(({ topology }) => (topology.attached === undefined ? topology.nodes : []));
  const builtInImages = nodes.flatMap((node) => resolveBuiltInImage(node, builtInImageVersion) ?? []);
  const neededImages = plans
    .flatMap(({ needs }) => needs.images ?? [])
    .flatMap((entry) => parseNeededBuiltIn(entry) ?? []);
  const names = unique([...builtInImages, ...neededImages].map(formatImageName)).sort();
  return names.flatMap((name) => parseBuiltInName(name) ?? []);
}

/** Checks that the Debian archive is reachable. Images and the embedded kernel are built from its packages. */
export async function checkArchiveAccess(): Promise<DoctorCheck> {
  // Only `chaos doctor` needs this module.
  const { checkDebianArchive } = await import('../../../lab/image/debian/check-debian-archive.ts');
  const check = { name: "Debian's archive", optional: true };
  if (findProgram('apt-get') === undefined) return { ...check, ok: false, detail: 'needs apt' };
  const tempProblem = findTempDirectoryProblem();
  if (tempProblem !== undefined) return { ...check, ok: false, detail: `not tested: ${tempProblem}` };
  const failure = await checkDebianArchive();
  if (failure === undefined) {
    const detail = `reachable, and the signatures of ${RELEASES.join(' and ')} are valid`;
    return { ...check, ok: true, detail };
  }
  return { ...check, ok: false, detail: formatFailure(failure) };
}

/** Tests the sandbox and the programs of an image build. */
export async function checkImageBuildTools(
  environment: Environment,
): Promise<{ readonly check: DoctorCheck; readonly builder: ImageBuilder }> {
  const isRoot = process.getuid?.() === 0;
  const check = { name: 'tools for chaos images build', optional: true, ok: false };
  const missing = Object.entries(isRoot ? BUILD_PROGRAMS : ROOTLESS_BUILD_PROGRAMS).filter(
    ([program]) => findProgram(program) === undefined,
  );
  if (missing.length > 0) {
    const detail = `missing: ${missing.map(([program]) => program).join(', ')}`;
    const fix = ['apt-get', 'install', '-y', ...missing.map(([, packageName]) => packageName)];
    return { check: { ...check, detail, fix }, builder: 'user' };
  }
  const sandboxProblem = isRoot ? undefined : findStoreSandboxProblem();
  if (sandboxProblem !== undefined) {
    const detail = `you cannot build images in a user namespace (${sandboxProblem}). chaos doctor --fix SCENARIO builds them with sudo`;
    return { check: { ...check, detail }, builder: 'root' };
  }
  // Only `chaos doctor` needs this module.
  const { tryImageBuild } = await import('../../../lab/image/build/try-build.ts');
  const failure = await tryImageBuild(environment).catch((error: unknown) => ({
    reason: errorMessage(error),
  }));
  if (failure !== undefined) {
    return { check: { ...check, detail: formatFailure(failure) }, builder: 'nobody' };
  }
  const detail = 'ran apt, npm, chroot and an overlay mount in the build sandbox';
  return { check: { ...check, ok: true, detail }, builder: 'user' };
}

/** `chaos doctor --fix` installs skopeo only if a run of these plans would install an image. */
export function checkImagePullTools(plans: readonly Plan[] = []): DoctorCheck {
  const path = withSystemPath()['PATH'] ?? SYSTEM_PATH;
  const check = checkPrograms('tools for chaos images pull', [
    { argv: ['skopeo', '--version'], package: 'skopeo', path },
  ]);
  const isNeeded = plans.some(({ topology }) => topology.nodes.some(({ imageSource }) => imageSource?.isMissing));
  return isNeeded ? check : { ...check, onlyFor: 'chaos images pull' };
}

function formatFailure({ reason, hint }: { readonly reason: string; readonly hint?: string | undefined }): string {
  // Skip the deprecation warnings that apt 3 prints before the error.
  const lines = reason.split('\n').map((line) => line.trim());
  const cause = lines.find((line) => !line.includes('deprecated option')) ?? lines[0] ?? '';
  return hint === undefined ? cause : `${cause}: ${hint}`;
}
