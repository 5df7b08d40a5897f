import type { HostEntry } from '../../../model/topology/container/container-mounts.ts';

/** The user's file system. */
export interface HostFiles {
  /** Resolves the symbolic links in the part of the path that exists. */
  resolve(path: string): string;
  inspect(path: string): HostPathContent;
}

export interface HostPathContent {
  readonly type: 'file' | 'directory' | 'special' | 'missing';
  readonly entries: readonly HostEntry[];
  /** The absolute paths whose content is not copied. */
  readonly omitted: readonly { readonly path: string; readonly reason: 'git' | 'reports' | 'special' | 'unreadable' }[];
  /** Why the path cannot be copied at all. */
  readonly problem?: string;
}
