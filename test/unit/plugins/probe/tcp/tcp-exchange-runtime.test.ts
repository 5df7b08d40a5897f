import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { runTcpExchange } from '../../../../../src/plugins/probe/tcp/tcp-exchange-runtime.ts';

/** Delivers a response in the given segments. */
async function runExchange(expect: string, segments: readonly string[], end: string) {
  const socket = new PassThrough();
  const result = runTcpExchange(socket as unknown as Socket, { expect }, end === 'open' ? 0 : 60_000);
  for (const segment of segments) socket.emit('data', Buffer.from(segment));
  if (end === 'closed') socket.emit('close');
  if (end === 'reset') socket.emit('error', new Error('ECONNRESET'));
  return (await result)?.problem;
}

describe('runTcpExchange', () => {
  for (const [expect, segments, end, problem] of [
    ['queue=\\d$', ['queue=2', '70'], 'closed', 'closed'],
    ['queue=\\d\\b', ['queue=2', '70\n'], 'closed', 'closed'],
    ['^(?![^]*error)', ['ok\n', 'error\n'], 'closed', 'closed'],
    ['queue=\\d$', ['queue=', '2'], 'closed', undefined],
    ['queue=\\d$', ['queue=2'], 'open', 'truncated'],
    ['queue=\\d$', ['queue=2'], 'reset', 'truncated'],
    ['queue=\\d\\b', ['queue=2;'], 'open', undefined],
    ['PONG', ['+PONG'], 'open', undefined],
    ['[$] \\$', ['$ $'], 'open', undefined],
    ['^\\+PONG\\r\\n$', ['+PONG\r\n'], 'open', undefined],
  ] as const) {
    it(`returns ${problem ?? 'success'} for /${expect}/ and ${JSON.stringify(segments)}, connection ${end}`, async () => {
      assert.equal(await runExchange(expect, segments, end), problem);
    });
  }
});
