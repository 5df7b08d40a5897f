import { getDerivedDiagramSignals } from '../../../../plugins/observe/derived-signals.ts';
import type { RunTimes } from '../../../check/log/run-times.ts';
import type { SignalHistories } from '../../../check/log/signal-history.ts';
import type { TimeSpan } from '../../../../base/collections/time-span.ts';
import { getOwn } from '../../../../base/collections/maps.ts';
import type { DiagramSignal } from '../../../../plugins/observe/diagram-signals.ts';
import type { Plan } from '../../../../experiment/plan/plan.ts';
import { listWatches } from '../../../../plugins/observe/signals.ts';
import { limitSteps, getLaneSteps } from '../lanes.ts';
import type { PageLane } from '../page-data.ts';
import type { OverlayStateTable, PageOverlay } from './network-data.ts';

/** The maximum number of value changes for a signal that appears only in the diagram and has no row in the timeline. */
const MAX_OVERLAY_STEPS = 400;

export interface SignalOverlaySource {
  readonly histories: SignalHistories;
  readonly span: TimeSpan;
  readonly times: RunTimes;
  /** The timeline rows of the page. An overlay reuses the values of its signal's row instead of storing a copy. */
  readonly lanes: readonly PageLane[];
}

/**
 * Builds the diagram overlays that show signal values, such as the VRRP state of a node.
 * @param internStates stores a value-to-label table once and returns its index
 */
export function buildSignalOverlays(
  definitions: readonly DiagramSignal[],
  { histories, span, times, lanes }: SignalOverlaySource,
  internStates: (table: OverlayStateTable) => number,
): readonly PageOverlay[] {
  const laneNames = new Set(lanes.map(({ name }) => name));
  return definitions.flatMap(
    ({ signal, at: target, as: statesByValue, sole: exclusiveGroup }): readonly PageOverlay[] => {
      const history = histories.get(signal);
      if (history === undefined) return [];
      const allSteps = getLaneSteps(history, span);
      const values = allSteps.filter((_, i) => i % 2 === 1);
      const states = values.flatMap((value) => getOwn(statesByValue, String(value)) ?? []);
      // Skip ports that always forward, nodes that are never master, and routers that were never neighbors. In a lab that
      // never became ready, an attempt to become neighbors counts.
      const isNeighbor = ({ look }: (typeof states)[number]): boolean =>
        look === 'good' || (!times.ready && look === 'wait');
      const isRelevant = target.type === 'neighbours' ? states.some(isNeighbor) : states.length > 0;
      if (!isRelevant) return [];
      const steps = laneNames.has(signal) ? undefined : limitSteps(allSteps, span, MAX_OVERLAY_STEPS);
      return [
        {
          target,
          source: signal,
          stateTableIndex: internStates(toStateTable(statesByValue)),
          ...(exclusiveGroup !== undefined && { exclusiveGroup }),
          ...(steps && { steps }),
        },
      ];
    },
  );
}

function toStateTable(statesByValue: DiagramSignal['as']): OverlayStateTable {
  return Object.fromEntries(
    Object.entries(statesByValue).map(([value, { say, look }]) => [value, { label: say, style: look }]),
  );
}

/**
 * Returns the overlay definitions of all observers and probes. The definitions come from the current plug-in code and
 * not from the stored run, so they also work for runs that another chaos version recorded.
 */
export function collectOverlayDefinitions(plan: Plan): readonly DiagramSignal[] {
  const { topology } = plan;
  const nodes = new Set(topology.nodes.map(({ name }) => name));
  return listWatches(plan)
    .flatMap(({ id, params, watchKind }) => watchKind?.getDiagramSignals?.(id, params, topology) ?? [])
    .concat(plan.observers.flatMap(({ derived = [] }) => derived.flatMap(getDerivedDiagramSignals)))
    .filter(({ at }) => at.type === 'link' || nodes.has('from' in at ? at.from : at.node));
}
