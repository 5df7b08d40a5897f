/** The number of bytes at the start of an HTML page in which its content security policy must appear. */
export const POLICY_SEARCH_BYTES = 4096;

/** A SHA-256 hash is 32 bytes in base64. */
const HASH_SOURCE_PATTERN = /'sha256-[A-Za-z0-9+/]{43}='/gu;

/** Denies everything that is not explicitly allowed, and forbids framing. */
const DENY_ALL = ["default-src 'none'", "base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'"];

/** The policy for text and data files. */
export const DATA_FILE_POLICY = [...DENY_ALL, 'sandbox'].join('; ');

/**
 * Returns the content security policy for an HTML file from a run directory. The file is untrusted, so it runs in a
 * sandbox with an opaque origin. It cannot read other pages or cookies, or make requests. Only the scripts that it
 * lists by hash can run.
 * @param head the start of the file, which contains the page's own policy
 */
export function buildStoredPagePolicy(head: string): string {
  return [...getInlineSourceDirectives(head), ...DENY_ALL, 'sandbox allow-scripts'].join('; ');
}

/** Returns the policy for a page that this server has just rendered. It may poll the server for updates. */
export function buildRenderedPagePolicy(head: string): string {
  return [...getInlineSourceDirectives(head), ...DENY_ALL, "connect-src 'self'"].join('; ');
}

function getInlineSourceDirectives(head: string): readonly string[] {
  const declaredPolicy = /<meta http-equiv="Content-Security-Policy" content="([^"]*)">/u.exec(head)?.[1];
  const findHashes = (directive: string): readonly string[] => {
    const part = declaredPolicy?.split(';').find((text) => text.trim().startsWith(`${directive} `));
    return part?.match(HASH_SOURCE_PATTERN) ?? [];
  };
  const [scripts, styles] = [findHashes('script-src'), findHashes('style-src')];
  return [
    `script-src ${scripts.length === 0 ? "'none'" : scripts.join(' ')}`,
    // The table-*.html pages of older versions have an inline style without a hash, and no script.
    `style-src ${styles.length === 0 ? "'unsafe-inline'" : styles.join(' ')}`,
    'img-src data:',
  ];
}
