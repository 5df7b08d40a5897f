import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { formatLowerdirOption } from './attribute-layer.ts';
import type { StoreWorkspace } from '../store/store-workspace.ts';

/**
 * Mounts an overlay at `directory`/merged. Changes go to `directory`/upper.
 * @param lower The lower directories, topmost first.
 */
export function mountOverlay(
  { isRoot }: Pick<StoreWorkspace, 'isRoot'>,
  directory: string,
  lower: readonly string[],
): void {
  const pathTo = (name: string): string => join(directory, name);
  for (const name of ['upper', 'work', 'merged']) mkdirSync(pathTo(name), { recursive: true });
  const options = [
    ...[formatLowerdirOption(lower), `upperdir=${pathTo('upper')}`, `workdir=${pathTo('work')}`],
    ...['redirect_dir=off', 'metacopy=off', 'index=off'],
    ...(isRoot ? [] : ['userxattr']),
  ];
  libc.mount('overlay', pathTo('merged'), 'overlay', 0, options.join(','));
}
