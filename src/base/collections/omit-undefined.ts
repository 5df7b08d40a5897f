type WithoutUndefined<T> = { [Key in keyof T]?: Exclude<T[Key], undefined> };

/** Returns a copy without the keys whose value is undefined. The other keys keep their order. */
export function omitUndefined<T extends object>(object: T): WithoutUndefined<T> {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as WithoutUndefined<T>;
}
