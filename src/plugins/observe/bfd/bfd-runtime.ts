import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import { getRouterNodes } from '../clients/router-nodes.ts';
import { SilenceFiller } from '../clients/silence-filler.ts';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { BfdReducer } from './bfd-reducer.ts';
import type { BfdParams } from './bfd.ts';
import { frrBfdDialect } from './frr-bfd.ts';

/** Starts the `bfd` observer, which follows the session tables of FRR and BIRD. */
export const startBfd: StartWatch<BfdParams> = (params, context) => {
  const { topology } = context.lab;
  const unknownReasons = new UnknownReasons(context);
  const silences = new SilenceFiller(context.set);
  const reducer = new BfdReducer(context.id, params, topology, silences.set, unknownReasons.report);
  const nodes = getRouterNodes(params.nodes, topology);
  return subscribeToRouters(
    { nodes, params, dialect: frrBfdDialect, reducer, silences, unknownReasons, hasPolledSignals: true },
    context,
  );
};
