import type { TopologyBind, TopologyNode } from '../lab/topology.ts';
import { images } from './registry.ts';
import type { BoundFiles, ImageDefinition, ImageStartPlan } from './service.ts';

/** A daemon that is started on any node which has its package, where the lab binds its configuration. */
interface AddedDaemon {
  /** what starts it is what starts it in this image of ours */
  readonly image: ImageDefinition;
  /** any of them will do */
  readonly packages: readonly string[];
  /** its configuration, where Debian has it first */
  readonly files: readonly string[];
  /** whatever is bound in there is its configuration as well */
  readonly directory?: string;
}

const { bird, frr, haproxy, keepalived, nginx } = images;

/** Databases and clusters are none: an image of theirs may have other packages beside it. */
const DAEMONS: readonly AddedDaemon[] = [
  defineDaemon(frr, { packages: ['frr'], files: ['/etc/frr/daemons'] }),
  defineDaemon(bird, {
    packages: ['bird2'],
    files: ['/etc/bird/bird.conf', '/etc/bird.conf', '/usr/local/etc/bird.conf'],
  }),
  defineDaemon(nginx, {
    packages: ['nginx-light', 'nginx', 'nginx-core', 'nginx-full', 'nginx-extras'],
    files: ['/etc/nginx/nginx.conf'],
    directory: '/etc/nginx/conf.d',
  }),
  defineDaemon(haproxy, {
    packages: ['haproxy'],
    files: ['/etc/haproxy/haproxy.cfg', '/usr/local/etc/haproxy/haproxy.cfg'],
  }),
  defineDaemon(keepalived, {
    packages: ['keepalived'],
    files: ['/etc/keepalived/keepalived.conf'],
  }),
];

function defineDaemon(
  image: ImageDefinition | undefined,
  daemon: Omit<AddedDaemon, 'image'>,
): AddedDaemon {
  if (image === undefined) throw new RangeError(`no image starts ${daemon.packages.join()}`);
  return { image, ...daemon };
}

/** What a node runs: its image, and the daemons of its added packages. undefined: `mappedImage` is none of ours. */
export function getNodeImageDefinition({
  mappedImage,
  packages,
}: Pick<TopologyNode, 'mappedImage' | 'packages'>): ImageDefinition | undefined {
  const image = images[mappedImage];
  return image && withAddedDaemons(image, packages);
}

/** An image of ours with other Debian packages beside its own. */
export function withAddedDaemons(
  image: ImageDefinition,
  packages: readonly string[] = [],
): ImageDefinition {
  const added = addedDaemons(image, packages);
  if (added.length === 0) return image;
  const others = added.map((daemon) => daemon.image);
  const directories = [image, ...others].flatMap((each) => each.privateDirectories);
  return {
    ...image,
    level: 'pid',
    takes: {
      memoryMb: sum(
        [image, ...others].map(({ takes }) => takes?.memoryMb ?? DEFAULT_FOOTPRINT.memoryMb),
      ),
      processes: sum(
        [image, ...others].map(({ takes }) => takes?.processes ?? DEFAULT_FOOTPRINT.processes),
      ),
    },
    programs: [image, ...others].flatMap((each) => each.programs),
    privateDirectories: [...new Map(directories.map((each) => [each.path, each])).values()],
    sysctls: Object.assign({}, ...others.map((each) => each.sysctls), image.sysctls) as Record<
      string,
      string
    >,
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

/** An image may start such a daemon itself. */
function isStartedBy(imageStart: ImageStartPlan, other: ImageStartPlan): boolean {
  const names = imageStart.services.map(({ name }) => name);
  return other.services.some(({ name }) => names.includes(name));
}

const DEFAULT_FOOTPRINT = { memoryMb: 8, processes: 3 };

function sum(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}

function addedDaemons(image: ImageDefinition, packages: readonly string[]): readonly AddedDaemon[] {
  return DAEMONS.filter(
    (daemon) => daemon.image !== image && daemon.packages.some((name) => packages.includes(name)),
  );
}

function isConfigured(
  { files: paths, directory }: AddedDaemon,
  binds: readonly TopologyBind[],
  files: BoundFiles,
): boolean {
  return (
    paths.some((path) => files(path) !== undefined) ||
    (directory !== undefined && binds.some(({ target }) => isWithin(directory, target)))
  );
}

function isWithin(directory: string, path: string): boolean {
  return path.replace(/\/$/, '') === directory || path.startsWith(`${directory}/`);
}

/** An added daemon that nothing configures. */
export interface IdleDaemon {
  readonly name: string;
  /** what would configure it */
  readonly file: string;
}

/** Daemons of added packages that are not started, because the lab binds no configuration of theirs. */
export function findIdleDaemons(
  image: ImageDefinition,
  packages: readonly string[],
  binds: readonly TopologyBind[],
): readonly IdleDaemon[] {
  return addedDaemons(image, packages)
    .filter(({ files, directory }) => {
      const paths = directory === undefined ? files : [...files, directory];
      return !binds.some(({ target }) =>
        paths.some((path) => isWithin(target.replace(/\/$/, ''), path) || isWithin(path, target)),
      );
    })
    .map(({ image: { name }, files }) => ({ name, file: files[0] ?? '' }));
}

/** A configuration that the lab binds for a daemon which the node does not have. */
export interface MissingDaemon {
  readonly name: string;
  /** as it is bound */
  readonly target: string;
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
    return bound ? [{ name: daemon.image.name, target: bound.target, package: name }] : [];
  });
}

/** A file of it, or the directory that is its own. */
function isConfigurationOf({ image, files, directory }: AddedDaemon, target: string): boolean {
  const path = target.replace(/\/$/, '');
  if (files.includes(path) || path === `/etc/${image.name}`) return true;
  return directory !== undefined && isWithin(directory, path);
}

/** What the first one writes is there in the end. */
function mergeStartPlans(starts: readonly ImageStartPlan[]): ImageStartPlan {
  return {
    files: Object.assign({}, ...starts.toReversed().map(({ files }) => files)) as Record<
      string,
      string
    >,
    setUp: starts.flatMap(({ setUp }) => setUp),
    services: starts.flatMap(({ services }) => services),
    configure: starts.flatMap(({ configure }) => configure),
  };
}
