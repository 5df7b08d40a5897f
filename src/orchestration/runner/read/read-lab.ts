import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import { readTextFile, readTextFileIfExists } from '../../../base/linux/fs/text-file.ts';
import { getHomeDirectory } from '../../../base/linux/paths/home-directory.ts';
import { ImageMap } from '../../../lab/image/image-map.ts';
import { builtInImageVersion, createPulledImageCheck } from '../../../lab/image/known-images.ts';
import { readLabLock } from '../../../lab/image/locks/lab-lock.ts';
import { readPackageNames } from '../../../lab/image/debian/package-names.ts';
import {
  resolveBuiltInImage,
  getImageVersionNotices,
  withContainerRelease,
  withVersionAdvice,
} from '../../../lab/image/resolve.ts';
import { listUsableImages } from '../../../lab/image/store/store.ts';
import { withImageVolumes } from '../../../lab/image/transfer/volumes.ts';
import type { DebianRelease } from '../../../model/service/release.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { listLabImages, type LabImages } from '../../../input/clab/lab-images.ts';
import { readTopology } from '../../../input/clab/read-topology.ts';
import { withNetlabConfiguration } from '../../../input/netlab/configure-nodes.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { getBoundFileNotices } from '../bound/bound-files.ts';
import { getReplacementNotices, getServiceNotices } from '../bound/service-notices.ts';
import { isComposeFile } from '../../../input/scenario/other-tool-file.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { LabChanges, LoadedLab } from './loaded-lab.ts';
import { suggestSetupScript } from './nearby-scripts.ts';
import { findNewerNetlabSource } from './netlab-source.ts';
import { readComposeLab } from './read-compose-lab.ts';
import { withSetupScripts } from './setup-scripts.ts';
import { withNodePositions } from './with-node-positions.ts';
import { findVariableSecrets, withSecrets } from './with-secrets.ts';
import { readTemplateVariables } from './template-variables.ts';
import { withPinnedImages } from '../images/pin-images.ts';
import { maskError } from '../../../experiment/secrets/masker.ts';
import { maskProblem, maskProblems } from '../../../experiment/secrets/mask-problem.ts';
import { createSourceReader } from './source-reader.ts';
import { findInSettings } from '../../../experiment/secrets/find-in-data.ts';
import { findSecrets } from '../../../experiment/secrets/find-in-text.ts';

export type { LabChanges, LoadedLab };

/** Replace the reads from disk, so that all runs of a batch get the same content. */
interface LabFileReaders {
  readonly readText?: typeof readUserFile;
  readonly readTextIfExists?: (path: string) => string | undefined;
}

/**
 * The machine that will run a lab. To read a lab, chaos must know which images are installed and which labs are running
 * on that machine.
 */
export interface TargetMachine {
  readonly installedImages: readonly ImageManifest[];
  readRunningLab(name: string, environment: Readonly<Record<string, string>>): Promise<LoadedLab>;
}

/** Reads a file that the user named. `description` names the file in error messages. */
export function readUserFile(path: string, description: string): string {
  try {
    return readTextFile(path, { label: description });
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    const suggestion = findSimilarFile(path);
    if (error.code !== 'not-found' || suggestion === undefined) throw error;
    throw new ChaosError(error.code, error.message, {
      hint: `did you mean ${suggestion}?`,
      cause: error,
    });
  }
}

/** Finds a file with a similar name in the same directory, or the lab file in a directory that netlab has created. */
function findSimilarFile(path: string): string | undefined {
  if (path !== '' && existsSync(join(path, 'clab.yml'))) return join(path, 'clab.yml');
  if (path === '' || existsSync(path) || !existsSync(dirname(path))) return undefined;
  const files = readdirSync(dirname(path), { withFileTypes: true }).filter((entry) => !entry.isDirectory());
  const name = suggestName(
    basename(path),
    files.map((file) => file.name),
  );
  return name === undefined ? undefined : join(dirname(path), name);
}

/**
 * Returns the values for `${NAME}` in a lab file. As in containerlab, they come from the environment. The scenario's
 * variables override them.
 */
export function getLabVariables(scenarioVariables: Readonly<Record<string, string>>): Environment {
  return { ...process.env, HOME: getHomeDirectory(), ...scenarioVariables };
}

/** Returns undefined without sudo. getent(1) also knows the users of a directory service. */
export function findSudoUserHome(): string | undefined {
  const uid = process.env['SUDO_UID'];
  if (uid === undefined) return undefined;
  const { status, stdout } = spawnSync('getent', ['passwd', uid], { encoding: 'utf8' });
  return status === 0 ? stdout.split(':')[5] : undefined;
}

/**
 * Reads a containerlab topology or a Docker Compose file, and collects warnings about the settings and files that chaos
 * cannot use as written.
 */
