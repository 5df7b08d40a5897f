import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Document } from './document.ts';
import { embeddedData } from './embedded-data.ts';
import type { LiveState } from './live-state.ts';
import { ownPolicy } from './page-policy.ts';
import { send, sendNotice } from './reply.ts';
import { reportPathOf, type Target } from './run-url.ts';

const JSON_TYPE = 'application/json; charset=utf-8';
/** A page says its policy before anything else. */
const HEAD_BYTES = 4096;

/** A page that we made, or what its script asks for: whether there is more to show (`?live`), and that (`?data`). */
export function sendDocument(
  request: IncomingMessage,
  response: ServerResponse,
  { document, query }: { readonly document: Document | undefined } & Pick<Target, 'query'>,
): void {
  if (document === undefined && query !== '') {
    // its page asks again
    send(request, response, { status: 503, type: JSON_TYPE, body: 'null' });
  } else if (document === undefined) {
    const hint = 'This page refreshes automatically.';
    const notice = { status: 200, text: 'Loading runs ...', hint, isSoonOver: true };
    sendNotice(request, response, notice);
  } else if (query === 'live') {
    send(request, response, { type: JSON_TYPE, body: JSON.stringify(stateOf(document)) });
  } else if (query === 'data') {
    send(request, response, { type: JSON_TYPE, body: embeddedData(document.html) });
  } else {
    const head = new TextDecoder().decode(document.html.subarray(0, HEAD_BYTES));
    const type = 'text/html; charset=utf-8';
    send(request, response, { type, policy: ownPolicy(head), body: document.html });
  }
}

/** To the page of a run that has its report by now. */
export function sendEnded(request: IncomingMessage, response: ServerResponse): void {
  const state: LiveState = { version: 'ended', isGoingOn: false, said: '', running: [] };
  send(request, response, { type: JSON_TYPE, body: JSON.stringify(state) });
}

function stateOf({ version, isGoingOn, said, running }: Document): LiveState {
  const links = running.map(({ directory, text }) => ({ href: reportPathOf(directory), text }));
  return { version, isGoingOn, said, running: links };
}
