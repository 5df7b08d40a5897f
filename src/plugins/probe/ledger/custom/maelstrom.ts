import { tryParseJson } from '../../../../base/collections/try-parse-json.ts';
import { isMap } from '../../../../base/collections/is-map.ts';
import { shorten, type ClientReply, type ClientRequest } from './custom-client.ts';

/** Formats and parses the JSON lines of Maelstrom (jepsen-io/maelstrom, doc/protocol.md and doc/workloads.md). */

export type MaelstromRequest = ClientRequest | { readonly type: 'init' };

type ParsedReply = { readonly id: number; readonly reply: ClientReply } | { readonly violation: string };

/** The name of chaos in the `src` and `dest` fields. */
const OWN_NAME = 'chaos';
/** The errors that Maelstrom defines as definite: the operation did not happen and never will. */
const DEFINITE_CODES: readonly number[] = [1, 10, 11, 12, 14, 20, 21, 22, 30];
const KEY_DOES_NOT_EXIST = 20;
/** Each register value is stored in the event log. The values that chaos writes are much shorter. */
const MAX_VALUE_CHARACTERS = 1024;

export function formatRequestLine(client: string, id: number, body: MaelstromRequest): string {
  return `${JSON.stringify({ src: OWN_NAME, dest: client, body: { ...body, msg_id: id } })}\n`;
}

/**
 * Parses a line of a client's output. A violation continues the sentence "the client printed a line that ...".
 * @param findRequest returns the request with this ID if it has not been answered yet
 */
export function parseReplyLine(
  line: string,
  client: string,
  findRequest: (id: number) => MaelstromRequest | undefined,
): ParsedReply {
  const message = tryParseJson(line);
  if (message === undefined) return { violation: 'is not JSON (write logs to stderr)' };
  if (!isMap(message) || !isMap(message['body'])) return { violation: "is not a JSON object with a 'body' object" };
  const { src = client, dest = OWN_NAME, body } = message;
  if (src !== client || dest !== OWN_NAME) {
    return { violation: `has the wrong 'src' or 'dest' (expected "${client}" and "${OWN_NAME}")` };
  }
  const id = body['in_reply_to'];
  if (typeof id !== 'number') return { violation: "has no number in 'in_reply_to'" };
  const request = findRequest(id);
  if (request === undefined) return { violation: `answers request ${id}, which was not sent or is already answered` };
  const reply = body['type'] === 'error' ? parseError(body, request) : parseSuccess(body, request);
  return typeof reply === 'string' ? { violation: reply } : { id, reply };
}

type Body = Readonly<Record<string, unknown>>;

function parseError({ code, text }: Body, request: MaelstromRequest): ClientReply | string {
  if (typeof code !== 'number' || !Number.isInteger(code)) return "is an error without a whole number in 'code'";
  if (request.type === 'init') return "answers 'init' with an error";
  if (code === KEY_DOES_NOT_EXIST && request.type === 'read' && request.key !== undefined) {
    return { told: 'acked', value: null };
  }
  const problem = `error ${code}${typeof text === 'string' && text !== '' ? `: ${shorten(text)}` : ''}`;
  return { told: DEFINITE_CODES.includes(code) ? 'failed' : 'unknown', problem };
}

function parseSuccess({ type, value }: Body, request: MaelstromRequest): ClientReply | string {
  if (type !== `${request.type}_ok`) return `has the wrong 'type' (expected "${request.type}_ok" or "error")`;
  if (request.type !== 'read') return { told: 'acked' };
  if (request.key === undefined) {
    const isList = Array.isArray(value) && value.every((element) => typeof element === 'string');
    return isList ? { told: 'acked', elements: value } : "has no list of strings in 'value'";
  }
  if (value === null || (typeof value === 'string' && value.length <= MAX_VALUE_CHARACTERS)) {
    return { told: 'acked', value };
  }
  return `has neither null nor a string of at most ${MAX_VALUE_CHARACTERS} characters in 'value'`;
}
