/** `Map.getOrInsertComputed` for the modules that the HTML pages import. Older browsers lack that method. */
export function getOrCreate<Key, Value>(map: Map<Key, Value>, key: Key, create: () => NoInfer<Value>): Value {
  const existing = map.get(key);
  if (existing !== undefined || map.has(key)) return existing as Value;
  const created = create();
  map.set(key, created);
  return created;
}

/** Caches the results of a pure function by the identity of its argument, which must never change. */
export function memoizeByIdentity<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const results = new WeakMap<Key, Value>();
  return (key) => {
    if (!results.has(key)) results.set(key, compute(key));
    return results.get(key) as Value;
  };
}

/** Appends an item to the list for a key. */
export function appendTo<Key, Item>(map: Map<Key, Item[]>, key: Key, item: Item): void {
  getOrCreate(map, key, () => []).push(item);
}

/** Adds to the counter for a key, which starts at 0. */
export function increment<Key>(counters: Map<Key, number>, key: Key, amount: number = 1): void {
  counters.set(key, (counters.get(key) ?? 0) + amount);
}

/** Returns the value of an own key. A user's name such as 'constructor' must not find an inherited member. */
export function getOwn<Value>(record: Readonly<Record<string, Value>>, key: string): Value | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}
