import { posix } from 'node:path';
import { appendTo } from '../../../base/collections/maps.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { isAtOrBelow } from '../../../model/service/disks.ts';
import type {
  ContainerFile,
  ContainerMount,
  ContainerMounts,
  VolumeMount,
} from '../../../model/topology/container/container-mounts.ts';
import type { TopologyBind } from '../../../model/topology/topology.ts';
import type { ComposeMount } from '../project.ts';
import type { HostFiles } from './host-files.ts';
import { HostPathChecker, type HostPath } from './host-paths.ts';
import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

/** A host path gets its volume only when the host paths of all services are known. */
type PlannedMount = ContainerMount | (Omit<VolumeMount, 'type' | 'volume'> & { type: 'host'; host: HostPath });

const NO_FILES: HostFiles = { resolve: (path) => path, inspect: () => ({ type: 'missing', entries: [], omitted: [] }) };
const DEFAULT_SHM_BYTES = 64 * 2 ** 20;
const TMPFS_DEFAULTS = 'noexec,nosuid,nodev';
const TMPFS_OPTION =
  /^(?:r[ow]|(?:no)?(?:exec|suid|dev)|(?:no|rel)atime|defaults|(?:size|nr_inodes)=\d+[kKmMgG%]?|mode=[0-7]+|[ug]id=\d+|)$/u;

/** Returns the volumes, binds, secrets and configs of each node. */
export function translateMounts(
  replicas: readonly ServiceReplica[],
  translation: Translation,
  hostFiles = NO_FILES,
): ReadonlyMap<string, NodeFields> {
  const reader = new MountReader(replicas, translation, new HostPathChecker(translation, hostFiles));
  const planned = replicas.map((replica) => ({ replica, ...reader.read(replica) }));
  const hostPaths = new Map(
    planned.flatMap(({ list }) => list.flatMap((m) => ('host' in m ? [[m.host.path, m.host]] : []))),
  );
  const hostVolumes = new Map<string, string>();
  const toMount = (mount: PlannedMount): ContainerMount => {
    if (mount.type !== 'host') return mount;
    const { host, ...rest } = mount;
    // One volume holds a bound directory and all bound paths below it. Its name must not depend on the machine.
    let top = host;
    for (let path = host.path; path !== '/'; path = posix.dirname(path)) top = hostPaths.get(path) ?? top;
    const volume = hostVolumes.getOrInsertComputed(top.path, () => `host path ${hostVolumes.size + 1}`);
    const subpath = top.type === 'file' ? 'file' : posix.relative(top.path, host.path);
    return {
      ...rest,
      type: 'volume',
      volume,
      ...(subpath !== '' && { subpath }),
      ...(host.type === 'file' && { isFile: true }),
      hostEntries: host.entries,
    };
  };
  const nodes = planned.map(({ list, ...rest }) => ({ ...rest, list: list.map(toMount), binds: list.flatMap(toBind) }));
  const isShared = createSharingCheck(nodes);
  return new Map(
    nodes.map(({ replica: { node }, binds, list, ...rest }) => {
      const marked = list.map((m) =>
        m.type === 'volume' && isShared(node, m) ? { ...m, isShared: true as const } : m,
      );
      return [node, { binds, mounts: { ...rest, list: marked } }];
    }),
  );
}

function toBind(mount: PlannedMount): TopologyBind[] {
  if (mount.type !== 'host') return [];
  const { path, type, omitted } = mount.host;
  if (type === 'missing' || omitted.some((each) => each.path === path)) return [];
  const source = type === 'directory' ? `${path}/` : path;
  return [{ source, target: mount.target, readOnly: mount.isReadOnly === true }];
}

/** A job that others wait for does not count as a user of a volume, because it has ended when the lab is ready. */
function createSharingCheck(
  nodes: readonly (ContainerMounts & { readonly replica: ServiceReplica })[],
): (node: string, mount: VolumeMount) => boolean {
  const dependencies = nodes.flatMap(({ replica }) => Object.entries(replica.service.depends_on ?? {}));
  const jobs = new Set(dependencies.flatMap(([name, { condition }]) => (condition.includes('completed') ? name : [])));
  const users = new Map<string, string[]>();
  const lenders = new Set<string>();
  for (const { replica, list = [], inheritsFrom = [] } of nodes) {
    if (jobs.has(replica.serviceName)) continue;
    for (const mount of list) if (mount.type === 'volume') appendTo(users, mount.volume, replica.node);
    for (const { node } of inheritsFrom) lenders.add(node);
  }
  return (node, { volume }) => lenders.has(node) || users.get(volume)?.some((user) => user !== node) === true;
}

