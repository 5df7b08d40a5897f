import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { getFrrNodes } from '../clients/frr-nodes.ts';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { IsisReducer } from './isis-reducer.ts';
import type { IsisParams } from './isis.ts';
import { frrIsisDialect } from './frr-isis.ts';

/** Starts the `isis` observer, which follows the adjacency tables of FRR. */
export const startIsis: StartWatch<IsisParams> = (params, context) => {
  const { topology } = context.lab;
  const unknownReasons = new UnknownReasons(context);
  const reducer = new IsisReducer(context.id, params, topology, context.set, unknownReasons.report);
  context.beforeTimeline(() => reducer.resetFlaps(context.linkNamespace.now()));
  const nodes = getFrrNodes(params.nodes, topology);
  return {
    ...subscribeToRouters(
      {
        nodes,
        dialect: frrIsisDialect,
        hasExplicitNodeList: params.nodes !== undefined,
        pollNs: params.poll,
        reducer,
        reportUnknown: unknownReasons.report,
      },
      context,
    ),
    onReport(report) {
      if (report.type === 'link') reducer.onLink(report);
    },
    explain: () => [...unknownReasons.all, ...reducer.describeMissing()],
  };
};
