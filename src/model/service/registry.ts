import { bird } from './daemons/bird.ts';
import { bridge } from './daemons/bridge.ts';
import { corosync } from './daemons/corosync.ts';
import { etcdImage } from './daemons/etcd.ts';
import { firewall } from './daemons/firewall.ts';
import { frr } from './daemons/frr.ts';
import { haproxy } from './daemons/haproxy.ts';
import { keepalived } from './daemons/keepalived.ts';
import { linux } from './daemons/linux.ts';
import { mariadbImage } from './daemons/mariadb.ts';
import { nginx } from './daemons/nginx.ts';
import { openvswitch } from './daemons/openvswitch.ts';
import { qnetd } from './daemons/qnetd.ts';
import { postgresImage } from './daemons/postgres.ts';
import { redisImage } from './daemons/redis.ts';
import { getRepository } from './image-reference.ts';
import type { ImageDefinition } from './service.ts';
import { multitool, toolsImage } from './tool-images.ts';

/** All built-in images by name. src/lab/image/recipes.ts derives their root file systems from this list. */
export const images: Readonly<Record<string, ImageDefinition>> = {
  linux,
  tools: toolsImage,
  multitool,
  bridge,
  openvswitch,
  frr,
  keepalived,
  firewall,
  bird,
  nginx,
  haproxy,
  etcd: etcdImage,
  corosync,
  qnetd,
  postgres: postgresImage,
  redis: redisImage,
  mariadb: mariadbImage,
};

/**
 * The definition used for a foreign image: a third-party image that no built-in image replaces. Such an image starts
 * its own services.
 */
export const thirdPartyImage: ImageDefinition = {
  ...linux,
  name: '',
  about: 'an unmodified image',
  isolation: 'pid',
  programs: [],
};

/** The namespace of the built-in images, as in `image: chaos/frr`. `chaos lab images build` tags them with it. */
const BUILT_IN_NAMESPACE = 'chaos';

/** Names that map to a built-in image in any namespace, such as acme/frr. */
const NAMES_IN_ANY_NAMESPACE: readonly string[] = ['frr', 'keepalived'];

export interface ImageMatch {
  readonly image: ImageDefinition;
  /**
   * True if the reference names the built-in image itself. False if it names a public image that the built-in image
   * replaces, possibly with a different version.
   */
  readonly isExact: boolean;
}

/**
 * Returns the built-in image for a reference such as `frr`, `chaos/frr:1` or `quay.io/frrouting/frr:10.5.1`, if there
 * is one.
 */
export function findBuiltInImage(reference: string): ImageMatch | undefined {
  const name = getRepository(reference);
  const exactMatch = Object.entries(images).find(([key]) => name === key || name === `${BUILT_IN_NAMESPACE}/${key}`);
  if (exactMatch !== undefined) return { image: exactMatch[1], isExact: true };
  // An alias (`replaces`) without a slash matches in any namespace, such as acme/netshoot.
  const baseName = name.split('/').at(-1) ?? '';
  const candidates = Object.values(images);
  const image =
    candidates.find(({ replaces }) => replaces.includes(name)) ??
    candidates.find((candidate) => candidate.replaces.includes(baseName)) ??
    candidates.find((candidate) => candidate.name === baseName && NAMES_IN_ANY_NAMESPACE.includes(baseName));
  return image && { image, isExact: false };
}

/** Returns every name that `findBuiltInImage` knows, for suggestions. */
export function listKnownImageNames(): readonly string[] {
  return Object.values(images).flatMap((image) => [
    image.name,
    `${BUILT_IN_NAMESPACE}/${image.name}`,
    ...image.replaces,
  ]);
}
