import { groupBy } from '../collections/group-by.ts';

/**
 * Puts together what shares a mark, through others too.
 *
 * @param sets marks that belong together
 * @returns tells of a mark which one stands for all that belong to it
 */
export function buildUnionFind<Key>(sets: Iterable<readonly Key[]>): (key: Key) => Key {
  const parents = new Map<Key, Key>();
  const findRoot = (key: Key): Key => {
    let root = key;
    for (let parent = parents.get(root); parent !== undefined; parent = parents.get(root))
      root = parent;
    return root;
  };
  for (const [first, ...others] of sets) {
    for (const other of others) {
      const [left, right] = [findRoot(first!), findRoot(other)];
      if (left !== right) parents.set(right, left);
    }
  }
  return findRoot;
}

/** Items that share a mark, through others too, in one group; in their order. Those without marks are left out. */
export function groupBySharedKeys<Item, Key>(
  items: readonly Item[],
  getKeys: (item: Item) => readonly Key[],
): readonly (readonly Item[])[] {
  const findRoot = buildUnionFind(items.map(getKeys));
  const itemsWithKeys = items.filter((item) => getKeys(item).length > 0);
  return [...groupBy(itemsWithKeys, (item) => findRoot(getKeys(item)[0]!)).values()];
}
