import { joinFirst, unique } from '../../base/collections/lists.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { findContainerTools, importToolImage } from '../../lab/image/transfer/container-tool.ts';
import { installLabImage, needsOwnImage } from '../../lab/image/build/install-lab-image.ts';
import { findPulledImage } from '../../lab/image/known-images.ts';
import { LabRepository } from '../../lab/image/debian/lab-repository.ts';
import { parsePullReference, pullImages } from '../../lab/image/manage-images.ts';
import { parseBuiltInName } from '../../lab/image/recipes.ts';
import type { StoreOptions } from '../../lab/image/store/update-store.ts';
import { suggestImage } from '../../input/clab/nodes/unknown-image.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';
import { normalizeImageReference } from '../../model/service/image-reference.ts';
import type { Io } from '../io.ts';
import { formatError } from '../../base/errors/format-error.ts';
import type { ImagesOfLab } from './images-to-pull.ts';
import { createImageInstaller } from '../../orchestration/runner/images/install-images.ts';

const DOCKER_TRANSPORT = 'docker-daemon:';

interface ImageJob {
  readonly name: string;
  /** The nodes that could run a built-in image instead. */
  readonly nodes: readonly string[];
  install(): Promise<void>;
}

/**
 * Installs the named images and the missing images of the labs. A failure does not stop the other images.
 * @throws ChaosError 'cannot-run-here' if an image is still missing
 */
export async function pullAll(
  references: readonly string[],
  labs: readonly ImagesOfLab[],
  io: Io,
  options: StoreOptions,
): Promise<void> {
  const namedJobs = unique(references).map((reference) => createNamedJob(reference, options));
  if (labs.length === 0 && namedJobs.length === 1) return namedJobs[0]!.install();
  const installer = createImageInstaller((action) => action(options));
  for (const { read } of labs) if (read !== undefined) await installer(read);
  const jobs: readonly ImageJob[] = [...namedJobs, ...(await listLabJobs(labs, options))];
  if (jobs.length === 0) options.progress('no image is missing');
  const failed: ImageJob[] = [];
  for (const job of jobs) {
    try {
      await job.install();
    } catch (error) {
      if (!(error instanceof ChaosError) || error.code === 'interrupted') throw error;
      io.err(`${formatError(error, `images: ${job.name}: `)}\n`);
      failed.push(job);
    }
  }
  if (failed.length === 0) return;
  const names = joinFirst(
    failed.map(({ name }) => name),
    10,
  );
  const replaceable = failed.filter(({ nodes }) => nodes.length > 0);
  const replace = replaceable.flatMap(({ name }) => ['--image', `${name}=${suggestImage(name) ?? 'linux'}`]);
  const leaveOut = ['--without', replaceable.flatMap(({ nodes }) => nodes).join(',')];
  throw new ChaosError(
    'cannot-run-here',
    `${failed.length} of ${jobs.length} images could not be installed: ${names}`,
    {
      hint:
        replaceable.length === 0
          ? undefined
          : `you can also use built-in images with ${formatShellCommand(replace)}, or leave out the nodes with ${formatShellCommand(leaveOut)}`,
    },
  );
}

/** skopeo cannot copy from Docker: before 1.14.2, it uses an API version that Docker 25 and later reject. */
function createNamedJob(reference: string, options: StoreOptions): ImageJob {
  const isFromDocker = reference.startsWith(DOCKER_TRANSPORT);
  const name = parsePullReference(reference, isFromDocker ? DOCKER_TRANSPORT : undefined);
  const install = (): Promise<void> =>
    isFromDocker ? importToolImage('docker', name, options) : pullImages([name], options);
  return { name: reference, nodes: [], install };
}

async function listLabJobs(labs: readonly ImagesOfLab[], options: StoreOptions): Promise<readonly ImageJob[]> {
  const repositories = new Map(unique(labs.map(({ file }) => file)).map((file) => [file, new LabRepository(file)]));
  const jobs = new Map<string, ImageJob>();
  let installedTools;
  for (const { file, isDeployed, nodesByImage, required } of labs) {
    const repository = repositories.get(file)!;
    const isMissing = (name: string): boolean =>
      parseBuiltInName(name) === undefined &&
      findPulledImage(name, options.environment) === undefined &&
      (required.includes(name) || needsOwnImage(name, repository));
    for (const name of [...nodesByImage.keys(), ...required].filter((each) => isDeployed || isMissing(each))) {
      installedTools ??= await findContainerTools(options);
      const tools = installedTools.filter((tool) => !isDeployed || tool === 'docker');
      if (isDeployed && tools.length === 0) {
        throw new ChaosError('cannot-run-here', `${file} has vendor nodes, so its images must be in Docker`, {
          hint: 'install Docker, and check that docker version succeeds for this user',
        });
      }
      const destination = isDeployed ? 'docker' : 'store';
      const install = (): Promise<void> => installLabImage(name, { repository, tools, destination }, options);
      const nodes = isDeployed ? [] : (nodesByImage.get(name) ?? []);
      jobs.set(`${destination} ${normalizeImageReference(name)}`, { name, nodes, install });
    }
  }
  return [...jobs.values()];
}
