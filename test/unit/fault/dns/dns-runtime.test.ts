import assert from 'node:assert/strict';
import { constants } from 'node:os';
import { mock } from 'node:test';
import { dns } from '../../../../src/fault/dns/dns.ts';
import { injectDns } from '../../../../src/fault/dns/dns-runtime.ts';
import type { NodeFaultContext } from '../../../../src/fault/inject.ts';
import { libc, SystemCallError } from '../../../../src/linux/syscall/libc.ts';

describe('injectDns', () => {
  afterEach(() => {
    mock.restoreAll();
  });

  for (const [label, freePorts] of [
    ['either socket', 0],
    ['the second socket', 1],
  ] as const) {
    it(`closes its sockets if no port is free for ${label}`, async () => {
      const openFds = new Set<number>();
      let socketCount = 0;
      mock.method(libc, 'socket', () => {
        openFds.add(++socketCount);
        return socketCount;
      });
      mock.method(libc, 'bind', (fd: number) => {
        if (fd > freePorts) throw new SystemCallError('bind', [fd], constants.errno.EADDRINUSE);
        return 0;
      });
      mock.method(libc, 'close', (fd: number) => Number(!openFds.delete(fd)));
      const inNet = mock.fn((body: () => unknown) => body());
      // The first call reads the node's UDP socket table.
      inNet.mock.mockImplementationOnce(() => '');
      const context = {
        fault: { params: dns.schema.parse({ answer: 'servfail' }), target: { nodes: ['ns'] } },
        lab: { node: () => ({ name: 'ns', inNet }) },
      } as unknown as NodeFaultContext;

      await assert.rejects(injectDns(context), /EADDRINUSE/);
      assert.equal(socketCount, freePorts + 1);
      assert.deepEqual([...openFds], []);
    });
  }
});
