import type { IgnoredSetting } from '../topology.ts';
import type { InheritedNode } from './nodes/inherited-node.ts';
import type { LabFile } from './lab-file.ts';
import { nodeKeys, LAB_FILE_DRIVERS } from './node-keys.ts';
import { hasVendorConfig } from './nodes/packages.ts';

/**
 * Returns a note for each of the node's keys that a driver ignores. A key that all drivers ignore gets one note, not
 * one per driver.
 */
export function findIgnoredKeys(file: LabFile, node: InheritedNode): readonly IgnoredSetting[] {
  return node.keys().flatMap((key) => {
    const keySupport = nodeKeys[key];
    const definition = node.findDefinition(key);
    if (keySupport === undefined || definition === undefined) return [];
    // `config.vars.chaos` is not ignored, so report `config` only if it has other variables.
    if (key === 'config' && !hasVendorConfig(file, node)) return [];
    const driverNotes = LAB_FILE_DRIVERS.flatMap((driver) => {
      const support = keySupport[driver];
      if (!('ignoredNote' in support)) return [];
      const isSupportedValue =
        support.supportedValue !== undefined && support.supportedValue === definition.getString(key)?.text;
      return isSupportedValue ? [] : [{ driver, message: support.ignoredNote }];
    });
    const position = file.positionOf([...definition.path, key], 'key');
    const [first] = driverNotes;
    if (first !== undefined && driverNotes.length === LAB_FILE_DRIVERS.length) {
      return [{ node: node.name, key, message: first.message, position }];
    }
    return driverNotes.map((driverNote) => ({ node: node.name, key, ...driverNote, position }));
  });
}
