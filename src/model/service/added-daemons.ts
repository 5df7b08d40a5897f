import { sumBy } from '../../base/collections/lists.ts';
import type { TopologyBind, TopologyNode } from '../topology/topology.ts';
import { images } from './registry.ts';
import type { BoundFileReader, ImageDefinition, ImageStartPlan } from './service.ts';

/**
 * A daemon that can be added to any node. It starts if the node has its Debian package and mounts a configuration file
 * for it.
 */
interface AddedDaemon {
  /** The built-in image whose start plan is reused. */
  readonly image: ImageDefinition;
  /** Any one of these packages provides the daemon. */
  readonly packages: readonly string[];
  /** The possible configuration files. */
  readonly configFiles: readonly string[];
  /** A directory in which any bound file also counts as configuration. */
  readonly configDirectory?: string;
}

const { bird, frr, haproxy, keepalived, nginx } = images;

/** Databases and cluster daemons are not listed. Use their images, and add other packages to those. */
const DAEMONS: readonly AddedDaemon[] = [
  defineDaemon(frr, { packages: ['frr'], configFiles: ['/etc/frr/daemons'] }),
  defineDaemon(bird, {
    packages: ['bird2'],
    configFiles: ['/etc/bird/bird.conf', '/etc/bird.conf', '/usr/local/etc/bird.conf'],
  }),
  defineDaemon(nginx, {
    packages: ['nginx-light', 'nginx', 'nginx-core', 'nginx-full', 'nginx-extras'],
    configFiles: ['/etc/nginx/nginx.conf'],
    configDirectory: '/etc/nginx/conf.d',
  }),
  defineDaemon(haproxy, {
    packages: ['haproxy'],
    configFiles: ['/etc/haproxy/haproxy.cfg', '/usr/local/etc/haproxy/haproxy.cfg'],
  }),
  defineDaemon(keepalived, { packages: ['keepalived'], configFiles: ['/etc/keepalived/keepalived.conf'] }),
];

function defineDaemon(image: ImageDefinition | undefined, daemon: Omit<AddedDaemon, 'image'>): AddedDaemon {
  if (image === undefined) throw new RangeError(`no image starts ${daemon.packages.join()}`);
  return { image, ...daemon };
}

/**
 * Returns a node's image, including the daemons of its added packages. Returns undefined if `mappedImage` is not a
 * built-in image.
 */
export function getNodeImageDefinition({
  mappedImage,
  packages,
}: Pick<TopologyNode, 'mappedImage' | 'packages'>): ImageDefinition | undefined {
  const image = images[mappedImage];
  return image && withAddedDaemons(image, packages);
}

/** Extends a built-in image with the daemons of added Debian packages. */
export function withAddedDaemons(image: ImageDefinition, packages: readonly string[] = []): ImageDefinition {
  const added = findAddedDaemons(image, packages);
  if (added.length === 0) return image;
  const addedImages = added.map((daemon) => daemon.image);
  const allImages = [image, ...addedImages];
  const directories = allImages.flatMap((each) => each.privateDirectories);
  const footprints = allImages.map(({ footprint }) => footprint ?? DEFAULT_FOOTPRINT);
  return {
    ...image,
    isolation: 'pid',
    footprint: {
      memoryMb: sumBy(footprints, ({ memoryMb }) => memoryMb),
      processes: sumBy(footprints, ({ processes }) => processes),
    },
    programs: allImages.flatMap((each) => each.programs),
    privateDirectories: [...new Map(directories.map((each) => [each.path, each])).values()],
    sysctls: Object.assign({}, ...addedImages.map((each) => each.sysctls), image.sysctls) as Record<string, string>,
    start: (node, links, files) => {
      const imageStart = image.start(node, links, files);
      const daemonStarts = added
        .filter((daemon) => isConfigured(daemon, node.binds, files))
        .map((daemon) => daemon.image.start(node, links, files))
        .filter((start) => !isStartedBy(imageStart, start));
      return mergeStartPlans([imageStart, ...daemonStarts]);
    },
  };
}

