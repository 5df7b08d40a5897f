import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { dieWithParent, getPidNamespacePrefix } from '../../../base/linux/process/die-with-parent.ts';
import { withSystemPath } from '../../../base/linux/paths/system-path.ts';
import { readLogTail } from '../supervise/log-tail.ts';
import type { ContainerImagesRequest } from './containers/container-images.ts';

const PACKAGE_BY_PROGRAM = {
  dockerd: 'docker.io',
  'mkfs.ext4': 'e2fsprogs',
  unshare: 'util-linux',
};

/** The private mounts and processes disappear when the sandbox exits. */
const UNSHARE_ARGS = ['--mount', '--pid', '--fork', '--mount-proc', '--ipc', '--uts', '--propagation', 'private'];

/**
 * Builds the container images in a child process that has private mount and PID namespaces.
 * @throws ChaosError 'cannot-run-here' if the build fails
 */
export async function buildImagesInSandbox(
  request: ContainerImagesRequest,
  onProgress: (line: string) => void,
): Promise<void> {
  const program = join(dirname(fileURLToPath(import.meta.url)), 'build-images-main.js');
  const log = join(request.work, 'build.log');
  const command = [process.execPath, program, JSON.stringify(request)];
  const [launcher, ...argv] = dieWithParent([...getPidNamespacePrefix(UNSHARE_ARGS), ...command]);
  const child = execa(launcher, argv, {
    stdin: 'ignore',
    reject: false,
    env: withSystemPath(),
    stdout: 'pipe',
    stderr: { file: log },
  });
  for await (const line of child) onProgress(line);
  if ((await child).exitCode === 0) return;
  throw new ChaosError('cannot-run-here', 'the images could not be built', { hint: readLogTail(log, 12) });
}

/** @throws ChaosError 'cannot-run-here' with the missing packages */
export async function requireImageBuildPrograms(): Promise<void> {
  const missing: string[] = [];
  for (const [program, packageName] of Object.entries(PACKAGE_BY_PROGRAM)) {
    const options = { reject: false, env: withSystemPath() };
    const { exitCode } = await execa('sh', ['-c', `command -v ${program}`], options);
    if (exitCode !== 0) missing.push(packageName);
  }
  if (missing.length === 0) return;
  throw new ChaosError('cannot-run-here', 'cannot build images: required programs are missing', {
    hint: `run: apt-get install --no-install-recommends ${missing.join(' ')}`,
  });
}
