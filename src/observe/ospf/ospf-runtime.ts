import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { getRouterNodes } from '../clients/router-nodes.ts';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { frrOspf6Dialect, frrOspfDialect } from './frr-ospf.ts';
import { OspfReducer } from './ospf-reducer.ts';
import type { OspfParams } from './ospf.ts';

/** Starts the `ospf` observer, which follows the neighbor tables of FRR and BIRD, and the hellos on the links. */
export const startOspf: StartWatch<OspfParams> = (params, context) => {
  const { topology } = context.lab;
  const unknownReasons = new UnknownReasons(context);
  const reducer = new OspfReducer(context.id, params, topology, context.set);
  const nodes = getRouterNodes(params.nodes, topology);
  const dialect = params.version === 2 ? frrOspfDialect : frrOspf6Dialect;
  return Promise.resolve({
    ...subscribeToRouters(
      {
        nodes,
        dialect,
        hasExplicitNodeList: params.nodes !== undefined,
        pollNs: params.poll,
        reducer,
        reportUnknown: unknownReasons.report,
      },
      context,
    ),
    onReport(report) {
      if (report.type === 'address') reducer.onAddress(report);
      else if (report.type === 'link') reducer.onLink(report);
    },
    onFrame(frame) {
      reducer.onFrame(frame);
    },
    explain: () => [...unknownReasons.all, ...reducer.describeMissing()],
  });
};
