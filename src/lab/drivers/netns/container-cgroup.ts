import { mkdirSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { MOUNT_FLAG, remountReadOnly } from '../../../base/linux/syscall/mount.ts';
import type { ContainerProcess } from '../../../model/topology/container/container-process.ts';
import type { NetnsNode } from './netns-node.ts';

const ROOT = '/sys/fs/cgroup';
const CONTROLLERS = ['cpu', 'memory', 'pids'];
/** Older JVMs ignore the memory limit, or crash, unless /proc/cgroups lists these controllers. */
const LISTED_CONTROLLERS = ['cpuset', 'cpu', 'cpuacct', 'blkio', 'memory', 'pids'];

/**
 * Shows a booted container the cgroup files from which runtimes size their heaps and caches. Call it only in the
 * embedded kernel. The processes stay outside this cgroup: their volumes are in memory and would count toward its limit.
 */
export function showCgroup(node: NetnsNode, { memoryLimitBytes, capabilities }: ContainerProcess): void {
  node.runInNamespaces(listControllers);
  // The init system of a privileged container mounts a writable hierarchy itself.
  if (capabilities === undefined && memoryLimitBytes === undefined) return;
  const available = readFileSync(`${ROOT}/cgroup.controllers`, 'utf8').split(/\s/u);
  const enabled = CONTROLLERS.filter((name) => available.includes(name));
  for (const name of enabled) writeFileSync(`${ROOT}/cgroup.subtree_control`, `+${name}`);
  const directory = `${ROOT}/container-${node.name}`;
  mkdirSync(directory, { recursive: true });
  if (enabled.includes('memory')) writeFileSync(`${directory}/memory.max`, String(memoryLimitBytes ?? 'max'));
  node.runInNamespaces(() => {
    libc.mount('cgroup', ROOT, 'cgroup2', 0, null);
    bindReadOnly(directory, ROOT);
  });
}

function listControllers(): void {
  const file = '/dev/cgroups';
  const lines = LISTED_CONTROLLERS.map((name) => `${name}\t0\t1\t1\n`);
  writeFileSync(file, `#subsys_name\thierarchy\tnum_cgroups\tenabled\n${lines.join('')}`, { flag: 'wx' });
  bindReadOnly(file, '/proc/cgroups');
  unlinkSync(file);
}

function bindReadOnly(source: string, target: string): void {
  libc.mount(source, target, null, MOUNT_FLAG.BIND, null);
  remountReadOnly(target);
}
