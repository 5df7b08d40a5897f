import { createHash } from 'node:crypto';
import { escapeMarkupAndQuotes } from '../escape-text.ts';
import { GENERATOR_META } from './dashboard-link.ts';
import { buildPageHeader, type CreateElement, type PageHeader } from './page-header.ts';
import { renderSummaryMeta } from './page-summary.ts';

/** The bundled JavaScript and CSS of a page. They are built from main.tsx and page.css in a `page` folder. */
export interface PageAssets {
  readonly script: string;
  readonly style: string;
  /** Set if the script polls its server for updates, as under `chaos serve`. */
  readonly asksServer?: true;
}

export interface HtmlPage {
  readonly title: string;
  /** The JSON that the script reads from the element with the ID `data`. */
  readonly data: unknown;
  /** The markup for browsers that have JavaScript disabled. */
  readonly noscriptHtml: string;
}

/** Renders a page that its script draws from embedded data. */
export function renderHtmlPage({ title, data, noscriptHtml }: HtmlPage, assets: PageAssets): string {
  const body = `<div id="page"><noscript><main class="plain">
${noscriptHtml}
</main></noscript></div>
<script id="data" type="application/json">${toEmbeddedJson(data)}</script>`;
  return renderSingleFile(title, body, assets);
}

export interface StaticPage {
  readonly header: PageHeader;
  /** The markup below the header. */
  readonly body: string;
  /** The rules for the page's figures. */
  readonly style?: string | undefined;
}

/** Renders a page that is complete without its script. */
export function renderStaticPage({ header, body, style = '' }: StaticPage, assets: PageAssets): string {
  const title = [`${header.kind}: ${header.title}`, header.answer].filter(Boolean).join('. ');
  const content = `${buildPageHeader(createMarkup, header).html}\n<main>\n${body}\n</main>`;
  return renderSingleFile(title, content, { ...assets, style: assets.style + style }, renderSummaryMeta(header));
}

const createMarkup: CreateElement<{ readonly html: string }> = (tag, attributes, ...children) => {
  const start = Object.entries(attributes).map(([name, value]) => ` ${name}="${escapeMarkupAndQuotes(value)}"`);
  const content = children.map((child) => (typeof child === 'string' ? escapeMarkupAndQuotes(child) : child.html));
  return { html: `<${tag}${start.join('')}>${content.join('')}</${tag}>` };
};

/** Renders a file that needs no network or server. Its policy allows only its own script and style, by hash. */
function renderSingleFile(title: string, content: string, assets: PageAssets, meta = ''): string {
  const script = assets.script.replaceAll('</script', '<\\/script');
  const policy = [
    "default-src 'none'",
    `script-src '${computeCspHash(script)}'`,
    `style-src '${computeCspHash(assets.style)}'`,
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
${GENERATOR_META}${meta}<title>${escapeMarkupAndQuotes(title)}</title>
<style>${assets.style}</style>
</head>
<body>
${content}${script === '' ? '' : `\n<script>${script}</script>`}
</body>
</html>
`;
}

function computeCspHash(content: string): string {
  return `sha256-${createHash('sha256').update(content).digest('base64')}`;
}

/** Escapes '<' and the two line separators that are valid in JSON but were not valid in older JavaScript. */
function toEmbeddedJson(data: unknown): string {
  return JSON.stringify(data)
    .replaceAll('<', '\\u003c')
    .replaceAll('\u2028', '\\u2028')
    .replaceAll('\u2029', '\\u2029');
}
