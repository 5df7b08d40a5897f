import type { SignalHistories } from '../../../check/signal-history.ts';
import type { Span } from '../../../check/value-intervals.ts';
import { observerKind } from '../../../observe/registry.ts';
import type { DiagramSignal } from '../../../observe/diagram-signals.ts';
import type { Plan } from '../../../plan/plan.ts';
import { findProbeKind } from '../../../probe/registry.ts';
import { limitSteps, laneSteps } from '../lanes.ts';
import type { PageLane } from '../page-data.ts';
import { tolerateOldParams } from './tolerate-old-params.ts';
import type { PageOverlay } from './network-data.ts';

/** A signal that has no lane changes more often than this where nobody looks at each change. */
const MAX_STEPS = 400;

interface SignalOverlaySource {
  readonly histories: SignalHistories;
  readonly span: Span;
  readonly lanes: readonly PageLane[];
}

/** What signals have said of parts of the lab in this run. */
export function buildSignalOverlays(
  definitions: readonly DiagramSignal[],
  { histories, span, lanes }: SignalOverlaySource,
  internStates: (as: DiagramSignal['as']) => number,
): readonly PageOverlay[] {
  const laneNames = new Set(lanes.map(({ name }) => name));
  return definitions.flatMap(({ signal, at, as, sole }): readonly PageOverlay[] => {
    const history = histories.get(signal);
    if (history === undefined) return [];
    const values = laneSteps(history, span).filter((_, i) => i % 2 === 1);
    const states = values.flatMap((value) =>
      Object.hasOwn(as, String(value)) ? as[String(value)] : [],
    );
    // ports that always forward, nodes that are never master; routers that never were neighbours lack nothing
    const isRelevant =
      at.type === 'neighbours' ? states.some((state) => state?.look === 'good') : states.length > 0;
    if (!isRelevant) return [];
    const steps = laneNames.has(signal)
      ? undefined
      : limitSteps(laneSteps(history, span), span, MAX_STEPS);
    return [
      {
        at,
        by: signal,
        as: internStates(as),
        ...(sole !== undefined && { sole }),
        ...(steps !== undefined && { steps }),
      },
    ];
  });
}

/** What signals of every observer and probe can say: their kinds know it, so it holds for runs of any version. */
export function collectOverlayDefinitions({
  observers,
  probes,
  topology,
}: Plan): readonly DiagramSignal[] {
  const nodes = new Set(topology.nodes.map(({ name }) => name));
  return [
    ...observers.map((each) => ({ ...each, found: observerKind(each.kind) })),
    ...probes.map((each) => ({ ...each, found: findProbeKind(each.kind) })),
  ]
    .flatMap(
      ({ id, params, found }) =>
        tolerateOldParams(() => found?.shows?.(id, params, topology)) ?? [],
    )
    .filter(({ at }) => at.type === 'link' || nodes.has('from' in at ? at.from : at.node));
}
