import { readFileSync, writeFileSync } from 'node:fs';
import { errorMessage } from '../errors/chaos-error.ts';
import type { LabContext } from './lab.ts';
import type { TopologyNode } from './topology.ts';

export interface SysctlNode {
  readonly name: string;
  /** of the lab file itself, and not of an image: without them it is another lab */
  readonly configuredKeys: ReadonlySet<string>;
}

/** What the lab file says of a node beyond what its image does. */
export function toSysctlNode(
  { name, sysctls }: Pick<TopologyNode, 'name' | 'sysctls'>,
  image: { readonly sysctls: Readonly<Record<string, string>> } | undefined,
): SysctlNode {
  const keys = Object.keys(sysctls).filter((key) => sysctls[key] !== image?.sysctls[key]);
  return { name, configuredKeys: new Set(keys) };
}

/** In the node's network namespace; what is not of that, and what the kernel refuses, is in the log. */
export function setSysctl(
  key: string,
  value: string,
  { name: node, configuredKeys: asked }: SysctlNode,
  context: LabContext,
): void {
  const reportSkipped = (reason: string, noticeKey = 'sysctls'): void => {
    context.onEvent({
      type: 'notice',
      node,
      key: noticeKey,
      message: `${key} = ${value}: ${reason}`,
    });
  };
  if (!isNetworkSysctl(key)) {
    reportSkipped(
      'skipped, because only net.* sysctls are per node; this one would affect the whole machine',
    );
    return;
  }
  try {
    writeFileSync(sysctlPath(key), value);
  } catch (error) {
    // check/failed-lab.ts knows them apart
    const { code } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? 'the kernel has no such sysctl' : errorMessage(error);
    reportSkipped(reason, asked.has(key) ? 'sysctl' : 'sysctls');
  }
}

/** By the list that they are in: keys that a network namespace of this kernel has so from the start. */
const defaultKeysByList = new Map<string, ReadonlySet<string>>();

/**
 * All sysctls of a node, in order, in its new network namespace: what the first one with the same list had already when its
 * turn came is not written again.
 */
export function setInitialSysctls(
  sysctls: Readonly<Record<string, string>>,
  node: SysctlNode,
  context: LabContext,
): void {
  const list = JSON.stringify(Object.entries(sysctls));
  const knownDefaults = defaultKeysByList.get(list);
  const defaults = new Set<string>();
  for (const [key, value] of Object.entries(sysctls)) {
    if (knownDefaults?.has(key) === true) continue;
    if (knownDefaults === undefined && isNetworkSysctl(key) && hasSysctl(key, value))
      defaults.add(key);
    else setSysctl(key, value, node, context);
  }
  if (knownDefaults === undefined) defaultKeysByList.set(list, defaults);
}

/** A network namespace has its own; every other one is the machine's, and a path that climbs is no sysctl at all. */
export function isNetworkSysctl(key: string): boolean {
  const [, , , first, ...rest] = sysctlPath(key).split('/');
  return first === 'net' && rest.every((part) => !['', '.', '..'].includes(part));
}

/** Several numbers of one value are written with spaces and read with tabs. */
export function hasSysctl(key: string, value: string): boolean {
  try {
    return readFileSync(sysctlPath(key), 'utf8').trim().replaceAll(/\s+/g, ' ') === value;
  } catch {
    return false;
  }
}

/** Interface names may hold dots ('eth1.10'), which sysctl(8) writes with a slash, so paths are taken as well. */
function sysctlPath(key: string): string {
  return `/proc/sys/${key.includes('/') ? key : key.replaceAll('.', '/')}`;
}
