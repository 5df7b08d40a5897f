import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ServedPage } from './served-page.ts';
import { extractEmbeddedData } from './embedded-data.ts';
import type { LiveState } from './live-state.ts';
import { POLICY_SEARCH_BYTES, buildRenderedPagePolicy } from './content-security-policy.ts';
import { HTML_TYPE, JSON_TYPE, sendBody, sendNotice } from './reply.ts';
import { getReportUrlPath, type RequestTarget } from './run-url.ts';

/** Sends a rendered page, or one of the resources that its script polls: the status (`?live`) or the data (`?data`). */
export function sendServedPage(
  request: IncomingMessage,
  response: ServerResponse,
  { document, query }: { readonly document: ServedPage | undefined } & Pick<RequestTarget, 'query'>,
): void {
  if (document === undefined && query !== '') {
    // The page's script will retry.
    sendBody(request, response, { status: 503, contentType: JSON_TYPE, body: 'null' });
  } else if (document === undefined) {
    const hint = 'This page refreshes automatically.';
    sendNotice(request, response, { status: 200, text: 'Loading runs ...', hint, autoRefresh: true });
  } else if (query === 'live') {
    sendBody(request, response, { contentType: JSON_TYPE, body: JSON.stringify(toLiveState(document)) });
  } else if (query === 'data') {
    sendBody(request, response, { contentType: JSON_TYPE, body: extractEmbeddedData(document.html) });
  } else {
    const head = new TextDecoder().decode(document.html.subarray(0, POLICY_SEARCH_BYTES));
    const contentSecurityPolicy = buildRenderedPagePolicy(head);
    sendBody(request, response, { contentType: HTML_TYPE, contentSecurityPolicy, body: document.html });
  }
}

/** Tells the page of a live run that the final report exists. */
export function sendRunEnded(request: IncomingMessage, response: ServerResponse): void {
  const state: LiveState = { version: 'ended', isLive: false, status: '', running: [] };
  sendBody(request, response, { contentType: JSON_TYPE, body: JSON.stringify(state) });
}

function toLiveState({ version, isLive, status, running }: ServedPage): LiveState {
  const links = running.map(({ directory, text }) => ({ href: getReportUrlPath(directory), text }));
  return { version, isLive, status, running: links };
}
