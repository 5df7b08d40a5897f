/** One of the two versions of a lab. An audit has only the side 'new'. */
export type Side = 'old' | 'new';

export type PerSide<Value> = Readonly<Partial<Record<Side, Value>>>;

/** Returns the sides that have a value, with the old side first. */
export function listSides<Value>(values: PerSide<Value>): readonly (readonly [Side, Value])[] {
  return (['old', 'new'] as const).flatMap((side) => (values[side] === undefined ? [] : [[side, values[side]]]));
}

export function mapSides<Value, Result>(
  values: PerSide<Value>,
  map: (value: Value, side: Side) => Result,
): PerSide<Result> {
  return Object.fromEntries(listSides(values).map(([side, value]) => [side, map(value, side)]));
}

/** Maps both sides concurrently. */
export async function mapSidesAsync<Value, Result>(
  values: PerSide<Value>,
  map: (value: Value, side: Side) => Promise<Result>,
): Promise<PerSide<Result>> {
  const entries = listSides(values).map(async ([side, value]) => [side, await map(value, side)] as const);
  return Object.fromEntries(await Promise.all(entries));
}
