import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { getRouterNodes } from '../clients/router-nodes.ts';
import type { StartWatch } from '../watch.ts';
import { BfdReducer } from './bfd-reducer.ts';
import type { BfdParams } from './bfd.ts';
import { frrBfdDialect } from './frr-bfd.ts';

/** Starts the `bfd` observer, which follows the session tables of FRR and BIRD. */
export const startBfd: StartWatch<BfdParams> = (params, context) => {
  const nodes = getRouterNodes(params.nodes, context.lab.topology);
  return subscribeToRouters(
    { nodes, params, dialect: frrBfdDialect, Reducer: BfdReducer, hasPolledSignals: true },
    context,
  );
};
