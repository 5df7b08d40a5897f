import { z } from 'zod';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import { unique } from '../../../base/collections/lists.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import type { ExpectedEffect, DesiredEffect } from '../../../model/desired-state/desired-effect.ts';
import type { Stored } from '../../../base/collections/stored.ts';
import type { ResolvedFaultParams, FaultResolveContext, WireFaultKind } from '../fault.ts';
import {
  isolateSides,
  divideNodes,
  PARTITION_SHAPES,
  MIN_NODES_BY_SHAPE,
  restrictToReceivers,
  shuffleNodes,
} from './partition-sides.ts';
import type { BlockedSenders } from './partition-sides.ts';
import { findPartitionCuts, type PartitionCut } from './partition-links.ts';

/**
 * The parameters of the `partition` fault, named as in YAML. Either `groups` lists the sides, or `of` lists the nodes
 * and `into` gives the shape to divide them into.
 */
export interface PartitionParams extends Stored<typeof schema> {
  /** The parameters resolved against the topology. The planner sets this field. */
  readonly inLab?: {
    /** The blocked senders of each receiver. */
    readonly deaf: readonly (readonly [receiver: string, blockedSenders: readonly string[]])[];
    /** The link directions that drop frames. */
    readonly silences: readonly PartitionCut[];
  };
}

const nodeNamesSchema = z
  .union([z.string().transform((name) => [name]), z.array(z.string()).min(1)])
  .describe('a node, a group, a selector, or a list of them');

const schema = z
  .strictObject({
    groups: z
      .array(nodeNamesSchema)
      .min(2, 'a partition needs at least two groups')
      .optional()
      .describe('the sides of the partition; each is a node, a group, a selector, or a list of them'),
    of: nodeNamesSchema.optional().describe('alternative to `groups`: the nodes to divide with `into`, in this order'),
    into: z
      .enum(PARTITION_SHAPES)
      .optional()
      .describe(
        'how to divide `of`. `halves`: two halves. `majority`: a majority and the largest possible minority. `bridge`: two halves and one node that reaches both. `ring`: each node reaches a different majority. `singles`: every node is isolated',
      ),
    middle: z.string().optional().describe('with `into: bridge`: the node that reaches both halves'),
    shuffle: z.boolean().optional().describe('shuffle `of` with the seed before dividing it'),
    toward: z
      .union([z.string(), z.array(z.string()).min(1)])
      .optional()
      .describe(
        'one-way partition: drop only the traffic toward these nodes (a node, a group, a selector, or a list of them)',
      ),
  })
  .superRefine((input, context) => {
    const reject = (path: string[], message: string): void => {
      context.addIssue({ code: 'custom', path, message });
    };
    if ((input.groups === undefined) === (input.of === undefined)) {
      reject([], 'partition needs either groups: [east, west], or of: cluster with into: halves');
    }
    if (input.of !== undefined && input.into === undefined) {
      reject(['of'], `'of' needs 'into', which is one of ${PARTITION_SHAPES.join(', ')}`);
    }
    for (const key of ['into', 'shuffle'] as const) {
      if (input.groups !== undefined && input[key] !== undefined) {
        reject([key], `'${key}' applies only to 'of', not to 'groups'`);
      }
    }
    if (input.middle !== undefined && input.into !== 'bridge') {
      reject(['middle'], "'middle' applies only to 'into: bridge'");
    }
  })
  .transform((input) => omitUndefined(input));

/** Isolates groups of nodes from each other, regardless of the topology between them. */
export const partition: WireFaultKind<PartitionParams> = {
  name: 'partition',
  scope: 'wire',
  traits: { impact: 'removal', isSilent: true, needsReaction: false },
  hunt: { targets: 'single', lengths: { short: 1, long: 4 }, minMs: 1 },
  vendorSupport: 'all',
  about:
    'Splits nodes into sides that cannot reach each other. All affected links change at the same time and keep carrier. A link between two sides drops all packets. If the sides are connected through a switch that is on no side, chaos drops each frame by the node that sent it, whatever MAC address it has.',
  schema,
  example: 'partition: { groups: [client-a, [client-b, fw-a, fw-b]] }',
  verificationMethod:
    'chaos counts the dropped packets. If a node may have carried a packet across the partition (by routing, a tunnel, MPLS or NAT), a switch may have sent a frame to the wrong side because of a shared MAC address, or the sender of a frame is unknown, the run is inconclusive',
  selectsOwnTarget: true,
  targetParams: { groups: 'sides', of: 'nodes', middle: 'name', toward: 'nodes' },
  describe,
  resolve: resolvePartition,
  getExpectedEffects,
  getDesiredEffects: ({ inLab: resolved }, { link, direction }, fault) =>
    (resolved?.silences ?? [])
      .filter((cut) => cut.link === link && cut.direction === direction)
      .map((cut) => toDesiredState(cut, fault)),
};

function toDesiredState(
  { link, direction, from, senders, isAddressCheck, competitors }: PartitionCut,
  fault: string,
): DesiredEffect {
  if (from === null) return { kind: 'cut', link, direction, fault };
  if (competitors) return { kind: 'drop', link, direction, fault, match: { competitors }, ratio: 0 };
  if (isAddressCheck) return { kind: 'drop', link, direction, fault, match: { expectedMacs: from }, ratio: 0 };
  return { kind: 'drop', link, direction, fault, match: { sourceMacs: from, ...(senders && { senders }) }, ratio: 1 };
}