export function readLab(
  path: string,
  environment: Readonly<Record<string, string>>,
  driver = 'netns',
  changes: LabChanges = {},
  host?: TargetMachine,
  { readText = readUserFile, readTextIfExists = readTextFileIfExists }: LabFileReaders = {},
): LoadedLab {
  const text = readText(path, 'the lab file');
  const sideFiles = new Map<string, string>();
  const readSideFile = (name: string): string | undefined => {
    const content = readTextIfExists(name);
    if (content !== undefined) sideFiles.set(name, content);
    return content;
  };
  const lab = withMaskedErrors(path, text, environment, () =>
    parseLab(text, path, environment, driver, changes, host, readSideFile),
  );
  const readSource = createSourceReader(path, text);
  const notHonoured = lab.topology.notHonoured.map((notice) => maskProblem(notice, readSource));
  return { ...lab, sideFiles, topology: { ...lab.topology, notHonoured } };
}

function withMaskedErrors<T>(
  path: string,
  text: string,
  environment: Readonly<Record<string, string>>,
  read: () => T,
): T {
  try {
    return read();
  } catch (error) {
    throw maskError(maskProblems(error, createSourceReader(path, text)), [
      ...findSecrets(text, 'config'),
      ...findVariableSecrets(text, getLabVariables(environment)),
    ]);
  }
}

function parseLab(
  text: string,
  path: string,
  environment: Readonly<Record<string, string>>,
  driver: string,
  changes: LabChanges,
  host: TargetMachine | undefined,
  readFile: (path: string) => string | undefined,
): LoadedLab {
  const { images = {}, setup = [], without = [] } = changes;
  // Containers run the images of a Docker daemon.
  const storedImages = driver === 'containerlab' ? [] : (host?.installedImages ?? listUsableImages(process.env));
  if (isComposeFile(text, path)) {
    const lab = readComposeLab(text, path, getLabVariables(environment), driver, changes, readFile);
    // The images for another machine are installed here first, unless that machine has them.
    const manifests = host === undefined ? storedImages : [...listUsableImages(process.env), ...storedImages];
    return { ...lab, topology: withImageVolumes(withPinnedImages(lab.topology, manifests), manifests) };
  }
  const imageMap = new ImageMap(images);
  // A release has tens of thousands of packages, so all nodes share one list.
  const packageNamesByRelease = new Map<DebianRelease, ReadonlySet<string> | undefined>();
  const variables = readTemplateVariables(path, readFile);
  const parsed = readTopology(text, path, {
    environment: getLabVariables(environment),
    sudoUserHome: findSudoUserHome(),
    variables,
    exists,
    without,
    invocation: { images, setup, without, driver, ...changes.invocation },
    foreignImages: driver === 'containerlab',
    mapImage: imageMap.map,
    isPulled: createPulledImageCheck(storedImages),
    readFile,
    packageNames: (node) => {
      const builtIn = resolveBuiltInImage(node, builtInImageVersion);
      if (builtIn === undefined) return undefined;
      const { release } = builtIn;
      return packageNamesByRelease.getOrInsertComputed(release, () => readPackageNames(release, process.env));
    },
  });
  const configured = withSetupScripts(
    withNetlabConfiguration(parsed, text, readFile),
    setup,
    text,
    getLabVariables(environment),
  );
  const topology = withSecrets(withImageVolumes(configured, storedImages), [
    ...findVariableSecrets(text, getLabVariables(environment)),
    ...findInSettings(variables),
  ]);
  imageMap.assertAllMappingsUsed(path);
  if (parsed.attached?.deploy !== undefined) {
    if (host !== undefined) {
      throw new ChaosError('usage', `${path} has vendor nodes, and chaos cannot deploy such a lab on a lab host`, {
        hint: `run chaos on that host, or deploy the lab there with containerlab and use lab: {attach: ${parsed.name}}`,
      });
    }
    const attached = { ...parsed.attached, deploy: { ...parsed.attached.deploy, variables: environment } };
    // containerlab mounts the files itself, so the run copies none.
    const nodes = topology.nodes.map((node) => ({ ...node, binds: [] }));
    return { text, topology: withNodePositions({ ...topology, nodes, attached }, path) };
  }
  // Report errors in the lock file before a run needs it.
  if (topology.nodes.some((node) => node.packages !== undefined)) readLabLock(path);
  const notHonoured = [
    ...topology.notHonoured,
    ...getImageVersionNotices(topology, builtInImageVersion, driver),
    ...getBoundFileNotices(topology),
    ...getServiceNotices(topology),
    ...getReplacementNotices(topology),
    ...suggestSetupScript(topology),
    ...findNewerNetlabSource(topology),
  ];
  const nodes = topology.nodes
    .map((node) => withVersionAdvice(node, builtInImageVersion))
    .map((node) => (driver === 'containerlab' ? withContainerRelease(node, builtInImageVersion) : node));
  return { text, topology: withNodePositions({ ...topology, nodes, notHonoured }, path) };
}

/** Lists the images of a lab file, which need not be installed. */
export function readLabImages(
  path: string,
  environment: Readonly<Record<string, string>>,
  { images = {}, without = [] }: LabChanges,
): LabImages {
  const imageMap = new ImageMap(images);
  const text = readUserFile(path, 'the lab file');
  const found = withMaskedErrors(path, text, environment, () =>
    listLabImages(text, path, {
      environment: getLabVariables(environment),
      variables: readTemplateVariables(path),
      without,
      mapImage: imageMap.map,
      isPulled: createPulledImageCheck(listUsableImages(process.env)),
    }),
  );
  imageMap.assertAllMappingsUsed(path);
  return found;
}
