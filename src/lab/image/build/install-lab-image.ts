import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import { getRepository, isImageReference, parseImageReference } from '../../../model/service/image-reference.ts';
import { findBuiltInImage } from '../../../model/service/registry.ts';
import { UNKNOWN } from './build-commands.ts';
import {
  buildToolImage,
  findToolImage,
  getBuildCommand,
  importToolImage,
  pullIntoDocker,
  type ContainerTool,
  type DockerfileBuild,
} from '../transfer/container-tool.ts';
import { listBaseImages, type BuildSearchResult, type LabRepository } from '../debian/lab-repository.ts';
import { pullImages } from '../manage-images.ts';
import type { StoreOptions } from '../run-store-command.ts';

/** Where the images of a lab come from, and where they go. */
export interface LabImageSources {
  readonly repository: LabRepository;
  readonly tools: readonly ContainerTool[];
  /** A lab with vendor nodes needs its images in Docker. */
  readonly destination: 'store' | 'docker';
}

const MAX_CANDIDATES = 5;

/**
 * Checks whether a lab needs an image itself. A built-in replacement is enough, unless the lab's repository has a build
 * command for that name.
 */
export function needsOwnImage(name: string, repository: LabRepository): boolean {
  return findBuiltInImage(name) === undefined || repository.findBuild(name).namedIn !== undefined;
}

/** Checks whether a name may be the lab's own, so that Docker Hub would supply someone else's image. */
export function mayBeOwnImage(name: string, { namedIn, candidates, build }: BuildSearchResult): boolean {
  const { registry } = parseImageReference(name);
  if (registry !== 'docker.io') return registry === 'localhost';
  // Only Docker publishes images without a namespace.
  return namedIn !== undefined || build !== undefined || (candidates.length > 0 && getRepository(name).includes('/'));
}

/** Returns the command that creates an image which no public registry has. */
export function findLocalImageHint(image: string): string | undefined {
  const { registry, repository } = parseImageReference(image);
  if (registry !== 'docker.io') return undefined;
  if (/^vrnetlab\/|^library\/vr-/u.test(repository)) {
    return `put the vendor's file for ${image} into its directory of https://github.com/srl-labs/vrnetlab, and run there: make docker-image`;
  }
  if (/^(?:library|arista)\/c?eos/u.test(repository)) {
    return `download cEOS-lab from arista.com, and run: docker import cEOS-lab.tar.xz ${image}`;
  }
  if (/^(?:library|nokia|juniper|cisco|ios-xr)\/.*(?:crpd|csrx|xrd|sr-?sim|sonic)/u.test(repository)) {
    return `download the image from its vendor, and run: docker load -i FILE && docker tag LOADED_IMAGE ${image}`;
  }
  const builtIn = repository.startsWith('chaos/') ? findBuiltInImage(image)?.image.name : undefined;
  return builtIn && `run: sudo chaos lab images build ${builtIn} --docker host`;
}

/**
 * Installs an image from the user's Docker or buildah, from a Dockerfile in the lab's repository, or from its registry.
 * @throws ChaosError with the command that would provide the image
 */
export async function installLabImage(name: string, sources: LabImageSources, options: StoreOptions): Promise<void> {
  const { repository, tools, destination } = sources;
  if (!isImageReference(name)) {
    throw new ChaosError('invalid', 'this is not a valid image name', {
      hint: 'correct it, or set the variables in it',
    });
  }
  const installFrom = async (tool: ContainerTool): Promise<void> => {
    if (destination === 'docker') return options.progress(`${name}: in Docker`);
    options.progress(`${name}: copying from ${tool}`);
    await importToolImage(tool, name, options);
  };
  for (const tool of tools) if ((await findToolImage(tool, name, options)) !== undefined) return installFrom(tool);
  const found = repository.findBuild(name);
  const localHint = destination === 'docker' && found.build === undefined ? findLocalImageHint(name) : undefined;
  if (localHint !== undefined)
    throw new ChaosError('cannot-run-here', 'no public registry has it', { hint: localHint });
  if (!mayBeOwnImage(name, found)) {
    try {
      return await (destination === 'docker' ? pullIntoDocker(name, options) : pullImages([name], options));
    } catch (error) {
      if (!(error instanceof ChaosError) || error.code === 'interrupted') throw error;
      if (found.build === undefined) throw withBuildHint(error, name, found, sources);
      options.progress(`${name}: the registry does not supply it`);
    }
  }
  await installFrom(await buildWithBases(name, sources, options, []));
}

