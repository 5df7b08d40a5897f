import { mkdirSync, openSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { removeCgroup } from '../../linux/process/cgroups.ts';
import { libc } from '../../linux/syscall/libc.ts';
import type { ContainerImagesRequest } from './container-images.ts';
import { isolateNewEntries, coverWithOverlay } from './cover-mounts.ts';
import { writeImageArchive } from './image-archive.ts';
import { loadImages } from './load-images.ts';
import { startPrivateDocker } from './private-docker.ts';

/**
 * The program inside the sandbox of src/runner/docker/container-images.ts: `node build-images-main.js <order>`. A line of standard
 * output for each part; what the parts say goes to standard error.
 */

const WORK_DIRECTORY = '/run/chaos-images';
/** What dockerd's data root is needed of to start with its images. */
const IMAGE_DIRECTORIES = ['image', 'overlay2'];

async function main({ archive, disk, work, images }: ContainerImagesRequest): Promise<void> {
  printProgress(`writing an archive of ${images.map(({ tag }) => tag).join(', ')}`);
  await writeImageArchive(archive, work, images);
  // in memory: overlay2 does not work on every file system that a cache may be on
  libc.mount('chaos', '/run', 'tmpfs', 0, 'mode=755');
  mkdirSync(WORK_DIRECTORY);
  // Docker would write its key to the one, containerd would make a directory in the other
  coverWithOverlay(['/etc'], WORK_DIRECTORY);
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
  await loadImages(daemon.docker, { archive });
  await daemon.stop();
  // it is in no namespace of ours
  await removeCgroup(cgroupParent);
  printProgress('disk');
  await makeDisk(dataRoot, disk);
}

function printProgress(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function makeDisk(dataRoot: string, path: string): Promise<void> {
  for (const name of readdirSync(dataRoot)) {
    if (!IMAGE_DIRECTORIES.includes(name)) rmSync(join(dataRoot, name), { recursive: true });
  }
  const { stdout } = await execa('du', ['--summarize', '--block-size=1M', dataRoot]);
  // inodes and the last block of each file come on top; holes cost nothing
  const megabytes = Math.ceil(Number.parseInt(stdout, 10) * 1.3) + 64;
  const options = ['-q', '-O', '^has_journal', '-m', '0', '-d', dataRoot];
  await execa('mkfs.ext4', [...options, path, `${String(megabytes)}M`]);
}

// what root makes is for every user
process.umask(0o022);
main(JSON.parse(process.argv[2] ?? '') as ContainerImagesRequest).catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
