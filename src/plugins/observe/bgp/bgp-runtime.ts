import { unique } from '../../../base/collections/lists.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { openBirdSession } from '../clients/bird/bird-control-runtime.ts';
import type { DaemonSession } from '../clients/daemon-session.ts';
import { describeUnobservedSpeaker } from '../clients/frr/frr-dialect.ts';
import { openFrrSession } from '../clients/frr/frr-vty-runtime.ts';
import { listListeningSockets } from '../clients/listening-sockets-runtime.ts';
import { startPolling } from '../clients/polling-runtime.ts';
import { getRouterNodes, runsBird } from '../clients/router-nodes.ts';
import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { BgpReducer } from './bgp-reducer.ts';
import type { BgpRoute, BgpRouteTarget } from './bgp-route.ts';
import { getNodeVrf, type BgpParams } from './bgp.ts';
import { BirdRouteReader } from './bird-route.ts';
import { frrBgpDialect } from './frr-bgp.ts';
import { FrrRouteReader } from './frr-route.ts';

/** Starts the `bgp` observer. It follows the BGP sessions, and polls the best path if the scenario sets `prefix`. */
export const startBgp: StartWatch<BgpParams> = (params, context) => {
  const { prefix, poll: pollNs } = params;
  const nodes = getRouterNodes(params.nodes, context.lab.topology);
  const sessionWatch = subscribeToRouters(
    { nodes, params, dialect: frrBgpDialect, Reducer: BgpReducer, hasPolledSignals: true },
    context,
  );
  const { reducer, unknownReasons } = sessionWatch;
  const routeWatch =
    prefix === undefined
      ? undefined
      : startPolling(
          {
            nodes,
            pollNs,
            openSession: (node) => openRouteSession(node, { prefix, vrf: getNodeVrf(params, node.name) }),
            reducer: { onResponse: reducer.onRoute.bind(reducer) },
          },
          context,
        );
  return {
    ...sessionWatch,
    explain: (path) =>
      unique([...unknownReasons.all, ...(routeWatch?.explain?.(path) ?? []), ...reducer.describeMissing()]),
    async poll(isLast) {
      await Promise.all([sessionWatch.poll?.(isLast), routeWatch?.poll(isLast)]);
    },
    async stop() {
      await Promise.all([sessionWatch.stop(), routeWatch?.stop()]);
    },
  };
};

function openRouteSession(node: StartedNode, target: BgpRouteTarget): DaemonSession<BgpRoute> {
  if (runsBird(node.topology)) return openBirdSession(node, new BirdRouteReader(target).query);
  const session = openFrrSession(node, frrBgpDialect.daemon, new FrrRouteReader(target).query);
  let hasAnswered = false;
  return {
    async query() {
      const response = await session.query();
      hasAnswered ||= response !== 'down';
      const unsupportedReason = hasAnswered
        ? undefined
        : describeUnobservedSpeaker(listListeningSockets(node), frrBgpDialect);
      if (unsupportedReason !== undefined) throw new UnsupportedStateError(unsupportedReason);
      return response;
    },
    close: () => session.close(),
  };
}
