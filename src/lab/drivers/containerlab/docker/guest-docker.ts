import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../../base/errors/chaos-error.ts';
import type { LabContext } from '../../lab.ts';
import { mountDataRoot } from './data-root.ts';
import { LAB_DIRECTORY, type LabDocker } from './lab-docker.ts';
import { PRIVATE_DOCKER_DIRECTORY, startPrivateDocker } from './private-docker.ts';
import { createContainerlabHost } from '../containerlab-host.ts';

/** The mount points at which guest-init.sh provides the image disk and the programs from the host. */
const IMAGE_DISK = '/chaos/images';
const PROGRAMS_DIRECTORY = '/chaos/programs';

const DATA_ROOT = '/var/lib/docker';

/** Starts a private Docker daemon in the embedded kernel, with the images from its disk. */
export async function openGuestDocker(context: LabContext): Promise<LabDocker> {
  if (!existsSync(join(IMAGE_DISK, 'overlay2'))) {
    throw new ChaosError('bug', 'the embedded kernel was started without an image disk');
  }
  for (const path of [PRIVATE_DOCKER_DIRECTORY, LAB_DIRECTORY]) mkdirSync(path, { recursive: true });
  mountDataRoot(IMAGE_DISK, DATA_ROOT);
  const host = createContainerlabHost([PRIVATE_DOCKER_DIRECTORY, LAB_DIRECTORY]);
  const daemon = await startPrivateDocker({
    netnsFd: host.net,
    dataRoot: DATA_ROOT,
    logPath: join(context.runDirectory, 'logs', 'dockerd.log'),
    signal: context.signal,
  });
  const containerlab = join(PROGRAMS_DIRECTORY, 'containerlab');
  return { ...daemon, runId: null, containerlab, host, directory: LAB_DIRECTORY };
}
