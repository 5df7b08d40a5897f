import { parseImageReference, getRepository } from './image-reference.ts';

/** Repositories whose images use BusyBox but do not have "alpine" in their names. */
const BUSYBOX_REPOSITORIES: readonly string[] = [
  ...['busybox', 'netshoot', 'network-multitool'],
  ...['frrouting/frr', 'osixia/keepalived', 'curlimages/curl'],
];

/**
 * Checks whether the image's `sh` is BusyBox, as in all Alpine images. Unlike Debian's `sh`, it supports `[[`,
 * `pipefail` and `echo -e`.
 */
export function hasBusyboxShell(reference: string): boolean {
  if (reference === '') return false;
  const name = getRepository(reference);
  if (/alpine/.test(`${name}:${parseImageReference(reference).tag}`)) return true;
  return BUSYBOX_REPOSITORIES.includes(name) || BUSYBOX_REPOSITORIES.includes(name.split('/').at(-1) ?? '');
}
