import { decodeNeighbor, listNeighbors, subscribeToNeighbors } from '../../../base/linux/rtnetlink/neighbor.ts';
import { monitorRouters } from '../clients/router-client-runtime.ts';
import { getRouterNodes } from '../clients/router-nodes.ts';
import { toForwardingEntries, type NeighborEntry } from '../tables/neighbor-entries.ts';
import { watchTables, type KernelTable } from '../tables/watch-tables-runtime.ts';
import { listNodeNames } from '../topology-queries.ts';
import type { StartWatch } from '../watch.ts';
import { RoutesReducer } from './routes-reducer.ts';
import type { RoutesParams } from './routes.ts';

const NEIGHBOR_TABLE: KernelTable<NeighborEntry> = {
  subscribe: subscribeToNeighbors,
  dump: () =>
    listNeighbors()
      .flatMap(toForwardingEntries)
      .filter(({ present }) => present),
  decode: (event) => decodeNeighbor(event).flatMap(toForwardingEntries),
  hasChanged: (before, after) =>
    before.mac !== after.mac || before.index !== after.index || before.remote !== after.remote,
  maxEventsPerSecond: 2500,
};

/** Starts the `routes` observer, which follows the routes, interfaces and neighbor tables of all nodes. */
export const startRoutes: StartWatch<RoutesParams> = async (params, context) => {
  const { id, linkNamespace, set } = context;
  const { topology } = context.lab;
  const reducer = new RoutesReducer(id, params, topology, set);
  const neighborWatch = watchTables(NEIGHBOR_TABLE, listNodeNames(topology), reducer, context);
  // Also monitor the routing daemons. Reports use their log events, such as SPF runs, to split the convergence time
  // into phases.
  const routerWatch = monitorRouters(getRouterNodes(undefined, topology), context);
  context.beforeTimeline(async () => {
    // Read the state again. Startup scripts change some sysctls and legacy iptables rules, for which the kernel sends
    // no events.
    await linkNamespace.watchRoutes();
    await neighborWatch.waitUntilKnown(linkNamespace.now());
    reducer.startNotices(linkNamespace.now(), (message, tNs) => context.emit(tNs, { type: 'notice', message }));
  });
  await linkNamespace.watchRoutes();
  return {
    onReport(report) {
      neighborWatch.onReport(report);
      if (report.type === 'boundary') reducer.onObstacles(report.obstacles, report.toNs);
      else if (report.type === 'routes') {
        const event = reducer.onRoutes(report);
        if (event !== undefined) context.emit(report.tNs, event);
      }
    },
    explain: () => reducer.explain(),
    explainAbsence: (path) => reducer.explainAbsence(path),
    waitUntilKnown: neighborWatch.waitUntilKnown,
    async stop() {
      await neighborWatch.stop();
      await routerWatch.stop();
    },
  };
};