class MountReader {
  readonly #replicas: readonly ServiceReplica[];
  readonly #translation: Translation;
  readonly #hostPaths: HostPathChecker;

  constructor(replicas: readonly ServiceReplica[], translation: Translation, hostPaths: HostPathChecker) {
    this.#replicas = replicas;
    this.#translation = translation;
    this.#hostPaths = hostPaths;
  }

  read(replica: ServiceReplica): Omit<ContainerMounts, 'list'> & { readonly list: readonly PlannedMount[] } {
    const { service, path, node } = replica;
    const mounts = new Map<string, PlannedMount>();
    const add = (mount: PlannedMount | undefined): unknown => mount && mounts.set(mount.target, mount);
    const shmOptions = `mode=1777,size=${service.shm_size || DEFAULT_SHM_BYTES}`;
    add(this.#readTmpfs('/dev/shm', shmOptions, path));
    // As in Compose, a mount of `volumes` replaces a secret or a config at the same target.
    const files = (['configs', 'secrets'] as const).flatMap((key) => this.#readFileObjects(replica, key, add));
    service.volumes?.forEach((mount, index) => add(this.#readMount(node, mount, [...path, 'volumes', index])));
    service.tmpfs?.forEach((text, index) => {
      const [target = '', options = ''] = text.split(':');
      add(this.#readTmpfs(target, options, [...path, 'tmpfs', index]));
    });
    const inheritsFrom = (service.volumes_from ?? []).flatMap((text, index) =>
      this.#readVolumesFrom(text, [...path, 'volumes_from', index]),
    );
    return {
      list: [...mounts.values()],
      ...(service.read_only === true && { isRootReadOnly: true }),
      ...(files.length > 0 && { files }),
      ...(inheritsFrom.length > 0 && { inheritsFrom }),
    };
  }

  #refuse(at: YamlPath, message: string, expected: string): undefined {
    this.#translation.refuse(at, { message, expected });
  }

  #readTarget(text: string, at: YamlPath): string {
    const target = posix.resolve('/', text);
    if (target === '/' || target === '/dev' || ['/proc', '/sys'].some((each) => isAtOrBelow(target, each))) {
      this.#refuse(at, `cannot mount anything at ${target}`, 'a path other than /, /dev, and those in /proc and /sys');
    }
    return target;
  }

  #checkTmpfsOptions(options: string, at: YamlPath): string {
    const unknown = options.split(',').find((option) => !TMPFS_OPTION.test(option));
    const expected = 'size, mode, uid, gid, nr_inodes, ro, exec, suid or dev';
    if (unknown !== undefined) this.#refuse(at, `the tmpfs option '${unknown}' is not supported`, expected);
    return options;
  }

  #readTmpfs(target: string, options: string, at: YamlPath): PlannedMount {
    const all = `${TMPFS_DEFAULTS},${this.#checkTmpfsOptions(options, at)}`;
    return { type: 'tmpfs', target: this.#readTarget(target, at), options: all };
  }

  #readHostPath(source: string, target: string, isCreated: boolean, isReadOnly: boolean, at: YamlPath) {
    const host = this.#hostPaths.check(
      posix.resolve(this.#translation.project.directory, source),
      at,
      isCreated,
      isReadOnly,
    );
    return (
      host && ({ type: 'host', host, target: this.#readTarget(target, at), ...(isReadOnly && { isReadOnly }) } as const)
    );
  }

  #readMount(node: string, mount: ComposeMount, at: YamlPath): PlannedMount | undefined {
    const { type, source = '', target, read_only: isReadOnly = false, tmpfs } = mount;
    if (type === 'volume') return this.#readVolume(node, mount, at);
    if (type === 'bind') {
      const isCreated = mount.bind?.create_host_path !== false;
      return this.#readHostPath(source, target, isCreated, isReadOnly, at);
    }
    if (type !== 'tmpfs') return this.#refuse(at, `the mount type '${type}' is not supported`, 'volume, bind or tmpfs');
    const options = [
      tmpfs?.size && `size=${tmpfs.size}`,
      tmpfs?.mode && `mode=${tmpfs.mode.toString(8)}`,
      isReadOnly && 'ro',
    ];
    return this.#readTmpfs(target, options.filter(Boolean).join(','), at);
  }

  #readVolume(node: string, mount: ComposeMount, at: YamlPath): PlannedMount | undefined {
    const { source = '', read_only: isReadOnly = false, volume: { nocopy = false, subpath = '' } = {} } = mount;
    const target = this.#readTarget(mount.target, at);
    const definition = this.#translation.project.model.volumes?.[source];
    const { name = `${node}:${target}`, driver = 'local', driver_opts: options = {}, external } = definition ?? {};
    const keyOf = (key: string): YamlPath => ['volumes', source, key];
    if (/^\/|(?:^|\/)\.\.(?:\/|$)/u.test(subpath))
      return this.#refuse(at, `invalid subpath '${subpath}'`, 'a path inside the volume');
    if (driver !== 'local')
      return this.#refuse(keyOf('driver'), `the volume driver '${driver}' is not supported`, 'local');
    if (external === true)
      this.#translation.notify(keyOf('external'), 'external', `the external volume ${name} starts empty`);
    const copy = !nocopy && { copiesImage: true as const };
    const volume = {
      type: 'volume',
      target,
      volume: name,
      ...(subpath !== '' && { subpath }),
      ...(isReadOnly && { isReadOnly }),
    } as const;
    const { type, device, o = '' } = options;
    if (Object.keys(options).length === 0) return { ...volume, ...copy };
    if (type === 'tmpfs') return { ...volume, tmpfsOptions: this.#checkTmpfsOptions(o, keyOf('driver_opts')) };
    const flags = o.split(',');
    if (device === undefined || !flags.some((flag) => /^r?bind$/u.test(flag))) {
      return this.#refuse(
        keyOf('driver_opts'),
        `the options of the volume ${source} are not supported`,
        'type: tmpfs, or o: bind with a device',
      );
    }
    const bound = this.#readHostPath(
      posix.join(device, subpath),
      target,
      false,
      isReadOnly || flags.includes('ro'),
      keyOf('driver_opts'),
    );
    return bound && { ...bound, ...copy };
  }

