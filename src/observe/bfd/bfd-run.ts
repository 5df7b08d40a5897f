import { listenToRouters } from '../ask/routers-run.ts';
import { routerNodes } from '../ask/router-nodes.ts';
import type { StartWatch } from '../watch.ts';
import { BfdReducer } from './bfd-reducer.ts';
import type { BfdParams } from './bfd.ts';
import { bfdd } from './frr-bfd.ts';

export const startBfd: StartWatch<BfdParams> = (params, context) => {
  const { topology } = context.lab;
  const reducer = new BfdReducer(context.id, params, topology, context.set);
  context.beforeTimeline(() => reducer.forgetFlaps(context.room.now()));
  const nodes = routerNodes(params.nodes, topology);
  return {
    ...listenToRouters({ nodes, dialect: bfdd, pollNs: params.poll, reducer }, context),
    onReport(report) {
      if (report.type === 'address') reducer.onAddress(report);
    },
    explain: () => reducer.missing(),
  };
};
