import { parseImageReference, getRepository } from './image-reference.ts';

/** Repositories of images that are made on Alpine, or of busybox, without saying so in their names. */
const BUSYBOX_REPOSITORIES: readonly string[] = [
  ...['busybox', 'netshoot', 'network-multitool'],
  ...['frrouting/frr', 'osixia/keepalived', 'curlimages/curl'],
];

/**
 * Whether `sh` is that of busybox in the image of that name, as in all that are made on Alpine: it knows `[[`, `pipefail` and
 * `echo -e`, which Debian's does not.
 */
export function hasBusyboxShell(reference: string): boolean {
  if (reference === '') return false;
  const name = getRepository(reference);
  if (/alpine/.test(`${name}:${parseImageReference(reference).tag}`)) return true;
  return (
    BUSYBOX_REPOSITORIES.includes(name) ||
    BUSYBOX_REPOSITORIES.includes(name.split('/').at(-1) ?? '')
  );
}
