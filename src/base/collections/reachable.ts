/** Returns the starts and all nodes that a path leads to from them, in breadth-first order. */
export function collectReachable<Node>(
  starts: Iterable<Node>,
  listNext: (node: Node) => Iterable<Node>,
): ReadonlySet<Node> {
  const reached = new Set(starts);
  // The loop also visits the nodes that it adds to the set.
  for (const node of reached) for (const next of listNext(node)) reached.add(next);
  return reached;
}
