import type { IgnoredSetting } from '../topology.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from './lab-file.ts';
import { nodeKeys, LAB_FILE_DRIVERS } from './node-keys.ts';
import { hasVendorConfig } from './packages.ts';

/** Returns the node's keys that a driver ignores. A key that all drivers ignore is reported once. */
export function findIgnoredKeys(file: LabFile, node: InheritedNode): readonly IgnoredSetting[] {
  return node.keys().flatMap((key) => {
    const known = nodeKeys[key];
    const definition = node.findDefinition(key);
    if (known === undefined || definition === undefined) return [];
    // chaos does use its own settings under `config`.
    if (key === 'config' && !hasVendorConfig(file, node)) return [];
    const losses = LAB_FILE_DRIVERS.flatMap((driver) => {
      const support = known[driver];
      if (!('ignoredNote' in support)) return [];
      const isSupportedValue =
        support.supportedValue !== undefined &&
        support.supportedValue === definition.text(key)?.text;
      return isSupportedValue ? [] : [{ driver, message: support.ignoredNote }];
    });
    const position = file.positionOf([...definition.path, key], 'key');
    const [first] = losses;
    if (first !== undefined && losses.length === LAB_FILE_DRIVERS.length) {
      return [{ node: node.name, key, message: first.message, position }];
    }
    return losses.map((loss) => ({ node: node.name, key, ...loss, position }));
  });
}
