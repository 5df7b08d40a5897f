// Checks the links of the built site, including their anchors.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ORIGIN = 'http://site.invalid';

/** Returns a message for each dead link in `pages`, and for each picture, script or style from another site. */
export function findDeadLinks(site, base, pages) {
  const texts = new Map();
  const load = (file) => readFileSync(file, 'utf8').replaceAll(/(<script\b[^>]*>)[^]*?<\/script>/g, '$1');
  const read = (file) => texts.get(file) ?? texts.set(file, load(file)).get(file);
  const findProblem = (page, tag, address) => {
    const url = new URL(address.replaceAll('&amp;', '&'), `${ORIGIN}${base}${encodeURI(page)}`);
    if (url.protocol === 'data:') return undefined;
    if (url.origin !== ORIGIN) return tag === 'a' ? undefined : 'is not on this site';
    const path = decodeURIComponent(url.pathname).replace(/\/$/, '/index.html');
    const file = join(site, path.slice(base.length));
    if (!path.startsWith(base) || !existsSync(file)) return 'does not exist';
    // A sample's script creates its anchors.
    const hasAnchor =
      url.hash === '' ||
      path.startsWith(`${base}samples/`) ||
      read(file).includes(` id="${decodeURIComponent(url.hash.slice(1))}"`);
    return hasAnchor ? undefined : 'has no such heading';
  };
  const problems = pages.flatMap((page) =>
    [...read(join(site, page)).matchAll(/<(a|img|link|script)\b[^>]*? (?:href|src)="([^"]*)"/g)].flatMap(
      ([, tag, address]) => {
        const problem = findProblem(page, tag, address);
        return problem === undefined ? [] : [`${page}: ${address} ${problem}`];
      },
    ),
  );
  return [...new Set(problems)];
}