  #readVolumesFrom(text: string, at: YamlPath): NonNullable<ContainerMounts['inheritsFrom']> {
    const [, isContainer, name, mode] = /^(container:)?(.*?)(?::(r[ow]))?$/u.exec(text) ?? [];
    const lender = this.#replicas.find((each) => (isContainer ? each.containerName : each.serviceName) === name);
    if (lender === undefined) this.#refuse(at, `'${name}' is not a container of this project`, 'the name of a service');
    return lender === undefined ? [] : [{ node: lender.node, isReadOnly: mode === 'ro' }];
  }

  /** Compose binds a `file`, and copies any other content into the container. */
  #readFileObjects(
    { service, path }: ServiceReplica,
    key: 'secrets' | 'configs',
    addMount: (mount: PlannedMount | undefined) => unknown,
  ): ContainerFile[] {
    return (service[key] ?? []).flatMap(({ source, target = source, uid, gid, mode }, index): ContainerFile[] => {
      const at = [...path, key, index];
      const { file, content = '', external } = this.#translation.project.model[key]?.[source] ?? {};
      const filePath = posix.resolve(key === 'secrets' ? '/run/secrets' : '/', target);
      if (external === true) {
        this.#refuse(
          [key, source, 'external'],
          `'${source}' is external, so its content is unknown`,
          'file or environment',
        );
      } else if (file !== undefined) {
        const message = `as in Compose, uid, gid and mode have no effect on ${key} from a file`;
        if ((uid ?? gid ?? mode) !== undefined) this.#translation.notify(at, key, message);
        addMount(this.#readHostPath(file, filePath, false, true, [key, source, 'file']));
      } else if (service.read_only === true && content !== '') {
        this.#refuse(at, `Compose cannot create '${source}' in a read-only service`, `${key} from a file`);
      } else if (!/^\d*$/u.test(`${uid ?? ''}${gid ?? ''}`)) {
        this.#refuse(at, `invalid uid or gid of '${source}'`, 'a number');
      } else if (content !== '') {
        const owner = (uid ?? gid) !== undefined && { owner: { uid: Number(uid ?? 0), gid: Number(gid ?? 0) } };
        const secret = key === 'secrets' && { isSecret: true as const };
        return [{ path: filePath, text: content, mode: Number.parseInt(mode ?? '444', 8), ...owner, ...secret }];
      }
      return [];
    });
  }
}
