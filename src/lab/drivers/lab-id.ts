/** The path of a lab's control socket contains its ID, and is limited to 107 bytes. */
const MAX_DERIVED_LENGTH = 40;

/** Converts a lab's name, which can be free text, for use in file names, container names and commands. */
export function toLabId(name: string): string {
  const id = name.replaceAll(/[^\w.-]+/gu, '-').replace(/^[_.-]+/u, '');
  return id === name ? id : id.slice(0, MAX_DERIVED_LENGTH) || 'lab';
}
