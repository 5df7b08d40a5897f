import { isDeepStrictEqual } from 'node:util';

/** Returns a copy of a document with a value at the path. Undefined removes the key. */
export function withValue(parent, [key, ...rest], value) {
  if (key === undefined) return value;
  const copy = key === '0' ? [...(parent ?? [])] : { ...parent };
  copy[key] = withValue(copy[key], rest, value);
  return copy;
}

/** Compares the labs that a reader returns without and with a key: 'applied', 'noted' or 'silent'. */
export function findEffect(without, withKey) {
  const [before, after] = [without, withKey].map((lab) => {
    const { notHonoured, ...rest } = JSON.parse(
      JSON.stringify(lab, (key, value) => (key === 'position' ? undefined : value)),
    );
    return { notes: notHonoured.map(({ key, message }) => `${key}: ${message}`), rest };
  });
  if (!isDeepStrictEqual(before.rest, after.rest)) return 'applied';
  return after.notes.some((note) => !before.notes.includes(note)) ? 'noted' : 'silent';
}
