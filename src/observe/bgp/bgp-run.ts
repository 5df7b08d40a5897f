import { familyOf } from '../../ip-address.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { birdSession } from '../ask/bird-control-run.ts';
import { listenToRouters } from '../ask/routers-run.ts';
import { routerNodes, runsBird } from '../ask/router-nodes.ts';
import { pollFrr } from '../ask/frr-vty-run.ts';
import { startPolling } from '../ask/polling-run.ts';
import type { StartWatch } from '../watch.ts';
import { BgpReducer } from './bgp-reducer.ts';
import type { BgpParams } from './bgp.ts';
import { parseBirdRoute } from './bird-bgp.ts';
import { bgpd, parseBgpRoute } from './frr-bgp.ts';

export const startBgp: StartWatch<BgpParams> = (params, context) => {
  const { topology } = context.lab;
  const { prefix, poll: pollNs } = params;
  const reducer = new BgpReducer(context.id, params, topology, context.set);
  context.beforeTimeline(() => reducer.forgetFlaps(context.room.now()));
  const nodes = routerNodes(params.nodes, topology);
  const sources = [listenToRouters({ nodes, dialect: bgpd, pollNs, reducer }, context)];
  if (prefix !== undefined) {
    const isBird = (node: string): boolean => runsBird(context.lab.node(node).topology);
    const polling = {
      nodes: nodes.filter((node) => !isBird(node)),
      daemon: bgpd.daemon,
      command: `show bgp ${familyOf(prefix)} unicast ${prefix} json`,
      parse: parseBgpRoute,
      pollNs,
      reducer: { onAnswer: reducer.onRoute.bind(reducer) },
    };
    const open = (node: StartedNode) =>
      birdSession(node, `show route ${prefix} all`, parseBirdRoute);
    sources.push(
      pollFrr(polling, context),
      startPolling({ ...polling, nodes: nodes.filter(isBird), open }, context),
    );
  }
  return {
    onReport(report) {
      if (report.type === 'address') reducer.onAddress(report);
    },
    explain: () => reducer.missing(),
    async stop() {
      await Promise.all(sources.map((source) => source.stop()));
    },
  };
};
