import { familyOf } from '../../ip-address.ts';
import { listenToFrr } from '../ask/frr-live-run.ts';
import { frrNodes } from '../ask/frr-nodes.ts';
import { pollFrr } from '../ask/frr-vty-run.ts';
import type { StartWatch } from '../watch.ts';
import { BgpReducer } from './bgp-reducer.ts';
import type { BgpParams } from './bgp.ts';
import { bgpd, parseBgpRoute } from './frr-bgp.ts';

export const startBgp: StartWatch<BgpParams> = (params, context) => {
  const { topology } = context.lab;
  const { prefix, poll: pollNs } = params;
  const reducer = new BgpReducer(context.id, params, topology, context.set);
  const nodes = frrNodes(params.nodes, topology);
  const sources = [listenToFrr({ nodes, dialect: bgpd, pollNs, reducer }, context)];
  if (prefix !== undefined) {
    const polling = {
      nodes,
      daemon: bgpd.daemon,
      command: `show bgp ${familyOf(prefix)} unicast ${prefix} json`,
      parse: parseBgpRoute,
      pollNs,
      reducer: { onAnswer: reducer.onRoute.bind(reducer) },
    };
    sources.push(pollFrr(polling, context));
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
