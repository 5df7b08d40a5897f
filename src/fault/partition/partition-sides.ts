import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import { uniform } from '../random.ts';

/** Who does not hear whom: node -> the nodes of which nothing reaches it. Pure; nothing here knows the lab. */
export type BlockedSenders = ReadonlyMap<string, ReadonlySet<string>>;

/** How a set of nodes is divided. */
export const PARTITION_SHAPES = ['halves', 'majority', 'bridge', 'ring', 'singles'] as const;
export type PartitionShape = (typeof PARTITION_SHAPES)[number];

/** The fewest nodes that can be divided so: with fewer everybody would still hear everybody. */
export const MIN_NODES_BY_SHAPE: Readonly<Record<PartitionShape, number>> = {
  halves: 2,
  majority: 3,
  bridge: 3,
  ring: 4,
  singles: 2,
};

/** Sides of which none hears another. */
export function isolateSides(sides: readonly (readonly string[])[]): BlockedSenders {
  return buildBlockedSenders(sides.flat(), (receiver, sender) => {
    const receiverSide = sides.find((side) => side.includes(receiver));
    return receiverSide?.includes(sender) === false;
  });
}

/** What is left when only these nodes do not hear: one way. */
export function restrictToReceivers(
  blocked: BlockedSenders,
  receivers: readonly string[],
): BlockedSenders {
  return new Map([...blocked].filter(([receiver]) => receivers.includes(receiver)));
}

/**
 * halves: the first half of the nodes, one more where they are odd, and the rest. majority: the largest minority is cut
 * off (of 4 nodes 3 and 1, of 5 nodes 3 and 2). bridge: `middle` hears both halves of the others. ring: each hears its
 * neighbours, as far as makes a majority with itself, so that no two see the same one. singles: nobody hears anybody.
 */
export function divideNodes(
  nodes: readonly string[],
  into: PartitionShape,
  middle?: string,
): BlockedSenders {
  const n = nodes.length;
  switch (into) {
    case 'halves':
      return isolateSides(splitAt(nodes, Math.ceil(n / 2)));
    case 'majority':
      return isolateSides(splitAt(nodes, Math.floor(n / 2) + 1));
    case 'bridge': {
      const bridgeNode = middle ?? nodes[Math.floor(n / 2)] ?? '';
      const others = nodes.filter((node) => node !== bridgeNode);
      const halves = isolateSides(splitAt(others, Math.ceil(others.length / 2)));
      return new Map(nodes.map((node) => [node, halves.get(node) ?? new Set<string>()]));
    }
    case 'ring': {
      // a majority is floor(n / 2) + 1 with itself in it: half of that to each side
      const reach = Math.ceil(Math.floor(n / 2) / 2);
      return buildBlockedSenders(nodes, (receiver, sender) => {
        const distance = Math.abs(nodes.indexOf(receiver) - nodes.indexOf(sender));
        return Math.min(distance, n - distance) > reach;
      });
    }
    case 'singles':
      return isolateSides(nodes.map((node) => [node]));
    default:
      return into satisfies never;
  }
}

/** In an order that the generator chooses (Fisher and Yates). */
export function shuffleNodes(nodes: readonly string[], random: RandomGenerator): readonly string[] {
  const order = [...nodes];
  for (let last = order.length - 1; last > 0; last--) {
    const other = Math.floor(uniform(random) * (last + 1));
    [order[last], order[other]] = [order[other] ?? '', order[last] ?? ''];
  }
  return order;
}

function splitAt(nodes: readonly string[], at: number): readonly (readonly string[])[] {
  return [nodes.slice(0, at), nodes.slice(at)];
}

function buildBlockedSenders(
  nodes: readonly string[],
  isBlocked: (receiver: string, sender: string) => boolean,
): BlockedSenders {
  return new Map(
    nodes.map((receiver) => [
      receiver,
      new Set(nodes.filter((sender) => isBlocked(receiver, sender))),
    ]),
  );
}
