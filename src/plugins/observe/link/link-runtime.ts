import { LinkReducer } from './link-reducer.ts';
import type { LinkParams } from './link.ts';
import type { StartWatch } from '../watch.ts';

/** Starts the `link` observer. */
export const startLink: StartWatch<LinkParams> = (params, context) => {
  const reducer = new LinkReducer(context.id, params, context.lab.topology, context.set);
  return {
    onReport(report) {
      if (report.type === 'link') reducer.onLink(report);
    },
    stop: () => Promise.resolve(),
  };
};
