import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent } from 'node:http';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { toSocketAddress } from '../../../../../src/base/linux/socket/socket-address.ts';
import { HttpClient } from '../../../../../src/plugins/probe/http/http-client-runtime.ts';
import type { HttpRequestParams } from '../../../../../src/plugins/probe/http/http-request.ts';

/** Sends requests over a kept-alive connection to a server that gives these responses. Null closes the connection. */
async function exchange(params: Partial<HttpRequestParams>, responses: readonly (string | null)[]) {
  const requests: string[] = [];
  const server = createServer((socket: Socket) => {
    socket.on('data', (data) => {
      const response = responses[requests.push(data.toString()) - 1];
      if (typeof response === 'string') socket.write(response);
      else socket.destroy();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  agent.createConnection = () => connect(port, '127.0.0.1');
  const client = new HttpClient(
    undefined as never,
    { target: toSocketAddress('::1'), port: 80 },
    { path: '/', ...params },
  );
  const results: string[] = [];
  while (results.length < responses.length) {
    const response = client.fetchWith(agent).then(({ status, received }) => `${status} ${received.toString()}`.trim());
    results.push(await response.catch(({ code }) => code));
  }
  agent.destroy();
  server.close();
  return { requests, results };
}

const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';

describe('HTTP client', () => {
  it('sends the method, the headers and the length of the body in bytes', async () => {
    const { requests } = await exchange({ method: 'DELETE', headers: { 'User-Agent': 'shop' }, body: 'é' }, [OK]);
    const head = 'DELETE / HTTP/1.1\r\nhost: [::1]\r\nUser-Agent: shop\r\ncontent-length: 2\r\nConnection: keep-alive';
    assert.deepEqual(requests, [`${head}\r\n\r\né`]);
  });

  it('does not wait for the body of a response to HEAD', async () => {
    const { results } = await exchange({ method: 'HEAD' }, ['HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n']);
    assert.deepEqual(results, ['200']);
  });

  it('reads no body after status 1xx, 204 and 304', async () => {
    const { results } = await exchange({}, [
      'HTTP/1.1 204 No Content\r\n\r\n',
      'HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n',
      `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\n\r\n${OK}`,
      'HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n',
    ]);
    assert.deepEqual(results, ['204', '304', '200 ok', '101']);
  });

  it('does not repeat a request when a reused connection closes', async () => {
    const { requests, results } = await exchange({ method: 'POST', body: 'x' }, [OK, null]);
    assert.deepEqual(results, ['200 ok', 'ECONNRESET']);
    assert.equal(requests.length, 2);
  });
});
