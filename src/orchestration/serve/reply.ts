import type { IncomingMessage, ServerResponse } from 'node:http';
import { DATA_FILE_POLICY } from './content-security-policy.ts';
import { renderStaticPage } from '../../results/report/html/html-page.ts';
import { readStaticPageAssets } from '../runner/evaluate-run-directory.ts';

export const HTML_TYPE = 'text/html; charset=utf-8';
export const JSON_TYPE = 'application/json; charset=utf-8';

const COMMON_HEADERS: Readonly<Record<string, string>> = {
  'X-Content-Type-Options': 'nosniff',
  'X-Frame-Options': 'DENY',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Cache-Control': 'private, no-cache',
};

export interface HttpResponseOptions {
  readonly status?: number;
  readonly contentType: string;
  readonly contentSecurityPolicy?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export function writeResponseHead(
  response: ServerResponse,
  options: HttpResponseOptions,
  contentLength?: number,
): void {
  const { status = 200, contentType, contentSecurityPolicy = DATA_FILE_POLICY, headers } = options;
  response.writeHead(status, {
    ...COMMON_HEADERS,
    'Content-Type': contentType,
    'Content-Security-Policy': contentSecurityPolicy,
    ...(contentLength !== undefined && { 'Content-Length': String(contentLength) }),
    ...headers,
  });
}

/** Sends a body that is already in memory. Concurrent requests share the same buffer. */
export function sendBody(
  { method }: IncomingMessage,
  response: ServerResponse,
  options: HttpResponseOptions & { readonly body: Uint8Array | string },
): void {
  const body = typeof options.body === 'string' ? Buffer.from(options.body) : options.body;
  writeResponseHead(response, options, body.byteLength);
  response.end(method === 'HEAD' ? undefined : body);
}

export function sendRedirect(
  response: ServerResponse,
  location: string,
  headers: Readonly<Record<string, string>> = {},
): void {
  writeResponseHead(
    response,
    { status: 303, contentType: 'text/plain', headers: { Location: location, ...headers } },
    0,
  );
  response.end();
}

export interface NoticePage {
  readonly status: number;
  readonly text: string;
  readonly hint?: string;
  /** True to reload the page every second. */
  readonly autoRefresh?: boolean;
}

/** Sends a small page with a message and a hint. */
export function sendNotice(
  request: IncomingMessage,
  response: ServerResponse,
  { status, text, hint = '', autoRefresh = false }: NoticePage,
): void {
  const header = { kind: 'Server', title: text, outcome: '', notes: [hint] };
  const link = status === 404 ? '<p><a href="/">Open the dashboard</a></p>' : '';
  const body = renderStaticPage({ header, body: link }, { ...readStaticPageAssets(), script: '' });
  const contentSecurityPolicy = DATA_FILE_POLICY.replace(
    "default-src 'none'",
    "default-src 'none'; style-src 'unsafe-inline'",
  );
  // A header, because browsers ignore `<meta http-equiv="refresh">` in a sandboxed page.
  const headers = autoRefresh ? { Refresh: '1' } : {};
  sendBody(request, response, { status, contentType: HTML_TYPE, contentSecurityPolicy, headers, body });
}
