/** Converts 'aa:c1:ab:00:00:01' to six bytes. */
export function macToBytes(mac: string): Buffer {
  return Buffer.from(mac.replaceAll(':', ''), 'hex');
}

/** Formats bytes as 'aa:c1:ab:00:00:01'. */
export function formatMac(bytes: Buffer): string {
  return bytes.toString('hex').replaceAll(/(..)(?=.)/g, '$1:');
}

const MAC_FORMATS = [/^[0-9a-f]{2}([:-])[0-9a-f]{2}(\1[0-9a-f]{2}){4}$/i, /^([0-9a-f]{4}\.){2}[0-9a-f]{4}$/i];

/**
 * Converts 'AA-C1-AB-00-00-01' or 'aac1.ab00.0001' to 'aa:c1:ab:00:00:01'. Returns undefined if the text is not a MAC
 * address.
 */
export function normalizeMac(text: string): string | undefined {
  if (!MAC_FORMATS.some((format) => format.test(text))) return undefined;
  return formatMac(Buffer.from(text.replaceAll(/[^0-9a-f]/gi, ''), 'hex'));
}
