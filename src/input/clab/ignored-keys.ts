import { isSharedSysctl } from '../../base/net/sysctl-scope.ts';
import type { IgnoredSetting, TopologyNode } from '../../model/topology/topology.ts';
import { InheritedNode } from './nodes/inherited-node.ts';
import type { LabFile } from './lab-file.ts';
import { nodeKeys, LAB_FILE_DRIVERS } from './node-keys.ts';
import { findChaosVarsPaths, hasVendorConfig } from './nodes/packages.ts';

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

/** Returns a note for each of the node's `sysctls` that no node can change. */
export function findSharedSysctls(file: LabFile, node: InheritedNode): readonly IgnoredSetting[] {
  return [...node.getMap('sysctls')]
    .filter(([name]) => isSharedSysctl(name))
    .map(([name, { path }]) => ({
      node: node.name,
      key: 'sysctls',
      message: `a node cannot change ${name}, because all nodes share it; remove it from the lab file`,
      position: file.positionOf(path, 'key'),
    }));
}

export function findIgnoredLabKeys(file: LabFile): readonly IgnoredSetting[] {
  const messages = {
    mgmt: 'nodes get their management addresses, but the network is not connected, because traffic on it would bypass every fault',
    settings: 'chaos does not issue certificates',
    debug: "this key applies only to containerlab's log",
  };
  return Object.entries(messages)
    .filter(([key]) => file.keysAt([]).includes(key))
    .map(([key, message]) => ({ key, message, position: file.positionOf([key], 'key') }));
}

/** For a lab that containerlab deploys unchanged, returns a note for each `vars.chaos` setting except link names. */
export function findIgnoredChaosVars(file: LabFile, nodes: readonly TopologyNode[]): readonly IgnoredSetting[] {
  const paths = [
    ...nodes.flatMap(({ name }) => findChaosVarsPaths(file, new InheritedNode(file, name))),
    ...file.itemPathsAt(['topology', 'links']).map((link) => [...link, 'vars', 'chaos']),
  ];
  return paths.flatMap((path) =>
    file
      .keysAt(path)
      .filter((key) => key !== 'name')
      .map((key) => ({
        key: `vars.chaos.${key}`,
        message: 'not applied to the lab, because containerlab deploys it',
        position: file.positionOf([...path, key], 'key'),
      })),
  );
}
