import { getOwn } from '../../../../base/collections/maps.ts';
import type { RunTimes } from '../../../check/log/run-times.ts';
import { getMovePorts, type MoveParams } from '../../../../plugins/fault/move/move.ts';
import type { FaultTarget } from '../../../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../../../plugins/fault/registry.ts';
import { endpointName, type Topology } from '../../../../model/topology/topology.ts';
import type { Plan } from '../../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../../model/events/events.ts';
import { selectEvents } from '../../../../model/events/select-events.ts';
import type { OverlayState, OverlayStateTable, PageOverlayTarget, PageOverlay, PageSteps } from './network-data.ts';
import { formatVerificationValue } from '../../../check/explain/format-verification.ts';
import type { FaultKind } from '../../../../plugins/fault/fault.ts';
import type { ExpectedEffect } from '../../../../model/desired-state/desired-effect.ts';

/** A longer description appears only in the tooltip, and the diagram shows the fault kind instead. */
const MAX_LABEL_LENGTH = 24;

/**
 * Returns a label that fits in the middle of a link, such as 'cut' or 'loss 30%, delay 20 ms'.
 * @param description the fault's description from the plan
 */
function toFaultLabel(kind: FaultKind<unknown>, params: unknown, description: string): OverlayState {
  const effects = kind.getExpectedEffects?.(params) ?? [];
  const isTotalOutage =
    effects.some(({ quantity }) => quantity === 'cut' || quantity === 'carrier') ||
    (kind.scope === 'node' && kind.disconnects !== undefined);
  const style = isTotalOutage ? 'bad' : 'wait';
  if (kind.scope === 'wire' && kind.hasTrafficFilter?.(params) !== true) {
    const labels = effects.flatMap((effect) => formatEffect(effect, isTotalOutage));
    if (labels.length > 0) return { label: labels.join(', '), style };
  }
  const isShort = description.length <= MAX_LABEL_LENGTH;
  return { label: isShort ? description : kind.name.replaceAll('-', ' '), style };
}

/** The diagram keeps the layout of the lab file, so the two links of a move say where the node is. */
function toMoveLabel(node: string, isOldLink: boolean): OverlayState {
  return isOldLink ? { label: `${node} moved away`, style: 'bad' } : { label: `${node} is here`, style: 'wait' };
}

function formatEffect(effect: ExpectedEffect, isTotalOutage: boolean): string | readonly [] {
  switch (effect.quantity) {
    case 'cut':
      return 'cut';
    case 'carrier':
      return 'no carrier';
    case 'loss':
      return isTotalOutage ? [] : `loss ${formatVerificationValue('loss', effect.ratio)}`;
    case 'duplicate':
      return `duplicates ${formatVerificationValue('duplicate', effect.ratio)}`;
    case 'delay':
      return `delay ${formatVerificationValue('delay', effect.ns)}`;
    case 'rate':
      return formatVerificationValue('rate', effect.bitPerSec);
    default:
      return [];
  }
}

/**
 * Builds the diagram overlays that mark the target of each fault while it is active.
 * @param internStates stores a value-to-label table once and returns its index
 */
export function buildFaultOverlays(
  plan: Plan,
  events: readonly RunEvent[],
  times: RunTimes,
  internStates: (table: OverlayStateTable) => number,
): readonly PageOverlay[] {
  const selectedTargets = collectSelectedTargets(events);
  const traceFaultKeys = new Set(
    selectEvents(events, 'edge').flatMap((event) =>
      event.edge === 'row' ? [`${event.step}#${String(event.fault)}`] : [],
    ),
  );
  const endpointsByName = new Map(
    plan.topology.links.flatMap(({ a, b }) => [a, b].map((end) => [endpointName(end), end])),
  );
  return plan.steps.flatMap(({ id, faults, describe, describeEach }) => {
    const active = times.steps.get(id)?.active ?? [];
    if (active.length === 0) return [];
    const steps: PageSteps = active.flatMap(({ fromNs, toNs }) => [fromNs / 1e6, true, toNs / 1e6, null]);
    return faults.flatMap(({ kind: name, params, target }, fault): readonly PageOverlay[] => {
      const kind = getOwn(faultKinds, name);
      if (kind === undefined) return [];
      const description = describeEach?.[fault] ?? describe;
      const key = `${id}#${fault}`;
      const ports = getMovePorts({ kind: name, params });
      if (ports !== undefined) {
        const { node } = params as MoveParams;
        return target.directions.map(({ link, direction }) => ({
          target: { type: 'direction', link, direction },
          source: id,
          stateTableIndex: internStates({ true: toMoveLabel(node, link === ports.node.link) }),
          steps,
          description,
        }));
      }
      const { label, style } = toFaultLabel(kind, params, description);
      // A trace fault applies a series of rows with changing values. Its label shows the average over all rows.
      const stateTableIndex = internStates({
        true: { label: traceFaultKeys.has(key) ? `${label} on average` : label, style },
      });
      const targets = toOverlayTargets(selectedTargets.get(key) ?? target, endpointsByName);
      return targets.map((overlayTarget) => ({
        target: overlayTarget,
        source: id,
        stateTableIndex,
        steps,
        description,
      }));
    });
  });
}

/** Returns the targets that were selected during the run, by signals or at random. */
function collectSelectedTargets(events: readonly RunEvent[]): ReadonlyMap<string, FaultTarget> {
  return new Map(selectEvents(events, 'target').map((event) => [`${event.step}#${event.fault}`, event]));
}

function toOverlayTargets(
  { directions, endpoints, nodes = [] }: FaultTarget,
  endpointsByName: ReadonlyMap<string, Topology['links'][number]['a']>,
): readonly PageOverlayTarget[] {
  // A node fault marks only the node. Marking its links too would add no information.
  if (nodes.length > 0) return nodes.map((node) => ({ type: 'node', node }));
  return [
    ...directions.map(({ link, direction }) => ({ type: 'direction', link, direction }) as const),
    ...endpoints.flatMap((name) => {
      const end = endpointsByName.get(name);
      return end === undefined ? [] : [{ type: 'port', node: end.node, interface: end.interface } as const];
    }),
  ];
}