function getExpectedEffects({ inLab: resolved }: PartitionParams): readonly ExpectedEffect[] {
  const cuts = resolved?.silences ?? [{ from: null }, { from: [] }];
  return [
    ...(cuts.some(({ from }) => from === null) ? [{ quantity: 'cut' } as const] : []),
    ...(cuts.some(({ from }) => from !== null) ? [{ quantity: 'loss', ratio: 1 } as const] : []),
  ];
}

function resolvePartition(
  params: PartitionParams,
  lab: FaultResolveContext,
): ResolvedFaultParams<PartitionParams> | ParamRejection | undefined {
  const blocked = params.groups === undefined ? resolveShape(params, lab) : resolveGroups(params.groups, lab);
  if (blocked === undefined || 'message' in blocked) return blocked;
  const members = [...blocked.keys()];
  let blockedPairs: BlockedSenders = blocked;
  if (params.toward !== undefined) {
    const receivers = resolveMembers([params.toward].flat(), ['toward'], lab);
    if (receivers === undefined) return undefined;
    const outsider = receivers.find((node) => !members.includes(node));
    if (outsider !== undefined) {
      return { message: `${outsider} is not on any side of the partition`, path: ['toward'] };
    }
    blockedPairs = restrictToReceivers(blocked, receivers);
  }
  const cuts = findPartitionCuts(blockedPairs, members, lab.topology);
  if ('router' in cuts) {
    const { receiver, sender, router } = cuts;
    if (members.includes(router)) {
      return { message: `${sender} can also reach ${receiver} through the vendor node ${router}, which reaches both` };
    }
    return {
      message: `${sender} can also reach ${receiver} through ${router}, which is not on any side of the partition`,
      hint: `add ${router} to one of the sides; a partition cannot block the packets that another node routes`,
    };
  }
  if (cuts.length === 0) return { message: 'no link connects the sides of the partition' };
  const directions = [
    ...new Map(cuts.map(({ link, direction }) => [`${link} ${direction}`, { link, direction }])).values(),
  ];
  const pairs = [...blockedPairs]
    .filter(([, blockedSenders]) => blockedSenders.size > 0)
    .map(([receiver, blockedSenders]) => [receiver, [...blockedSenders]] as const);
  return { params: { ...params, inLab: { deaf: pairs, silences: cuts } }, directions };
}

function resolveGroups(
  groups: readonly (readonly string[])[],
  lab: FaultResolveContext,
): BlockedSenders | ParamRejection | undefined {
  const assignedNodes = new Set<string>();
  const sides: (readonly string[])[] = [];
  for (const [index, group] of groups.entries()) {
    const nodes = resolveMembers(group, ['groups', index], lab);
    if (nodes === undefined) return undefined;
    for (const node of nodes) {
      if (assignedNodes.has(node)) {
        const hint = "for a node that reaches both sides, use 'into: bridge'";
        return { message: `${node} is on two sides of the partition`, path: ['groups', index], hint };
      }
      assignedNodes.add(node);
    }
    sides.push(nodes);
  }
  return isolateSides(sides);
}

function resolveShape(
  { of = [], into = 'halves', middle, shuffle }: PartitionParams,
  lab: FaultResolveContext,
): BlockedSenders | ParamRejection | undefined {
  const nodes = resolveMembers(of, ['of'], lab);
  if (nodes === undefined) return undefined;
  if (nodes.length < MIN_NODES_BY_SHAPE[into]) {
    const message = `'into: ${into}' needs at least ${MIN_NODES_BY_SHAPE[into]} nodes, but 'of' has ${nodes.length}`;
    return { message, path: ['of'] };
  }
  if (middle !== undefined && !nodes.includes(middle)) {
    return { message: `${middle} is not one of the nodes in 'of'`, path: ['middle'] };
  }
  return divideNodes(shuffle === true ? shuffleNodes(nodes, lab.random) : nodes, into, middle);
}

function resolveMembers(
  list: readonly string[],
  yamlPath: readonly (string | number)[],
  lab: FaultResolveContext,
): readonly string[] | undefined {
  const nodeLists = list.map((name, index) => lab.nodes(name, [...yamlPath, index]));
  const nodes = nodeLists.filter((each) => each !== undefined).flat();
  return nodeLists.includes(undefined) ? undefined : unique(nodes);
}

function describe({ groups, of = [], into, toward, inLab: resolved }: PartitionParams): string {
  const directionLabel = toward === undefined ? '' : `, only toward ${[toward].flat().join(' ')}`;
  if (groups !== undefined) return groups.map((side) => side.join(' ')).join(' | ') + directionLabel;
  const nodeList = of.join(' ');
  const blockedPairs =
    resolved?.deaf.map(([receiver, blockedSenders]) => `${receiver} ✗ ${blockedSenders.join(' ')}`) ?? [];
  const detail = blockedPairs.length === 0 ? '' : ` (${blockedPairs.join(', ')})`;
  return `${nodeList} into ${into ?? 'halves'}${detail}${directionLabel}`;
}
