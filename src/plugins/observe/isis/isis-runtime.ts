import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { getFrrNodes } from '../clients/frr/frr-nodes.ts';
import type { StartWatch } from '../watch.ts';
import { IsisReducer } from './isis-reducer.ts';
import type { IsisParams } from './isis.ts';
import { frrIsisDialect } from './frr-isis.ts';

/** Starts the `isis` observer, which follows the adjacency tables of FRR. */
export const startIsis: StartWatch<IsisParams> = (params, context) => {
  const nodes = getFrrNodes(params.nodes, context.lab.topology);
  return subscribeToRouters({ nodes, params, dialect: frrIsisDialect, Reducer: IsisReducer }, context);
};
