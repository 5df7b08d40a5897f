import { z } from 'zod';
import type { DesiredEffect, WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { isSameDirection } from '../../../model/desired-state/node-move.ts';
import { duration, formatDuration } from '../../../input/scenario/units.ts';
import type { FaultCount, WireFaultKind } from '../fault.ts';
import type { PlannedFault } from '../planned-fault.ts';
import { resolveMovePorts, type MovePorts } from './move-ports.ts';

export interface MoveParams extends Readonly<z.output<typeof schema>> {
  /** The ports in the topology. The planner sets this field. */
  readonly inLab?: MovePorts;
}

const schema = z
  .strictObject({
    node: z.string().describe('the node that moves; if it has several links, name the interface, such as `vm:eth1`'),
    to: z.string().describe('the switch that the node moves to, or one of its spare ports, such as `sw-b:eth3`'),
    downtime: duration({ min: 0 })
      .default(0)
      .describe('how long the node is connected to neither switch at the start (default 0s)'),
    announce: z
      .boolean()
      .default(true)
      .describe("whether chaos announces the node's addresses from the new port after the downtime (default true)"),
  })
  .transform(({ node, to, downtime, announce }) => ({ node, to, downtimeNs: downtime, announce }));

/** Connects a node to another switch without telling the node, as the live migration of a virtual machine does. */
export const move: WireFaultKind<MoveParams> = {
  name: 'move',
  scope: 'wire',
  traits: { impact: 'edit', isSilent: false, needsReaction: true },
  hunt: { targets: 'timeline', lengths: { long: 4 }, minMs: 5000 },
  vendorSupport: 'all',
  about:
    'Moves a node to another switch, like the live migration of a virtual machine. The node keeps its carrier, addresses and TCP connections, and the old switch port stays up. The new switch needs a spare port, which is a link to a switch that has no other link.',
  schema,
  example: 'move: { node: talker, to: sw-b, downtime: 300ms }',
  verificationMethod:
    'chaos counts the frames between the node and the new port, and the announcements. If no frame passed, or an announcement could not be sent, the run is inconclusive',
  selectsOwnTarget: true,
  targetParams: { node: 'name', to: 'name' },
  describe: ({ node, to, downtimeNs, announce }) =>
    [
      `${node} moves to ${to}`,
      ...(downtimeNs > 0 ? [`downtime ${formatDuration(downtimeNs)}`] : []),
      ...(announce ? [] : ['not announced']),
    ].join(', '),
  resolve(params, { topology }) {
    const inLab = resolveMovePorts(params, topology);
    if ('message' in inLab) return inLab;
    const { node, oldPort, newPort, placeholder } = inLab;
    return { params: { ...params, inLab }, directions: [node, oldPort, newPort, placeholder] };
  },
  getExpectedEffects: () => (['moved', 'downtime', 'announced', 'cut'] as const).map((quantity) => ({ quantity })),
  getDesiredEffects: (params, direction, fault) => getEffects(params, direction, fault, false),
  phases(params, direction, fault, { fromNs, toNs }) {
    if (params.downtimeNs === 0) return undefined;
    const wants = getEffects(params, direction, fault, true);
    return [{ fromNs, toNs: Math.min(toNs, fromNs + params.downtimeNs), wants }];
  },
  explainMissingEffect,
};

/** Returns undefined for a fault of another kind. */
export function getMovePorts({ kind, params }: Pick<PlannedFault, 'kind' | 'params'>): MovePorts | undefined {
  return kind === move.name ? (params as MoveParams).inLab : undefined;
}

/** Returns 0 for a fault of another kind. */
export function getMoveDowntimeNs({ kind, params }: Pick<PlannedFault, 'kind' | 'params'>): number {
  return kind === move.name ? (params as MoveParams).downtimeNs : 0;
}

function getEffects(
  { inLab, announce }: MoveParams,
  { link, direction }: WireDirection,
  fault: string,
  isDowntime: boolean,
): readonly DesiredEffect[] {
  if (inLab === undefined) return [];
  const base = { link, direction, fault };
  const cut: DesiredEffect = { kind: 'cut', ...base };
  const downtime = isDowntime ? [cut] : [];
  if (isSameDirection(base, inLab.node)) {
    const movedNode = { announces: announce && !isDowntime };
    return [...downtime, { kind: 'redirect', ...base, to: inLab.placeholder, movedNode }];
  }
  if (isSameDirection(base, inLab.newPort)) return [...downtime, { kind: 'redirect', ...base, to: inLab.oldPort }];
  return [cut];
}

function explainMissingEffect({ node, to, announce }: MoveParams, counts: readonly FaultCount[]): readonly string[] {
  if (!counts.some(({ quantity, hit }) => quantity === 'moved' && hit > 0)) {
    return [`no frame passed between ${node} and ${to}; send traffic from ${node}, or make the step longer`];
  }
  const isAnnounced = counts.some(({ quantity, seen, hit }) => quantity === 'announced' && seen > 0 && hit === seen);
  if (isAnnounced || !announce) return [];
  return [`${node} could not be announced: its interface was down or had no IP address`];
}
