import type { StartedNode } from '../../lab/lab.ts';
import { openBirdSession } from '../clients/bird-control-runtime.ts';
import type { DaemonSession } from '../clients/daemon-session.ts';
import { describeUnobservedSpeaker } from '../clients/frr-dialect.ts';
import { openFrrSession } from '../clients/frr-vty-runtime.ts';
import { listListeningSockets } from '../clients/listening-sockets-runtime.ts';
import { startPolling } from '../clients/polling-runtime.ts';
import { getRouterNodes, runsBird } from '../clients/router-nodes.ts';
import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { UnknownReasons, UnsupportedStateError } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { BgpReducer } from './bgp-reducer.ts';
import type { BgpRoute, BgpRouteTarget } from './bgp-route.ts';
import { getNodeVrf, type BgpParams } from './bgp.ts';
import { BirdRouteReader } from './bird-route.ts';
import { bgpd } from './frr-bgp.ts';
import { FrrRouteReader } from './frr-route.ts';

export const startBgp: StartWatch<BgpParams> = (params, context) => {
  const { topology } = context.lab;
  const { prefix, poll: pollNs } = params;
  const unknowns = new UnknownReasons(context);
  const reducer = new BgpReducer(context.id, params, topology, context.set, unknowns.report);
  context.beforeTimeline(() => reducer.resetFlaps(context.linkNamespace.now()));
  const nodes = getRouterNodes(params.nodes, topology);
  const areListed = params.nodes !== undefined;
  const sessions = subscribeToRouters(
    { nodes, areListed, dialect: bgpd, pollNs, reducer, reportUnknown: unknowns.report },
    context,
  );
  const routes =
    prefix === undefined
      ? undefined
      : startPolling(
          {
            nodes,
            pollNs,
            open: (node) => openRouteSession(node, { prefix, vrf: getNodeVrf(params, node.name) }),
            reducer: { onResponse: reducer.onRoute.bind(reducer) },
          },
          context,
        );
  return {
    onReport(report) {
      if (report.type === 'address') reducer.onAddress(report);
      else if (report.type === 'link') reducer.onLink(report);
    },
    explain: (path) => [
      ...new Set([
        ...unknowns.all,
        ...(routes?.explain?.(path) ?? []),
        ...reducer.describeMissing(),
      ]),
    ],
    async stop() {
      await Promise.all([sessions.stop(), routes?.stop()]);
    },
  };
};

function openRouteSession(node: StartedNode, target: BgpRouteTarget): DaemonSession<BgpRoute> {
  if (runsBird(node.topology)) return openBirdSession(node, new BirdRouteReader(target).query);
  const session = openFrrSession(node, bgpd.daemon, new FrrRouteReader(target).query);
  let hasAnswered = false;
  return {
    async query() {
      const response = await session.query();
      hasAnswered ||= response !== 'down';
      const unsupported = hasAnswered
        ? undefined
        : describeUnobservedSpeaker(listListeningSockets(node), bgpd);
      if (unsupported !== undefined) throw new UnsupportedStateError(unsupported);
      return response;
    },
    close: () => session.close(),
  };
}
