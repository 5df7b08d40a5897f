import { createHash } from 'node:crypto';
import { escapeMarkupAndQuotes } from '../escape-markup.ts';

/** What the build made of a folder `page`: main.tsx and page.css. */
export interface PageAssets {
  readonly script: string;
  readonly style: string;
  /** the script asks the server that the page came from for what is new: `chaos serve` */
  readonly asksServer?: true;
}

export interface HtmlPage {
  readonly title: string;
  /** JSON that the script finds in the element `data` */
  readonly data: unknown;
  /** markup for who has scripts switched off */
  readonly plain: string;
}

/**
 * A page as one file that needs no network and no server. Its own script and style are the only ones that it lets run, by
 * hash; the data is JSON that no parser of HTML can mistake for markup.
 */
export function renderHtmlPage({ title, data, plain }: HtmlPage, assets: PageAssets): string {
  const script = assets.script.replaceAll('</script', '<\\/script');
  const policy = [
    "default-src 'none'",
    `script-src '${cspHash(script)}'`,
    `style-src '${cspHash(assets.style)}'`,
    'img-src data:',
    ...(assets.asksServer === true ? ["connect-src 'self'"] : []),
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="generator" content="chaos">
<title>${escapeMarkupAndQuotes(title)}</title>
<style>${assets.style}</style>
</head>
<body>
<div id="page"><noscript><main class="plain">
${plain}
</main></noscript></div>
<script id="data" type="application/json">${toEmbeddedJson(data)}</script>
<script>${script}</script>
</body>
</html>
`;
}

function cspHash(content: string): string {
  return `sha256-${createHash('sha256').update(content).digest('base64')}`;
}

/** No '<' in it, and none of the two line ends that JSON allows and scripts did not. */
function toEmbeddedJson(data: unknown): string {
  return JSON.stringify(data)
    .replaceAll('<', '\\u003c')
    .replaceAll('\u2028', '\\u2028')
    .replaceAll('\u2029', '\\u2029');
}
