/** The storage of an application container. Its writable layer and its volumes last as long as the lab. */
export interface ContainerMounts {
  readonly isRootReadOnly?: true;
  /** The image's volumes are added when the lab starts. */
  readonly list?: readonly ContainerMount[];
  /** The nodes whose mounts this node has too, except at its own targets. A later node overrides an earlier one. */
  readonly inheritsFrom?: readonly { readonly node: string; readonly isReadOnly: boolean }[];
  /** The files that are written once, before the first start. */
  readonly files?: readonly ContainerFile[];
}

export type ContainerMount = VolumeMount | TmpfsMount;

/** A volume, or a part of it. If the node has a bind with the same target, that bind is the first content. */
export interface VolumeMount {
  readonly type: 'volume';
  /** A normalized absolute path, which may lead through symbolic links. */
  readonly target: string;
  /** All mounts with this name show the same files. */
  readonly volume: string;
  readonly subpath?: string;
  readonly isReadOnly?: true;
  readonly isFile?: true;
  /** Set if an empty volume gets the content and the owner that the target has in the image. */
  readonly copiesImage?: true;
  /** Set if the volume stands for a host path. A missing `subpath` is then created as a directory. */
  readonly hostEntries?: readonly HostEntry[];
  /** Set for a volume that loses its content when its last container stops. */
  readonly tmpfsOptions?: string;
  /** Set if another container that keeps running mounts the volume. */
  readonly isShared?: true;
}

/** A directory that is empty at each start. */
export interface TmpfsMount {
  readonly type: 'tmpfs';
  readonly target: string;
  /** The options of mount(8). A later option overrides an earlier one. */
  readonly options: string;
}

/**
 * The part of a bound host path that its copy in the run directory lacks: a symbolic link, a directory without its
 * content, or an owner that differs from that of the parent directory.
 */
export interface HostEntry {
  /** Relative to the bound path, which is ''. */
  readonly path: string;
  readonly uid: number;
  readonly gid: number;
  readonly linkTarget?: string;
  readonly emptyDirectoryMode?: number;
}

export interface ContainerFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
  /** Default: root. As in `docker cp --archive`, the container's user replaces these IDs if it has a user. */
  readonly owner?: { readonly uid: number; readonly gid: number };
  readonly isSecret?: true;
}

/** Returns the directories in which a container can keep data, except for its root and its image's volumes. */
export function listDataVolumes({ list = [] }: ContainerMounts = {}): readonly VolumeMount[] {
  return list
    .filter((mount) => mount.type === 'volume')
    .filter(({ isReadOnly, isFile, tmpfsOptions }) => !isReadOnly && !isFile && tmpfsOptions === undefined);
}

/** Returns the mount with the longest target that contains a path. */
export function findContainerMount<T extends { readonly target: string }>(
  mounts: readonly T[],
  path: string,
): T | undefined {
  return mounts
    .filter(({ target }) => `${path}/`.startsWith(`${target}/`))
    .sort((a, b) => a.target.length - b.target.length)
    .at(-1);
}
