import { bird } from './bird.ts';
import { bridge } from './bridge.ts';
import { corosync } from './corosync.ts';
import { etcdImage } from './etcd.ts';
import { firewall } from './firewall.ts';
import { frr } from './frr.ts';
import { haproxy } from './haproxy.ts';
import { keepalived } from './keepalived.ts';
import { linux } from './linux.ts';
import { mariadbImage } from './mariadb.ts';
import { nginx } from './nginx.ts';
import { openvswitch } from './openvswitch.ts';
import { qnetd } from './qnetd.ts';
import { postgresImage } from './postgres.ts';
import { redisImage } from './redis.ts';
import { getRepository } from './image-reference.ts';
import type { ImageDefinition } from './service.ts';
import { multitool, toolsImage } from './tool-images.ts';

export { sysctlBaseline } from './sysctl.ts';

/** Every image of ours, by name; src/image/recipes.ts has their file trees from here. */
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

/** An image that none of ours stands for, in a container: what it starts is its own affair. */
export const foreignImage: ImageDefinition = {
  ...linux,
  ...{ name: '', about: 'an unmodified image', standsFor: [], level: 'pid' },
  ...{ packages: [], programs: [], privateDirectories: [] },
};

/** The name space of our own images: `image: chaos/frr`, which a Docker has from `chaos lab images build`. */
const BUILT_IN_NAMESPACE = 'chaos';

/** Names of ours that mean the same in anybody's name space: acme/frr. */
const NAMES_IN_ANY_NAMESPACE: readonly string[] = ['frr', 'keepalived'];

export interface ImageMatch {
  readonly image: ImageDefinition;
  /** ours; false: a public image that ours stands for, so that versions may differ */
  readonly exact: boolean;
}

/**
 * The image of ours that an `image:` of a lab file means: `frr`, `chaos/frr:1`, `quay.io/frrouting/frr:10.5.1`, ...
 * undefined where we have none.
 */
export function findBuiltInImage(reference: string): ImageMatch | undefined {
  const name = getRepository(reference);
  const exactMatch = Object.entries(images).find(
    ([key]) => name === key || name === `${BUILT_IN_NAMESPACE}/${key}`,
  );
  if (exactMatch !== undefined) return { image: exactMatch[1], exact: true };
  // a name without a slash also stands for somebody's own build of it: acme/netshoot
  const last = name.split('/').at(-1) ?? '';
  const candidates = Object.values(images);
  const image =
    candidates.find(({ standsFor }) => standsFor.includes(name)) ??
    candidates.find((candidate) => candidate.standsFor.includes(last)) ??
    candidates.find(
      (candidate) => candidate.name === last && NAMES_IN_ANY_NAMESPACE.includes(last),
    );
  return image && { image, exact: false };
}

/** Every name that `imageFor` knows, for near names. */
export function listKnownImageNames(): readonly string[] {
  return Object.values(images).flatMap((image) => [
    image.name,
    `${BUILT_IN_NAMESPACE}/${image.name}`,
    ...image.standsFor,
  ]);
}
