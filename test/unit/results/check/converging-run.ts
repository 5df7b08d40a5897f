import { lab } from '../../plugins/observe/two-site-lab.ts';
import { edge, makeRun, makeMeasure, S } from './make-run.ts';

/** Returns the event for a route change in the forwarding table of a node. */
export const routeChange = (atS, node, prefix = '10.0.2.0/24', via = '10.0.0.1 eth1') => ({
  t: atS * S,
  type: 'routes-changed',
  observer: 'fib',
  node,
  routes: [{ via, prefixes: [prefix] }],
});

/** Returns the event for an OSPF convergence stage on a node, such as 'detected' or 'computed'. */
export const routingStep = (atS, node, stage, what = stage) => ({
  t: atS * S,
  type: 'routing-step',
  since: atS * S,
  node,
  protocol: 'ospf',
  stage,
  what,
});

/**
 * Creates a run in which a link is cut from 10 s to 30 s. The flow `users` moves to the spare link at 14 s, and returns
 * at 32 s. `more` adds further events.
 */
export function makeConvergingRun({ signals = {}, more = [], reroutes = true, ...rest } = {}) {
  const measures = ['users', 'fib'].flatMap((id) =>
    ['start', 'end'].map((side) => {
      const boundary = edge('cut', side);
      return {
        ...makeMeasure('convergence', id, { text: `cut.${side}`, from: boundary, to: boundary }),
        name: `${id}-${side}`,
      };
    }),
  );
  const allSignals = {
    'users.answered': [[-1, true], [10, false], [14, true]],
    'users.way': [[-1, 'core'], [14, 'spare'], [32, 'core']],
    'fib.black-holes': [[-1, 0]],
    'fib.unreachable': [[-1, 0], [10, 1], [13.75, 0]],
    'fib.loops': [[-1, 0]],
    'fib.changes': [[-1, 0]],
    ...signals,
  }; // prettier-ignore
  return makeRun({
    steps: { cut: [10, 30] },
    endS: 50,
    resolutionMs: 10,
    measures,
    ...rest,
    signals: Object.fromEntries(Object.entries(allSignals).filter(([, values]) => values !== undefined)),
    plan: {
      topology: lab,
      observers: [{ id: 'fib', kind: 'routes', params: {} }],
      probes: [
        {
          id: 'users',
          kind: 'udp',
          params: { from: 'r1', to: 'r2' },
          ok: { lossBelow: 1, windowNs: 0 },
        },
      ],
    },
    more: [
      { t: -S, type: 'flow-started', probe: 'users', address: '10.0.2.10' },
      ...(reroutes ? [routingStep(13, 'r2', 'detected'), routingStep(13.25, 'r1', 'computed')] : []),
      ...(reroutes ? [routeChange(13.75, 'r1'), routeChange(31.5, 'r1')] : []),
      ...more,
    ],
  });
}
