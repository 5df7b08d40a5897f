import { oppositeDirection, type WireDirection } from './desired-effect.ts';

/** A node that takes the place of a placeholder on another link. Both are given by the direction in which they send. */
export interface NodeMove {
  readonly node: WireDirection;
  readonly placeholder: WireDirection;
}

export function reverseDirection({ link, direction }: WireDirection): WireDirection {
  return { link, direction: oppositeDirection(direction) };
}

export function isSameDirection(one: WireDirection, other: WireDirection): boolean {
  return one.link === other.link && one.direction === other.direction;
}

type LinkWithEnds = Readonly<{ id: string; a: unknown; b: unknown }>;

/** Returns the end of a link that sends in this direction. */
export function findSender<Link extends LinkWithEnds>(
  links: readonly Link[],
  direction: WireDirection,
): Link['a' | 'b'] | undefined {
  return links.find(({ id }) => id === direction.link)?.[getSenderSide(direction)];
}

/** Returns the links during a move. The node's own link is gone, and the node is on the placeholder's link. */
export function applyMove<Link extends LinkWithEnds>(
  links: readonly Link[],
  { node, placeholder }: NodeMove,
): readonly Link[] {
  const end = findSender(links, node);
  if (end === undefined) return links;
  return links
    .filter(({ id }) => id !== node.link)
    .map((link) => (link.id === placeholder.link ? { ...link, [getSenderSide(placeholder)]: end } : link));
}

function getSenderSide({ direction }: WireDirection): 'a' | 'b' {
  return direction === 'a>b' ? 'a' : 'b';
}
