import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { getFrrNodes } from '../clients/frr/frr-nodes.ts';
import { SilenceFiller } from '../clients/silence-filler.ts';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { IsisReducer } from './isis-reducer.ts';
import type { IsisParams } from './isis.ts';
import { frrIsisDialect } from './frr-isis.ts';

/** Starts the `isis` observer, which follows the adjacency tables of FRR. */
export const startIsis: StartWatch<IsisParams> = (params, context) => {
  const { topology } = context.lab;
  const unknownReasons = new UnknownReasons(context);
  const silences = new SilenceFiller(context.set);
  const reducer = new IsisReducer(context.id, params, topology, silences.set, unknownReasons.report);
  const nodes = getFrrNodes(params.nodes, topology);
  return subscribeToRouters({ nodes, params, dialect: frrIsisDialect, reducer, silences, unknownReasons }, context);
};
