import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connectUdpFrom } from '../../../../../src/base/linux/socket/datagram-socket.ts';
import { toSocketAddress, type SocketNamespace } from '../../../../../src/base/linux/socket/socket-address.ts';

describe('connectUdpFrom', () => {
  it('gives each open socket its own port, so that no socket receives the replies of another', async () => {
    const server = createSocket('udp4').bind(0, '127.0.0.1');
    await once(server, 'listening');
    const ownNamespace: SocketNamespace = { inNet: (body) => body() };
    const endpoints = { target: toSocketAddress('127.0.0.1'), port: server.address().port };
    // If ports could be shared, about 11 pairs of these sockets would draw the same ephemeral port.
    const sockets = Array.from({ length: 800 }, () => connectUdpFrom(ownNamespace, endpoints));
    try {
      await Promise.all(sockets.map((socket) => once(socket, 'connect')));
      assert.equal(new Set(sockets.map((socket) => socket.address().port)).size, sockets.length);
    } finally {
      for (const socket of [server, ...sockets]) socket.close();
    }
  });
});
