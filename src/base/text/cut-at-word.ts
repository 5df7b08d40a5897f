/** Shortens a text to whole words. Reports could not recognize and mask the first half of a secret. */
export function cutAtWord(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  return `${text
    .slice(0, maxLength + 1)
    .replace(/(?:^|(?<=[\s"']))[^\s"']*$/u, '')
    .slice(0, maxLength)}…`;
}

/** Shortens a text to `maxLength` characters, including the ellipsis. It never splits a surrogate pair. */
export function truncate(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const characters = Array.from(text);
  return characters.length <= maxLength ? text : `${characters.slice(0, maxLength - 1).join('')}…`;
}
