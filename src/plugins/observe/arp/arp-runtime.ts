import { isDeepStrictEqual } from 'node:util';
import {
  decodeBridge,
  isLinkMessage,
  listBridges,
  subscribeToBridgesAndNeighbors,
  type BridgeMessage,
} from '../../../base/linux/rtnetlink/bridge.ts';
import { decodeNeighbor, listNeighbors } from '../../../base/linux/rtnetlink/neighbor.ts';
import { canonicalAddress } from '../../../base/net/ip-address.ts';
import type { NeighborMessage } from '../../../base/net/neighbor-message.ts';
import { toNeighborEntries, type NeighborEntry } from '../tables/neighbor-entries.ts';
import type { TableReducer } from '../tables/table-mirror.ts';
import { watchTables, type KernelTable } from '../tables/watch-tables-runtime.ts';
import type { StartWatch } from '../watch.ts';
import { getArpHosts, getArpSwitches, type ArpParams } from './arp.ts';
import { NeighborCacheReducer } from './neighbor-cache-reducer.ts';
import { MacTablesReducer, type BridgeEntry } from './mac-tables-reducer.ts';

type ArpTableEntry = NeighborEntry | BridgeEntry;

/** A single socket reports both the bridges and their entries, so that the events stay in order. */
const NEIGHBOR_TABLE: KernelTable<ArpTableEntry> = {
  subscribe: subscribeToBridgesAndNeighbors,
  dump: () => [
    ...listBridges().map(toBridgeEntry),
    ...listNeighbors()
      .flatMap(toObservedEntries)
      .filter(({ present }) => present),
  ],
  decode: (event) =>
    isLinkMessage(event) ? decodeBridge(event).map(toBridgeEntry) : decodeNeighbor(event).flatMap(toObservedEntries),
  hasChanged: (before, after) => !isDeepStrictEqual(before, after),
  maxEventsPerSecond: 2500,
};

/** Starts the `arp` observer, which follows the kernel's neighbor caches and bridge MAC tables. */
export const startArp: StartWatch<ArpParams> = (params, context) => {
  const { id, set } = context;
  const { topology } = context.lab;
  const hosts = getArpHosts(params, topology);
  const cacheReducer =
    params.address === undefined
      ? undefined
      : new NeighborCacheReducer(id, canonicalAddress(params.address), hosts, set);
  const macTablesReducer = new MacTablesReducer(id, params, topology, set);
  const reducers = cacheReducer === undefined ? [macTablesReducer] : [cacheReducer, macTablesReducer];
  const nodes = new Set([...hosts, ...getArpSwitches(params, topology)]);
  const tables = watchTables(NEIGHBOR_TABLE, [...nodes], combineReducers(reducers, macTablesReducer), context);
  return {
    ...tables,
    explainAbsence: (path) => cacheReducer?.explainAbsence(path) ?? macTablesReducer.explainAbsence(path),
    onReport(report) {
      tables.onReport(report);
      if (report.type === 'address') cacheReducer?.onAddress(report);
      if (report.type === 'link') for (const reducer of reducers) reducer.onLink(report);
    },
  };
};

function toBridgeEntry(bridge: BridgeMessage): BridgeEntry {
  return { key: `bridge ${bridge.index}`, ...bridge };
}

function toObservedEntries(message: NeighborMessage): readonly NeighborEntry[] {
  // A permanent MAC table entry is one of the bridge's own addresses, which are not counted.
  const isLocal = message.address === null && message.isPermanent;
  return toNeighborEntries({ ...message, present: message.present && !isLocal });
}

function combineReducers(
  reducers: readonly TableReducer<NeighborEntry>[],
  macTablesReducer: MacTablesReducer,
): TableReducer<ArpTableEntry> {
  return {
    onEntry(node, entry, tNs) {
      if ('filtersVlans' in entry) macTablesReducer.onBridge(node, entry, tNs);
      else for (const each of reducers) each.onEntry(node, entry, tNs);
    },
    onSynced: (...args) => reducers.forEach((each) => each.onSynced(...args)),
    onOutOfSync: (...args) => reducers.forEach((each) => each.onOutOfSync(...args)),
  };
}
