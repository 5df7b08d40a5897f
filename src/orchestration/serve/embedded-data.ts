const DATA_START_TAG = '<script id="data" type="application/json">';

/** Returns the JSON that a rendered page embeds, so that the browser can update without reloading. */
export function extractEmbeddedData(html: Uint8Array): Uint8Array {
  const bytes = Buffer.from(html.buffer, html.byteOffset, html.byteLength);
  const from = bytes.indexOf(DATA_START_TAG) + DATA_START_TAG.length;
  return bytes.subarray(from, bytes.indexOf('</script>', from));
}
