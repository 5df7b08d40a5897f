import { images } from '../../model/service/registry.ts';
import { DEFAULT_RELEASE, RELEASES, type DebianRelease } from '../../model/service/release.ts';
import type { ImageDefinition } from '../../model/service/service.ts';

/** The base of all other built-in images. It is also the root file system of the embedded kernel. */
export const BASE_IMAGE = 'base';

/** The image that provides the engine's Node.js in the embedded kernel. Nodes do not use it. */
export const ENGINE_IMAGE = 'engine';

interface ImageRecipe {
  /** The Debian packages on top of the base. If there are none, the image is the base. */
  readonly packages: readonly string[];
  readonly mainPackage?: ImageDefinition['mainPackage'] | undefined;
  readonly hasOwnLockFile?: ImageDefinition['hasOwnLockFile'] | undefined;
}

/**
 * The recipes of all built-in images. Each is one layer of Debian packages on the shared base, which also has Debian's
 * essential packages.
 */
export const RECIPES: Readonly<Record<string, ImageRecipe>> = {
  [BASE_IMAGE]: {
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
      // The engine's Node.js needs libatomic1 and libstdc++6.
      'libatomic1',
      // The `clock-skew` fault needs libfaketime, and `disk-slow` needs strace.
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
  // The Node.js runtime for the engine in the embedded kernel.
  [ENGINE_IMAGE]: { packages: [] },
  ...Object.fromEntries(Object.values(images).map((image) => [image.name, image])),
};

/** A parsed name such as 'frr' or 'frr@trixie'. */
export interface BuiltInImageName {
  readonly name: string;
  readonly release: DebianRelease;
}

/** Returns undefined if the text does not name a built-in image. */
export function parseBuiltInName(text: string): BuiltInImageName | undefined {
  const [name = '', release = DEFAULT_RELEASE, ...rest] = text.split('@');
  const isRelease = (value: string): value is DebianRelease => RELEASES.some((known) => known === value);
  if (!Object.hasOwn(RECIPES, name) || !isRelease(release) || rest.length > 0) return undefined;
  return { name, release };
}
