/** Escapes text for use between HTML or XML tags. */
export function escapeMarkup(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** Escapes text so that it is also safe in a double-quoted attribute. */
export function escapeMarkupAndQuotes(text: string): string {
  return escapeMarkup(text).replaceAll('"', '&quot;');
}

export function escapeRegExp(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|/]/gu, String.raw`\$&`);
}
