import type { StartWatch } from '../watch.ts';
import { getTrafficLinks, type TrafficParams } from './traffic.ts';
import { TrafficReducer } from './traffic-reducer.ts';

/** Starts the `traffic` observer. */
export const startTraffic: StartWatch<TrafficParams> = (params, context) => {
  const links = getTrafficLinks(params, context.lab.topology);
  const reducer = new TrafficReducer(context.id, links, context.set);
  context.linkNamespace.watchTraffic(params.every);
  return {
    onReport(report) {
      if (report.type === 'traffic') reducer.onTraffic(report);
    },
    stop: () => Promise.resolve(),
  };
};
