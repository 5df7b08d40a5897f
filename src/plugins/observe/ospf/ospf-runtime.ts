import { subscribeToRouters } from '../clients/router-client-runtime.ts';
import type { StartWatch } from '../watch.ts';
import { frrOspf6Dialect, frrOspfDialect } from './frr-ospf.ts';
import { OspfReducer } from './ospf-reducer.ts';
import { getOspfNodes, listClosedRouters, type OspfParams } from './ospf.ts';

/** Starts the `ospf` observer, which follows the neighbor tables of FRR and BIRD, and the hellos on the links. */
export const startOspf: StartWatch<OspfParams> = (params, context) => {
  const { topology } = context.lab;
  const closedNodes = listClosedRouters(params, topology);
  const nodes = getOspfNodes(params, topology).filter((node) => !closedNodes.includes(node));
  const dialect = params.version === 2 ? frrOspfDialect : frrOspf6Dialect;
  const watch = subscribeToRouters({ nodes, params, dialect, Reducer: OspfReducer }, context);
  // A response also updates the hello gaps that are growing.
  const updateClosedNodes = (): void => {
    for (const node of closedNodes) watch.reducer.onResponse(node, null, context.linkNamespace.now());
  };
  if (closedNodes.length > 0) context.every(params.poll, updateClosedNodes);
  return {
    ...watch,
    async poll(isLast) {
      updateClosedNodes();
      await watch.poll?.(isLast);
    },
    onFrame: (frame) => watch.reducer.onFrame(frame),
  };
};