/** Checks whether the image already starts the same daemon. */
function isStartedBy(imageStart: ImageStartPlan, other: ImageStartPlan): boolean {
  const names = imageStart.services.map(({ name }) => name);
  return other.services.some(({ name }) => names.includes(name));
}

const DEFAULT_FOOTPRINT = { memoryMb: 8, processes: 3 };

function findAddedDaemons(image: ImageDefinition, packages: readonly string[]): readonly AddedDaemon[] {
  return DAEMONS.filter((daemon) => daemon.image !== image && daemon.packages.some((name) => packages.includes(name)));
}

function isConfigured(
  { configFiles, configDirectory }: AddedDaemon,
  binds: readonly TopologyBind[],
  files: BoundFileReader,
): boolean {
  return (
    configFiles.some((path) => files(path) !== undefined) ||
    (configDirectory !== undefined && binds.some(({ target }) => isWithin(configDirectory, target)))
  );
}

function isWithin(directory: string, path: string): boolean {
  return path.replace(/\/$/, '') === directory || path.startsWith(`${directory}/`);
}

/** An added daemon without a configuration. */
export interface UnconfiguredDaemon {
  readonly name: string;
  /** The file that would configure it. */
  readonly configFile: string;
}

/** Returns the daemons of added packages that do not start, because the lab binds no configuration for them. */
export function findUnconfiguredDaemons(
  image: ImageDefinition,
  packages: readonly string[],
  binds: readonly TopologyBind[],
): readonly UnconfiguredDaemon[] {
  return findAddedDaemons(image, packages)
    .filter(({ configFiles, configDirectory }) => {
      const paths = configDirectory === undefined ? configFiles : [...configFiles, configDirectory];
      return !binds.some(({ target }) =>
        paths.some((path) => isWithin(target.replace(/\/$/, ''), path) || isWithin(path, target)),
      );
    })
    .map(({ image: { name }, configFiles }) => ({ name, configFile: configFiles[0] ?? '' }));
}

/** A daemon whose configuration is bound, but which is not installed in the node. */
export interface MissingDaemon {
  readonly name: string;
  /** The target of the bind. */
  readonly bindTarget: string;
  readonly package: string;
}

export function findMissingDaemons(
  image: ImageDefinition,
  packages: readonly string[],
  binds: readonly TopologyBind[],
): readonly MissingDaemon[] {
  const installed = [...image.packages, ...packages];
  return DAEMONS.flatMap((daemon) => {
    if (daemon.packages.some((name) => installed.includes(name))) return [];
    const bound = binds.find(({ target }) => isConfigurationOf(daemon, target));
    const [name = ''] = daemon.packages;
    return bound ? [{ name: daemon.image.name, bindTarget: bound.target, package: name }] : [];
  });
}

/** Returns the names of the daemons that are installed in a node and whose configuration is bound. */
export function findConfiguredDaemons({ mappedImage, packages = [], binds }: TopologyNode): readonly string[] {
  const installed = [...(images[mappedImage]?.packages ?? []), ...packages];
  return DAEMONS.filter(
    (daemon) =>
      daemon.packages.some((name) => installed.includes(name)) &&
      binds.some(({ target }) => isConfigurationOf(daemon, target) || target.startsWith(`/etc/${daemon.image.name}/`)),
  ).map(({ image }) => image.name);
}

/** Checks whether `target` is a configuration file or directory of the daemon. */
function isConfigurationOf({ image, configFiles, configDirectory }: AddedDaemon, target: string): boolean {
  const path = target.replace(/\/$/, '');
  if (configFiles.includes(path) || path === `/etc/${image.name}`) return true;
  return configDirectory !== undefined && isWithin(configDirectory, path);
}

/** Merges start plans. If several plans write the same file, the first plan wins. */
function mergeStartPlans(startPlans: readonly ImageStartPlan[]): ImageStartPlan {
  return {
    files: Object.assign({}, ...startPlans.toReversed().map(({ files }) => files)) as Record<string, string>,
    setUp: startPlans.flatMap(({ setUp }) => setUp),
    services: startPlans.flatMap(({ services }) => services),
    configure: startPlans.flatMap(({ configure }) => configure),
  };
}
