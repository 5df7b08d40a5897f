/** Adds the item to the set if `isMember` is true, and removes it otherwise. */
export function setMembership<Item>(set: Set<Item>, item: Item, isMember: boolean): void {
  if (isMember) set.add(item);
  else set.delete(item);
}
