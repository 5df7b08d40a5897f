/** Shortens a text to whole words. Reports could not recognize and mask the first half of a secret. */
export function cutAtWord(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  return `${text
    .slice(0, maxLength + 1)
    .replace(/(?:^|(?<=[\s"']))[^\s"']*$/u, '')
    .slice(0, maxLength)}…`;
}
