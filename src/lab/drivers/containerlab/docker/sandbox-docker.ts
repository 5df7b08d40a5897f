import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { libc } from '../../../../base/linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../../../base/linux/syscall/mount.ts';
import type { LabContext } from '../../lab.ts';
import { isolateNewEntries, coverWithTmpfs, coverWithOverlay } from '../../cover-mounts.ts';
import { mountTmpfs } from './data-root.ts';
import type { DockerLocation } from './docker-location.ts';
import { LAB_DIRECTORY, type LabDocker } from './lab-docker.ts';
import { loadImages } from '../load-images.ts';
import { PRIVATE_DOCKER_DIRECTORY, startPrivateDocker } from './private-docker.ts';
import { createContainerlabHost, OVERLAY_DIRECTORY } from '../containerlab-host.ts';

const CGROUP_ROOT = '/sys/fs/cgroup';

/**
 * Starts a private Docker daemon in a sandbox on the host kernel. The daemon runs in the sandbox's namespaces,
 * including a user namespace if needed, and writes only to private mounts. It loads its images from the archive that
 * `chaos lab images build` wrote.
 */
export async function openSandboxDocker(
  location: Extract<DockerLocation, { readonly place: 'own' }>,
  context: LabContext,
): Promise<LabDocker> {
  const { containerlab, archive, controlGroup: cgroup } = location;
  // The cgroup is the only resource that outlives the sandbox.
  await context.journal?.(`remove cgroup ${cgroup}`, { do: 'remove-control-group', name: cgroup });
  coverWithTmpfs('/run', [context.runDirectory]);
  coverWithOverlay('/etc', OVERLAY_DIRECTORY);
  isolateNewEntries('/opt');
  mountPrivateSysfs();
  const dataRoot = join(PRIVATE_DOCKER_DIRECTORY, 'data');
  mountTmpfs(dataRoot);
  mkdirSync(LAB_DIRECTORY, { recursive: true });
  const host = createContainerlabHost([PRIVATE_DOCKER_DIRECTORY, LAB_DIRECTORY, containerlab], { hasPrivateEtc: true });
  const daemon = await startPrivateDocker({
    netnsFd: host.net,
    dataRoot,
    cgroupParent: cgroup,
    logPath: join(context.runDirectory, 'logs', 'dockerd.log'),
    signal: context.signal,
  });
  await loadImages(daemon.docker, archive);
  return { ...daemon, runId: null, containerlab, host, directory: LAB_DIRECTORY };
}

/**
 * Mounts a new sysfs on /sys and keeps the host's cgroup mounts in it. Containers can mount /sys only if the sandbox
 * has a sysfs for its own network namespace.
 */
function mountPrivateSysfs(): void {
  const temporaryMount = '/run/chaos-cgroup';
  mkdirSync(temporaryMount);
  libc.mount(CGROUP_ROOT, temporaryMount, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REC, null);
  libc.mount('sysfs', '/sys', 'sysfs', 0, null);
  libc.mount(temporaryMount, CGROUP_ROOT, null, MOUNT_FLAG.MOVE, null);
}
