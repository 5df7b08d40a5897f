import { followRouters } from '../ask/routers-run.ts';
import { routerNodes } from '../ask/router-nodes.ts';
import type { StartWatch } from '../watch.ts';
import { RoutesReducer } from './routes-reducer.ts';
import type { RoutesParams } from './routes.ts';

export const startRoutes: StartWatch<RoutesParams> = (params, context) => {
  const reducer = new RoutesReducer(context.id, params, context.lab.topology, context.set);
  context.room.watchRoutes();
  return {
    // for the phases of a convergence
    ...followRouters(routerNodes(undefined, context.lab.topology), context),
    onReport(report) {
      if (report.type === 'link') reducer.onLink(report);
      else if (report.type === 'address') reducer.onAddress(report);
      else if (report.type === 'edge') reducer.onCut(report.cut, report.toNs);
      else if (report.type === 'routes') {
        const event = reducer.onRoutes(report);
        if (event !== undefined) context.emit(report.tNs, event);
      }
    },
    explain: () => reducer.explain(),
  };
};
