/** Maps the name of a member in the source to the name with which the library API was released. */
export type PublicNames = Readonly<Record<string, string>>;

/** The type `T` as library users see it. */
export type WithPublicNames<T, Names extends PublicNames> = {
  [Key in keyof T as Key extends keyof Names ? Names[Key] : Key]: T[Key];
};

/** Returns a copy of a plain object whose members have their public names. */
export function toPublicNames<T extends object, Names extends PublicNames>(
  value: T,
  names: Names,
): WithPublicNames<T, Names> {
  const members = Object.entries(value).map(([name, member]): [string, unknown] => [names[name] ?? name, member]);
  return Object.fromEntries(members) as WithPublicNames<T, Names>;
}

/**
 * Returns a view of a user's object whose members have their source names. It is a proxy, because a copy of a class
 * instance would lose its methods and private fields.
 */
export function fromPublicNames(value: object, names: PublicNames): object {
  const get = (_: object, name: string): unknown => {
    const member: unknown = Reflect.get(value, Object.hasOwn(names, name) ? (names[name] ?? name) : name);
    return typeof member === 'function' ? member.bind(value) : member;
  };
  return new Proxy({}, { get });
}
