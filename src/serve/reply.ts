import type { IncomingMessage, ServerResponse } from 'node:http';
import { escapeMarkupAndQuotes } from '../report/escape-text.ts';
import { PLAIN_POLICY } from './content-security-policy.ts';
import { renderHtmlDocument } from '../report/html/html-page.ts';

const COMMON_HEADERS: Readonly<Record<string, string>> = {
  'X-Content-Type-Options': 'nosniff',
  'X-Frame-Options': 'DENY',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Cache-Control': 'private, no-cache',
};

export interface HttpReplyOptions {
  readonly status?: number;
  readonly type: string;
  readonly policy?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export function startReply(
  response: ServerResponse,
  reply: HttpReplyOptions,
  bytes?: number,
): void {
  const { status = 200, type, policy = PLAIN_POLICY, headers } = reply;
  response.writeHead(status, {
    ...COMMON_HEADERS,
    'Content-Type': type,
    'Content-Security-Policy': policy,
    ...(bytes !== undefined && { 'Content-Length': String(bytes) }),
    ...headers,
  });
}

/** Sends a body that is already in memory. Concurrent requests share the same buffer. */
export function sendBody(
  { method }: IncomingMessage,
  response: ServerResponse,
  reply: HttpReplyOptions & { readonly body: Uint8Array | string },
): void {
  const body = typeof reply.body === 'string' ? Buffer.from(reply.body) : reply.body;
  startReply(response, reply, body.byteLength);
  response.end(method === 'HEAD' ? undefined : body);
}

export function sendRedirect(
  response: ServerResponse,
  to: string,
  headers: Readonly<Record<string, string>> = {},
): void {
  startReply(
    response,
    { status: 303, type: 'text/plain', headers: { Location: to, ...headers } },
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
  const body = renderHtmlDocument({
    title: text,
    style:
      'body{font:1rem/1.5 system-ui,sans-serif;max-width:40rem;margin:20vh auto;padding:0 1.5rem}',
    body: `<main><h1>${escapeMarkupAndQuotes(text)}</h1><p>${escapeMarkupAndQuotes(hint)}</p></main>`,
  });
  const policy = PLAIN_POLICY.replace("default-src 'none'", "default-src 'none'; style-src 'unsafe-inline'"); // prettier-ignore
  // A header, because browsers ignore `<meta http-equiv="refresh">` in a sandboxed page.
  const headers = autoRefresh ? { Refresh: '1' } : {};
  sendBody(request, response, { status, type: 'text/html; charset=utf-8', policy, headers, body });
}
