import { mkdirSync, openSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { removeCgroup } from '../../../base/linux/process/cgroups.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import type { ContainerImagesRequest } from './containers/container-images.ts';
import { isolateNewEntries, coverWithOverlay } from '../cover-mounts.ts';
import { writeImageArchive } from './image-archive.ts';
import { loadImages } from './load-images.ts';
import { startPrivateDocker } from './docker/private-docker.ts';

/**
 * This program builds container images in a sandbox: `node build-images-main.js <request as JSON>`. It prints one line
 * per step to standard output. The output of the steps goes to standard error.
 */

const WORK_DIRECTORY = '/run/chaos-images';
/** The subdirectories of Docker's data root that hold the images. All other entries are deleted. */
const IMAGE_DIRECTORIES = ['image', 'overlay2'];

async function main({ archive, disk, work, images }: ContainerImagesRequest): Promise<void> {
  printProgress(`writing an archive of ${images.map(({ tag }) => tag).join(', ')}`);
  await writeImageArchive(archive, work, images);
  // Work in memory, because overlay2 does not support every file system that the cache may be on.
  libc.mount('chaos', '/run', 'tmpfs', 0, 'mode=755');
  mkdirSync(WORK_DIRECTORY);
  // Docker would write its key to /etc, and containerd would create a directory in /opt.
  coverWithOverlay('/etc', WORK_DIRECTORY);
  isolateNewEntries('/opt');
  const dataRoot = join(WORK_DIRECTORY, 'docker');
  const cgroupParent = `chaos-${basename(work)}`;
  const daemon = await startPrivateDocker({
    cgroupParent,
    dataRoot,
    netnsFd: openSync('/proc/self/ns/net', 'r'),
    logPath: join(work, 'dockerd.log'),
    signal: new AbortController().signal,
  });
  await loadImages(daemon.docker, archive);
  await daemon.stop();
  // The cgroup is not in a namespace, so it would outlive the sandbox.
  await removeCgroup(cgroupParent);
  printProgress('disk');
  await createExt4Image(dataRoot, disk);
}

function printProgress(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function createExt4Image(dataRoot: string, path: string): Promise<void> {
  for (const name of readdirSync(dataRoot)) {
    if (!IMAGE_DIRECTORIES.includes(name)) rmSync(join(dataRoot, name), { recursive: true });
  }
  const { stdout } = await execa('du', ['--summarize', '--block-size=1M', dataRoot]);
  // Add room for inodes and partly used blocks. The file is sparse, so unused space costs nothing.
  const megabytes = Math.ceil(Number.parseInt(stdout, 10) * 1.3) + 64;
  const options = ['-q', '-O', '^has_journal', '-m', '0', '-d', dataRoot];
  await execa('mkfs.ext4', [...options, path, `${megabytes}M`]);
}

// The files that root creates must be readable by all users.
process.umask(0o022);
main(JSON.parse(process.argv[2] ?? '') as ContainerImagesRequest).catch((error: unknown) => {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exitCode = 1;
});
