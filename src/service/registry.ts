import { bird } from './bird.ts';
import { bridge } from './bridge.ts';
import { corosync } from './corosync.ts';
import { etcd } from './etcd.ts';
import { firewall } from './firewall.ts';
import { frr } from './frr.ts';
import { haproxy } from './haproxy.ts';
import { keepalived } from './keepalived.ts';
import { linux } from './linux.ts';
import { mariadb } from './mariadb.ts';
import { nginx } from './nginx.ts';
import { openvswitch } from './openvswitch.ts';
import { qnetd } from './qnetd.ts';
import { postgres } from './postgres.ts';
import { redis } from './redis.ts';
import { repositoryOf } from './reference.ts';
import type { Image } from './service.ts';
import { multitool, tools } from './tool-box.ts';

export { sysctlBaseline } from './sysctl.ts';

/** Every image of ours, by name; src/image/recipes.ts has their file trees from here. */
export const images: Readonly<Record<string, Image>> = {
  linux,
  tools,
  multitool,
  bridge,
  openvswitch,
  frr,
  keepalived,
  firewall,
  bird,
  nginx,
  haproxy,
  etcd,
  corosync,
  qnetd,
  postgres,
  redis,
  mariadb,
};

/** An image that none of ours stands for, in a container: what it starts is its own affair. */
export const foreignImage: Image = {
  ...linux,
  ...{ name: '', about: 'an unmodified image', standsFor: [], level: 'pid' },
  ...{ packages: [], programs: [], privateDirectories: [] },
};

/** The name space of our own images: `image: chaos/frr`, which a Docker has from `chaos lab images build`. */
const OURS = 'chaos';

/** Names of ours that mean the same in anybody's name space: acme/frr. */
const ANYBODYS: readonly string[] = ['frr', 'keepalived'];

export interface ImageMatch {
  readonly image: Image;
  /** ours; false: a public image that ours stands for, so that versions may differ */
  readonly exact: boolean;
}

/**
 * The image of ours that an `image:` of a lab file means: `frr`, `chaos/frr:1`, `quay.io/frrouting/frr:10.5.1`, ...
 * undefined where we have none.
 */
export function imageFor(reference: string): ImageMatch | undefined {
  const name = repositoryOf(reference);
  const own = Object.entries(images).find(([key]) => name === key || name === `${OURS}/${key}`);
  if (own !== undefined) return { image: own[1], exact: true };
  // a name without a slash also stands for somebody's own build of it: acme/netshoot
  const last = name.split('/').at(-1) ?? '';
  const candidates = Object.values(images);
  const image =
    candidates.find(({ standsFor }) => standsFor.includes(name)) ??
    candidates.find((candidate) => candidate.standsFor.includes(last)) ??
    candidates.find((candidate) => candidate.name === last && ANYBODYS.includes(last));
  return image && { image, exact: false };
}

/** Every name that `imageFor` knows, for near names. */
export function imageNames(): readonly string[] {
  return Object.values(images).flatMap((image) => [
    image.name,
    `${OURS}/${image.name}`,
    ...image.standsFor,
  ]);
}
