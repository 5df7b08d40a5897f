import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { listSourceFiles } from '../../../input/netlab/source-files.ts';
import type { IgnoredSetting, Topology } from '../../../model/topology/topology.ts';
import { readTextFileIfExists } from '../../../base/linux/fs/text-file.ts';

/** A checkout writes its files in any order. */
const CHECKOUT_MS = 2000;

/** Returns a notice if the topology from which netlab created a lab was edited afterwards. */
export function findNewerNetlabSource({ file, nodes }: Topology): readonly IgnoredSetting[] {
  if (nodes.every(({ provisioning }) => provisioning === undefined)) return [];
  const [name] = listSourceFiles(dirname(file), readTextFileIfExists);
  const [source, lab] = [join(dirname(file), name), file].map((path) => statSync(path, { throwIfNoEntry: false }));
  if (source === undefined || lab === undefined || source.mtimeMs <= lab.mtimeMs + CHECKOUT_MS) return [];
  const message = `${name} is newer than ${basename(file)}, so its latest changes may be missing; run: netlab create ${name}`;
  return [{ key: 'netlab', message, position: { file, line: 1, column: 1 } }];
}
