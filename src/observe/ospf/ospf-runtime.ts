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
  const reducer = new OspfReducer(context.id, params, topology, context.set, unknownReasons.report);
  const nodes = getRouterNodes(params.nodes, topology);
  const dialect = params.version === 2 ? frrOspfDialect : frrOspf6Dialect;
  return {
    ...subscribeToRouters({ nodes, params, dialect, reducer, unknownReasons }, context),
    onFrame: (frame) => reducer.onFrame(frame),
  };
};
