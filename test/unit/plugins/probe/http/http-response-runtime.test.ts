import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import { checkHttpResponse, receiveHttpResponse } from '../../../../../src/plugins/probe/http/http-response-runtime.ts';
import { classifyRequestError } from '../../../../../src/plugins/probe/requests/classify-error-runtime.ts';

/** Serves these bytes on the loopback interface and evaluates them with `expect: leader`. */
async function evaluate(head: string, body: string | Buffer) {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', () => socket.end(Buffer.concat([Buffer.from(`${head}\r\n\r\n`), Buffer.from(body)])));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const { port } = server.address() as AddressInfo;
    const response = await receiveHttpResponse(request({ host: '127.0.0.1', port, agent: false }));
    return checkHttpResponse(response, { expect: 'leader' });
  } catch (error) {
    return classifyRequestError(error, true);
  } finally {
    server.close();
  }
}

const OK = 'HTTP/1.1 200 OK';
const encoded = (coding: string): string => `${OK}\r\nContent-Encoding: ${coding}`;
const matchAfter = (megabytes: number): string => `${' '.repeat(megabytes * 2 ** 20)}leader`;

describe('HTTP response evaluation', () => {
  const cases: readonly [string, string, () => string | Buffer, string | undefined][] = [
    ['a match after 2 MiB', OK, () => matchAfter(2), undefined],
    ['a match after the limit', OK, () => matchAfter(9), 'truncated'],
    ['a match before the limit', OK, () => `leader${matchAfter(9)}`, undefined],
    ['no match', OK, () => 'follower', 'answer'],
    ['a match across chunks', `${OK}\r\nTransfer-Encoding: chunked`, () => '3\r\nlea\r\n3\r\nder\r\n0\r\n\r\n', undefined],
    ['malformed chunks', `${OK}\r\nTransfer-Encoding: chunked`, () => 'zz\r\n', 'not-understood'],
    ['gzip', encoded('gzip'), () => gzipSync(matchAfter(1)), undefined],
    ['two codings', encoded('deflate, br'), () => brotliCompressSync(deflateSync('leader')), undefined],
    ['gzip that expands beyond the limit', encoded('gzip'), () => gzipSync(matchAfter(9)), 'truncated'],
    ['incomplete gzip', encoded('gzip'), () => gzipSync('leader').subarray(0, 12), 'not-understood'],
    ['an unknown coding', encoded('compress'), () => 'xyz', 'not-understood'],
    ['an unknown charset', `${OK}\r\nContent-Type: text/plain; charset=cp037`, () => 'xyz', 'not-understood'],
    ['a redirect', 'HTTP/1.1 301 Moved\r\nLocation: /status/', () => '', 'not-understood'],
    ['another protocol', 'SSH-2.0-OpenSSH_10.0', () => '', 'not-understood'],
    ['a connection that closes early', `${OK}\r\nContent-Length: 100`, () => 'lea', 'reset'],
  ]; // prettier-ignore

  for (const [name, head, body, problem] of cases) {
    it(`returns ${problem ?? 'success'} for ${name}`, async () => {
      assert.equal((await evaluate(head, body()))?.problem, problem);
    });
  }

  it('says how much of a body arrived', async () => {
    const { detail } = await evaluate(`${OK}\r\nContent-Length: 100`, 'le');
    assert.equal(detail, 'the response was cut off after 2 of 100 bytes of its body');
  });

  it('keeps a last byte that is not UTF-8', async () => {
    assert.equal((await evaluate(OK, Buffer.from('café', 'latin1'))).output, 'café');
  });

  it('reports the status and the body of a failure', async () => {
    assert.deepEqual(await evaluate('HTTP/1.1 503 Unavailable', 'no leader\n'), {
      problem: 'answer',
      detail: 'status 503, expected below 400',
      output: 'no leader',
    });
  });
});
