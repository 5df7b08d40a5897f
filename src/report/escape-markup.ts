/** Text between tags of HTML and XML. */
export function escapeMarkup(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** The same within double quotes too. */
export function escapeMarkupAndQuotes(text: string): string {
  return escapeMarkup(text).replaceAll('"', '&quot;');
}
