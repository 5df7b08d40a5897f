import { REPORT_DELAY_NS } from '../time-resolution.ts';
import type { StartWatch } from '../watch.ts';
import { getTrafficLinks, type TrafficParams } from './traffic.ts';
import { TrafficReducer } from './traffic-reducer.ts';

/** Starts the `traffic` observer. */
export const startTraffic: StartWatch<TrafficParams> = (params, context) => {
  const links = getTrafficLinks(params, context.lab.topology);
  const reducer = new TrafficReducer(context.id, links, context.set);
  context.linkNamespace.watchTraffic(params.every);
  const feed = context.openFeed(params.every + REPORT_DELAY_NS);
  return {
    onReport(report) {
      if (report.type !== 'traffic') return;
      feed.covered(() => {
        reducer.onTraffic(report);
        return report.tNs;
      });
    },
    waitUntilKnown: (toNs) => feed.waitUntilCovered(toNs),
    explainAbsence: (path) => reducer.explainAbsence(path),
    stop: () => Promise.resolve(),
  };
};
