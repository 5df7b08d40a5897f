import { existsSync, mkdtempDisposableSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { execa } from 'execa';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { cacheDirectory, makeCacheDirectory } from '../../../base/linux/paths/cache-directory.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { normalizeImageReference } from '../../../model/service/image-reference.ts';
import { importImages } from '../manage-images.ts';
import { formatPullReference } from './image-pin.ts';
import type { ImageOrigin } from '../../../model/topology/image-manifest.ts';
import type { ImageBuild } from '../../../model/topology/container/container-image.ts';
import { imageInterruptedError, type StoreOptions } from '../run-store-command.ts';

/** A program of the user that builds and keeps container images. */
export type ContainerTool = 'docker' | 'buildah';

/** The inputs of an image build. The paths are absolute. */
export type DockerfileBuild = Omit<ImageBuild, 'dockerfileText'>;

const PROBE_TIMEOUT_MS = 30_000;
const MAX_ERROR_LINES = 4;

/** Returns the tools that work for this user, Docker first. */
export async function findContainerTools(options: StoreOptions): Promise<readonly ContainerTool[]> {
  const tools: ContainerTool[] = [];
  if (await succeeds(['docker', 'version'], options)) tools.push('docker');
  if (await succeeds(['buildah', '--version'], options)) tools.push('buildah');
  return tools;
}

/** Returns the name under which a tool has an image, or undefined if it lacks the image. */
export async function findToolImage(
  tool: ContainerTool,
  name: string,
  options: StoreOptions,
): Promise<string | undefined> {
  if (tool === 'docker') return (await succeeds([tool, 'image', 'inspect', name], options)) ? name : undefined;
  // buildah adds `localhost/` to a name that it builds. A short name would also match images of other registries.
  for (const fullName of [`localhost/${name}`, normalizeImageReference(name)]) {
    if (await succeeds([tool, 'inspect', '--type', 'image', fullName], options)) return fullName;
  }
  return undefined;
}

/** Returns the command that builds an image and keeps it in the tool under `name`. */
export function getBuildCommand(tool: ContainerTool, name: string, build: DockerfileBuild): readonly string[] {
  const { context, dockerfile, buildArguments, target } = build;
  return [
    ...[tool, 'build', '-t', name],
    // The OCI format, which is buildah's default, has no HEALTHCHECK.
    ...(tool === 'buildah' ? ['--format', 'docker'] : []),
    ...(dockerfile === join(context, 'Dockerfile') ? [] : ['-f', dockerfile]),
    ...buildArguments.flatMap((argument) => ['--build-arg', argument]),
    ...(target === undefined ? [] : ['--target', target]),
    context,
  ];
}

/**
 * Builds an image with the user's tool, and prints the tool's output as progress. `importToolImage` then installs it.
 * @throws ChaosError 'cannot-run-here' if the build fails
 */
export async function buildToolImage(
  tool: ContainerTool,
  name: string,
  build: DockerfileBuild,
  options: StoreOptions,
): Promise<void> {
  await runTool(getBuildCommand(tool, name, build), options, (line) => options.progress(`${name}: ${line}`));
}

/**
 * Runs a build that a lab file describes.
 * @param label the image's name in progress lines
 */
export async function buildLabImage(
  tool: ContainerTool,
  name: string,
  build: ImageBuild,
  options: StoreOptions,
  label = name,
): Promise<void> {
  const { context, dockerfileText } = build;
  using directory = createWorkDirectory(options);
  let dockerfile = build.dockerfile === 'Dockerfile' ? join(context, 'Dockerfile') : build.dockerfile;
  if (isAbsolute(context)) dockerfile = resolve(context, dockerfile);
  if (dockerfileText !== undefined) writeFileSync((dockerfile = join(directory.path, 'Dockerfile')), dockerfileText);
  // Unlike Docker, buildah caches no layers by default.
  const environment = { BUILDAH_LAYERS: 'true', ...options.environment };
  const print = (line: string): void => options.progress(`${label}: ${line}`);
  await runTool(
    getBuildCommand(tool, name, { ...build, dockerfile }),
    { ...options, environment },
    print,
    directory.path,
  );
}

/** Returns the digest with which a tool has pulled an image. An image that it has built or loaded has none. */
export async function readToolDigest(tool: ContainerTool, name: string, options: StoreOptions): Promise<ImageOrigin> {
  const references = name.includes('@') ? [name] : [];
  if (tool === 'docker') {
    const format = '{{range .RepoDigests}}{{println .}}{{end}}';
    await runTool([tool, 'image', 'inspect', '--format', format, name], options, (line) => references.push(line));
  }
  const toRepository = (text: string): string => normalizeImageReference(formatPullReference(text, ''));
  const digest = references.find((reference) => toRepository(reference) === toRepository(name))?.split('@')[1];
  return digest === undefined ? {} : { digest };
}

/** Downloads an image into the user's Docker. */
export async function pullIntoDocker(name: string, options: StoreOptions): Promise<void> {
  await runTool(['docker', 'pull', '--quiet', name], options);
}

/** Copies an image from a tool to the image store. */
export async function importToolImage(
  tool: ContainerTool,
  name: string,
  options: StoreOptions,
  origin?: ImageOrigin,
): Promise<void> {
  const source = (await findToolImage(tool, name, options)) ?? name;
  using directory = createWorkDirectory(options);
  // Without a tag, docker save writes every tag of the repository.
  const tagged = /[:@][^/]*$/u.test(source) ? source : `${source}:latest`;
  const argv = tool === 'docker' ? ['save', '-o', 'image.tar', tagged] : ['push', tagged, 'docker-archive:image.tar'];
  await runTool([tool, ...argv], options, undefined, directory.path);
  await importImages(join(directory.path, 'image.tar'), name, options, origin);
}

function createWorkDirectory(options: StoreOptions): Disposable & { readonly path: string } {
  const parent = join(cacheDirectory(options.environment), 'saved-images');
  makeCacheDirectory(parent);
  // Each directory starts with the ID of its process, so the archive of a killed process is removed here.
  for (const stale of readdirSync(parent).filter((entry) => !existsSync(`/proc/${parseInt(entry, 10)}`))) {
    rmSync(join(parent, stale), { recursive: true, force: true });
  }
  return mkdtempDisposableSync(join(parent, `${process.pid}-`));
}

async function succeeds([file = '', ...argv]: readonly string[], options: StoreOptions): Promise<boolean> {
  const { failed, isCanceled } = await execa(file, argv, {
    stdio: 'ignore',
    reject: false,
    timeout: PROBE_TIMEOUT_MS,
    env: options.environment,
    ...(options.signal && { cancelSignal: options.signal }),
  });
  if (isCanceled || options.signal?.aborted === true) throw imageInterruptedError();
  return !failed;
}

async function runTool(
  command: readonly string[],
  { environment, signal }: StoreOptions,
  print?: (line: string) => void,
  cwd = process.cwd(),
): Promise<void> {
  // SIGTERM lets buildah stop the container of a RUN step.
  const [file, ...argv] = dieWithParent(command, 'TERM');
  const child = execa(file, argv, {
    stdin: 'ignore',
    all: true,
    buffer: false,
    reject: false,
    cwd,
    env: environment,
    ...(signal && { cancelSignal: signal }),
  });
  let lastLines: readonly string[] = [];
  for await (const line of child.iterable({ from: 'all' })) {
    if (line.trim() === '') continue;
    print?.(line);
    lastLines = [...lastLines, line].slice(-MAX_ERROR_LINES);
  }
  const { failed } = await child;
  if (signal?.aborted === true) throw imageInterruptedError();
  if (!failed) return;
  const output = lastLines.join('\n  ');
  throw new ChaosError('cannot-run-here', `${command.slice(0, 2).join(' ')} failed:\n  ${output}`, {
    hint: output.includes('short-name')
      ? 'add unqualified-search-registries = ["docker.io"] to /etc/containers/registries.conf'
      : undefined,
  });
}
