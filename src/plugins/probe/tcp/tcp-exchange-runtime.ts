import type { Socket } from 'node:net';
import { ResponseText } from '../requests/response-text.ts';
import { getExactTail, type RequestFailure } from '../requests/failure.ts';
import { checkTruncatedResponse, MAX_RESPONSE_BYTES } from '../requests/match-response.ts';
import type { TcpParams } from './tcp.ts';
import { getSearch, tokenizePattern } from '../requests/search-pattern.ts';

/**
 * Sends one request on a connection that is open or connecting, and resolves to null if it succeeded. Without `expect`,
 * a successful connection is enough.
 * @param waitMs how long to wait, from this call, for the server to close the connection. This applies only to patterns
 * that need the complete response, such as `ok$`.
 */
export function runTcpExchange(
  socket: Socket,
  { send = '', expect }: Pick<TcpParams, 'send' | 'expect'>,
  waitMs: number,
): Promise<RequestFailure | null> {
  return new Promise((resolve, reject) => {
    const response = new ResponseText();
    let bytes = 0;
    /** The response matches so far, but more data could undo the match. */
    let isTentativeMatch = false;
    let isWaitOver = false;
    const timer = setTimeout(() => {
      isWaitOver = true;
      if (isTentativeMatch) finish(createInconclusiveFailure(response.text, expect));
    }, waitMs);
    const finish = (failure: RequestFailure | null): void => {
      clearTimeout(timer);
      socket.off('error', onError).off('close', onClose).off('data', onData);
      resolve(failure);
    };
    const onError = (error: Error): void => {
      clearTimeout(timer);
      if (isTentativeMatch) finish(createInconclusiveFailure(response.text, expect));
      else reject(error);
    };
    const onClose = (): void => {
      finish(isTentativeMatch ? null : { problem: 'closed', output: getExactTail(response.text) });
    };
    const onData = (data: Buffer): void => {
      response.add(data);
      bytes += data.length;
      const end = getSearch(expect ?? '').findEnd(response.text);
      isTentativeMatch = end !== undefined && canMoreDataUndoMatch(response.text, end, expect);
      if (end !== undefined && !isTentativeMatch) finish(null);
      else if (bytes > MAX_RESPONSE_BYTES) finish(checkTruncatedResponse(response.text, expect, MAX_RESPONSE_BYTES));
      else if (isTentativeMatch && isWaitOver) finish(createInconclusiveFailure(response.text, expect));
    };
    const begin = (): void => {
      if (send !== '') socket.write(send);
      if (expect === undefined) finish(null);
      else socket.on('data', onData);
    };
    socket.once('error', onError);
    socket.once('close', onClose);
    if (socket.connecting) socket.once('connect', begin);
    else begin();
  });
}

/**
 * Returns whether more data could undo this match. A final newline counts as the end for `$`, because line protocols
 * keep the connection open.
 */
function canMoreDataUndoMatch(text: string, matchEnd: number, expect = ''): boolean {
  // Escapes and character classes are single tokens, so `\$` and `[$]` are not anchors.
  const tokens = tokenizePattern(expect);
  if (tokens.includes('(?!')) return true;
  if (text.endsWith('\n') || !['$', '\\b', '\\B'].some((anchor) => tokens.includes(anchor))) return false;
  return matchEnd === text.length;
}

function createInconclusiveFailure(text: string, expect = ''): RequestFailure {
  return {
    problem: 'truncated',
    detail: `/${expect}/ matches only if the response is complete, but the server did not close the connection. Match the last characters of the response instead of using $, \\b or (?!`,
    output: getExactTail(text),
  };
}
