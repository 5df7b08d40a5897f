import { images } from '../service/registry.ts';
import { DEFAULT_RELEASE, RELEASES, type DebianRelease } from '../service/release.ts';
import type { ImageDefinition } from '../service/service.ts';

/** What our own images are made of: Debian packages, one layer for each image over a base that all share. */

/** The name of the layer below all others; it is also the root of the embedded kernel's guest. */
export const BASE_IMAGE = 'base';

/** What the engine runs on in the embedded kernel: no image of a node. */
export const ENGINE_IMAGE = 'engine';

interface ImageRecipe {
  readonly about: string;
  /** Debian packages on top of the base; none: the image is the base */
  readonly packages: readonly string[];
  readonly mainPackage?: ImageDefinition['mainPackage'] | undefined;
  readonly lockedAlone?: ImageDefinition['lockedAlone'] | undefined;
}

/** Every file tree of ours, by name: those of src/service, and what is below them. BASE has what Debian calls essential as well. */
export const RECIPES: Readonly<Record<string, ImageRecipe>> = {
  [BASE_IMAGE]: {
    about: 'the base of all other images, with network diagnostic tools',
    packages: [
      'bind9-dnsutils',
      'bridge-utils',
      'busybox',
      'conntrack',
      'curl',
      'dnsmasq-base',
      'ethtool',
      'fping',
      'ifupdown',
      'iperf3',
      'iproute2',
      'iptables',
      'iputils-arping',
      'iputils-ping',
      'iputils-tracepath',
      'jq',
      // of the fault clock-skew, as strace is of disk-slow
      'libfaketime',
      'libnftables1',
      'libstdc++6',
      'mount',
      'net-tools',
      'netcat-openbsd',
      'nftables',
      'procps',
      'psmisc',
      'python3',
      'socat',
      'strace',
      'tcpdump',
      'traceroute',
      'util-linux',
      'wget',
    ],
  },
  [ENGINE_IMAGE]: {
    about: 'the Node.js runtime for the engine in the embedded kernel',
    packages: [],
  },
  ...Object.fromEntries(
    Object.values(images).map(({ name, about, packages, mainPackage, lockedAlone }) => [
      name,
      { about, packages, mainPackage, lockedAlone },
    ]),
  ),
};

/** One of ours as people write it: 'frr', or 'frr@trixie'. */
export interface BuiltInImageName {
  readonly name: string;
  readonly release: DebianRelease;
}

/** undefined for what is none of ours */
export function parseBuiltInName(text: string): BuiltInImageName | undefined {
  const [name = '', release = DEFAULT_RELEASE, ...rest] = text.split('@');
  const isRelease = (value: string): value is DebianRelease =>
    RELEASES.some((known) => known === value);
  if (!Object.hasOwn(RECIPES, name) || !isRelease(release) || rest.length > 0) return undefined;
  return { name, release };
}
