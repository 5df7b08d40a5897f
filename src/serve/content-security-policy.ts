/** A hash is 32 bytes in base64. */
const HASH = /'sha256-[A-Za-z0-9+/]{43}='/gu;

/** Nothing but what stands here, in no frame. */
const DENY_ALL = [
  "default-src 'none'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
];

/** Of text and data. */
export const PLAIN_POLICY = [...DENY_ALL, 'sandbox'].join('; ');

/**
 * What a page that lies in a run directory may do. Whoever wrote it may have meant ill, so it is a stranger to this server: in a
 * sandbox without an origin it sees no other page and no cookie, and it can ask nobody for anything. In there its own script
 * runs, the one that it names by hash.
 * @param head where the page says its own policy
 */
export function storedPagePolicy(head: string): string {
  return [...inlineSourceDirectives(head), ...DENY_ALL, 'sandbox allow-scripts'].join('; ');
}

/** What a page may do that this build has made just now: it asks this server for what is new. */
export function renderedPagePolicy(head: string): string {
  return [...inlineSourceDirectives(head), ...DENY_ALL, "connect-src 'self'"].join('; ');
}

function inlineSourceDirectives(head: string): readonly string[] {
  const declared = /<meta http-equiv="Content-Security-Policy" content="([^"]*)">/u.exec(head)?.[1];
  const hashes = (directive: string): readonly string[] => {
    const part = declared?.split(';').find((text) => text.trim().startsWith(`${directive} `));
    return part?.match(HASH) ?? [];
  };
  const [scripts, styles] = [hashes('script-src'), hashes('style-src')];
  return [
    `script-src ${scripts.length === 0 ? "'none'" : scripts.join(' ')}`,
    // tables have a style and no script, and do not say its hash
    `style-src ${styles.length === 0 ? "'unsafe-inline'" : styles.join(' ')}`,
    'img-src data:',
  ];
}
