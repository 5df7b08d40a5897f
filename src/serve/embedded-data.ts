const START = '<script id="data" type="application/json">';

/** What a page that we made embeds, as it stands there: the page can read it anew without being loaded. */
export function extractEmbeddedData(html: Uint8Array): Uint8Array {
  const bytes = Buffer.from(html.buffer, html.byteOffset, html.byteLength);
  const from = bytes.indexOf(START) + START.length;
  return bytes.subarray(from, bytes.indexOf('</script>', from));
}
