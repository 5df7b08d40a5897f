import assert from 'node:assert/strict';
import { parseServeListenAddress } from '../../../../src/orchestration/serve/listen-address.ts';

describe('the listen address of chaos serve', () => {
  it('defaults to loopback', () => {
    const loopback = { hosts: ['127.0.0.1', '::1'], isPublic: false };
    assert.deepEqual(parseServeListenAddress(undefined, undefined), { ...loopback, port: 8642 });
    assert.deepEqual(parseServeListenAddress(undefined, '0'), { ...loopback, port: 0 });
    assert.deepEqual(parseServeListenAddress('localhost:80', undefined), { ...loopback, port: 80 });
  });

  it('accepts an address with or without a port, and is public unless it is loopback', () => {
    for (const [listen, host, port, isPublic] of [
      ['0.0.0.0', '0.0.0.0', 8642, true],
      ['10.0.0.7:81', '10.0.0.7', 81, true],
      ['::', '::', 8642, true],
      ['[::]:81', '::', 81, true],
      ['[::1]', '::1', 8642, false],
      ['127.0.0.2:0', '127.0.0.2', 0, false],
      ['ci-1.lan:81', 'ci-1.lan', 81, true],
    ] as const) {
      assert.deepEqual(parseServeListenAddress(listen, undefined), { hosts: [host], port, isPublic }, listen);
    }
    assert.equal(parseServeListenAddress('0.0.0.0', '81').port, 81);
  });

  it('rejects invalid input with a specific message', () => {
    const assertRejected = (listen: string | undefined, port: string | undefined, message: RegExp): void => {
      assert.throws(() => parseServeListenAddress(listen, port), { code: 'usage', message });
    };
    assertRejected(undefined, '65536', /--port: "65536" is not a valid port/);
    assertRejected(undefined, '80x', /--port: "80x" is not a valid port/);
    assertRejected('0.0.0.0:', undefined, /--listen: "" is not a valid port/);
    assertRejected('0.0.0.0:1', '2', /already has a port/);
    assertRejected('8642', undefined, /"8642" is not a valid address/);
    assertRejected('http://x/', undefined, /is not a valid address/);
    assertRejected('[1.2.3.4]', undefined, /is not a valid address/);
    assertRejected('a b', undefined, /is not a valid address/);
  });
});
