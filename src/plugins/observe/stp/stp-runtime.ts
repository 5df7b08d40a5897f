import { setTimeout as wait } from 'node:timers/promises';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { OvsMonitor } from './ovs-monitor-runtime.ts';
import { StpReducer } from './stp-reducer.ts';
import { getOvsBridges, type StpParams } from './stp.ts';

const TICK_NS = 1_000_000_000;
const WAIT_INTERVAL_MS = 50;

/** Starts the `stp` observer. */
export const startStp: StartWatch<StpParams> = (params, context) => {
  const { id, lab, linkNamespace } = context;
  const now = (): number => linkNamespace.now();
  const unknownReasons = new UnknownReasons(context);
  const reducer = new StpReducer(id, params, lab.topology, context.set, unknownReasons.report);
  const monitors = getOvsBridges(params, lab.topology).map(
    (node) =>
      new OvsMonitor(lab.node(node), TICK_NS, context, (response, sinceNs) =>
        reducer.onOvsStatus(node, response, now(), sinceNs),
      ),
  );
  context.every(TICK_NS, () => {
    reducer.tick(now());
    for (const monitor of monitors) monitor.check();
  });
  return {
    onReport(report) {
      if (report.type === 'link') reducer.onLink(report);
    },
    onFrame: (frame) => reducer.onFrame(frame),
    explain: () => [
      ...unknownReasons.all,
      ...monitors.flatMap(({ node, isAlive }) => (isAlive ? [] : [`Open vSwitch on ${node.name} does not respond`])),
    ],
    async waitUntilKnown(toNs) {
      reducer.tick(now(), toNs);
      // The next ticks show whether each switch was still alive.
      const isUnconfirmed = ({ lastAliveNs }: OvsMonitor): boolean => (lastAliveNs ?? Infinity) < toNs;
      while (monitors.some(isUnconfirmed)) await wait(WAIT_INTERVAL_MS, undefined, { signal: context.signal });
    },
    explainAbsence: (path) => reducer.explainAbsence(path),
    stop() {
      for (const monitor of monitors.splice(0)) monitor.close();
      return Promise.resolve();
    },
  };
};