/** First builds the base images that the repository also builds, because the tool would look for them on Docker Hub. */
async function buildWithBases(
  name: string,
  sources: LabImageSources,
  options: StoreOptions,
  dependents: readonly string[],
): Promise<ContainerTool> {
  const { repository, tools } = sources;
  const found = repository.findBuild(name);
  const { build } = found;
  if (build === undefined) throw unknownBuildError(name, found, sources);
  const [tool] = tools;
  if (tool === undefined) {
    throw new ChaosError('cannot-run-here', `building ${build.dockerfile} needs Docker or buildah`, {
      hint: 'run: sudo apt-get install buildah; if Docker is installed, check that docker version succeeds for this user',
    });
  }
  const chain = [...dependents, name];
  for (const base of listBaseImages(build.dockerfile)) {
    if (chain.includes(base) || base === 'scratch' || !isImageReference(base)) continue;
    if (!needsOwnImage(base, repository) || !mayBeOwnImage(base, repository.findBuild(base))) continue;
    if ((await findToolImage(tool, base, options)) === undefined) await buildWithBases(base, sources, options, chain);
  }
  options.progress(`${name}: running ${formatShellCommand(getBuildCommand(tool, name, build))}`);
  await buildToolImage(tool, name, build, options);
  return tool;
}

function unknownBuildError(name: string, found: BuildSearchResult, sources: LabImageSources): ChaosError {
  const { namedIn, candidates } = found;
  const message =
    candidates.length > 0
      ? `cannot tell how the lab's repository builds ${name}`
      : namedIn === undefined
        ? `${name} is a local image, and no Dockerfile for it was found`
        : `${namedIn} builds ${name}, but its Dockerfile was not found`;
  const pull = sources.destination === 'docker' ? 'docker pull' : 'chaos images pull';
  const isLocal = parseImageReference(name).registry === 'localhost';
  const ifPublic = isLocal ? '' : `\n        if it is a public image, run: ${pull} ${name}`;
  return new ChaosError('cannot-run-here', message, {
    hint: `${describeBuilds(name, candidates, sources)}${ifPublic}`,
  });
}

/** A name on Docker Hub without a namespace is usually a local image. */
function withBuildHint(
  error: ChaosError,
  name: string,
  { candidates }: BuildSearchResult,
  sources: LabImageSources,
): ChaosError {
  const isLocalName = !name.includes('/');
  const builds = candidates.length === 0 && isLocalName ? sources.repository.nearbyBuilds : candidates;
  if (builds.length === 0 && !isLocalName) return error;
  const hints = [error.hint, `if it is not a public image, ${describeBuilds(name, builds, sources)}`];
  return new ChaosError(error.code, error.message, { hint: hints.filter(Boolean).join('\n        '), cause: error });
}

function describeBuilds(name: string, builds: readonly DockerfileBuild[], { tools }: LabImageSources): string {
  const placeholder = { context: 'DIRECTORY', dockerfile: 'DIRECTORY/Dockerfile', buildArguments: [] };
  const commands = (builds.length > 0 ? builds : [placeholder])
    .slice(0, MAX_CANDIDATES)
    .map((build) => getBuildCommand(tools[0] ?? 'docker', name, build).map((word) => word.replaceAll(UNKNOWN, 'VALUE')))
    .map(formatShellCommand);
  const choice = commands.length > 1 ? 'one of these commands' : 'this command';
  return [`build it with ${choice}, and then try again:`, ...commands].join('\n          ');
}
