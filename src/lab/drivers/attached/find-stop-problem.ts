import { readdirSync } from 'node:fs';
import type Docker from 'dockerode';
import { readOrDefault, readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { findWritableLayer } from '../containerlab/containers/writable-layer.ts';
import type { LabContainer } from './find-lab-containers.ts';

/**
 * Returns the reason why a node's container might not come back from a stop.
 * @param settings the settings of the lab's containers, by node name
 */
export function findStopProblem(
  node: string,
  pid: number,
  settings: ReadonlyMap<string, Docker.HostConfig>,
  containers: readonly LabContainer[],
): string | undefined {
  const own = containers.filter((each) => each.node === node);
  const { AutoRemove, NetworkMode = '' } = settings.get(node) ?? {};
  if (AutoRemove === true) return 'it has auto-remove, so Docker would delete it';
  const modes = own.flatMap(({ id, name }) => [`container:${id}`, `container:${name}`]);
  const isShared =
    own.length > 1 ||
    NetworkMode.startsWith('container:') ||
    settings.values().some((other) => modes.includes(other.NetworkMode ?? ''));
  if (isShared) return 'it shares its network namespace with another container';
  const disk = findRemovedDisk(pid);
  return disk && `it has renamed or deleted the disk /${disk} of its image, so its VM may not boot again`;
}

/**
 * Some launchers of vrnetlab rename the disk at the first boot, and fail at the next one (nodes/vr_node.go in
 * containerlab). overlayfs marks a removed file with a character device.
 */
function findRemovedDisk(pid: number): string | undefined {
  const layer = findWritableLayer(readTextOrEmpty(`/proc/${pid}/mountinfo`));
  const entries = layer === undefined ? [] : readOrDefault([], () => readdirSync(layer, { withFileTypes: true }));
  return entries.find((entry) => entry.isCharacterDevice() && /\.(?:qcow2|vmdk)$/u.test(entry.name))?.name;
}
