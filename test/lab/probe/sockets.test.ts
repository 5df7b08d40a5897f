import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { DatagramReceiver } from '../../../src/base/linux/socket/datagram-receiver.ts';
import { libc } from '../../../src/base/linux/syscall/libc.ts';
import {
  closeNamespaces,
  inNetns,
  createNamespaces,
  type NamespaceFds,
} from '../../../src/base/linux/syscall/namespaces.ts';
import type { StartedLab, StartedNode } from '../../../src/lab/drivers/lab.ts';
import { resolveSocketPath, resolveTargetAddress } from '../../../src/plugins/probe/endpoints-runtime.ts';
import { toSocketAddress } from '../../../src/base/linux/socket/socket-address.ts';
import {
  connectDatagramSocket,
  openPingSocket,
  openUdpReceiver,
  openUdpSender,
} from '../../../src/base/linux/socket/datagram-socket.ts';
import type { ProbeEndpoints } from '../../../src/plugins/probe/endpoints.ts';
import { lab as topology } from '../../unit/plugins/observe/two-site-lab.ts';

const IP = '/sbin/ip';
const ICMP_ECHO_REQUEST = 8;
const ICMPV6_ECHO_REQUEST = 128;
const NODES = ['r1', 'r2'] as const;

/** Two namespaces with two links between them, named like the routers of the test lab. Needs root. */
class TwoRouters {
  readonly lab: StartedLab;
  readonly #fds = new Map<string, NamespaceFds>();

  constructor() {
    for (const name of NODES) {
      this.#fds.set(
        name,
        createNamespaces({ files: false, pid: false }, () => undefined),
      );
    }
    this.ip('r1', 'link', 'set', 'lo', 'up');
    this.ip('r2', 'link', 'set', 'lo', 'up');
    for (const [index, port] of ['eth2', 'eth3'].entries()) {
      const peerNetns = `/proc/${process.pid}/fd/${this.#fds.get('r2')!.net}`;
      this.ip('r1', 'link', 'add', port, 'type', 'veth', 'peer', 'name', port, 'netns', peerNetns);
      for (const [side, name] of NODES.entries()) {
        this.ip(name, 'address', 'add', `10.0.1${index + 2}.${side + 1}/24`, 'dev', port);
      }
    }
    for (const name of NODES) {
      for (const port of ['eth2', 'eth3']) this.ip(name, 'link', 'set', port, 'up');
    }
    const node = (name: string): StartedNode =>
      ({
        name,
        topology: topology.nodes.find((each) => each.name === name),
        inNet: (body: () => unknown) => this.inNet(name, body),
      }) as StartedNode;
    this.lab = { topology, node, stop: () => Promise.resolve() };
  }

  inNet<T>(name: string, body: () => T): T {
    return inNetns(this.#fds.get(name)!.net, body);
  }

  ip(name: string, ...args: readonly string[]): void {
    this.inNet(name, () => execFileSync(IP, args));
  }

  close(): void {
    for (const fds of this.#fds.values()) closeNamespaces(fds);
  }
}

/** Returns a path to an address. The route selects the source address. */
const pathTo = (address: string, port = 0) => ({ target: toSocketAddress(address), port });

const receiver = new DatagramReceiver({ batchSize: 8, dataBytes: 256, addressBytes: 0 });

/** Returns the datagrams that the socket has received after a short wait. A veth pair only needs microseconds. */
async function receiveAll(fd: number): Promise<readonly { bytes: Buffer; hasTimestamp: boolean }[]> {
  await new Promise((resolve) => setTimeout(resolve, 100));
  const count = receiver.receive(fd);
  return Array.from({ length: Math.max(0, count) }, (_, k) => {
    const offset = receiver.dataOffset(k);
    return {
      bytes: Buffer.from(receiver.data.subarray(offset, offset + receiver.length(k))),
      hasTimestamp: receiver.timestampOffset(k) >= 0,
    };
  });
}

describe('probe sockets in network namespaces', () => {
  let routers: TwoRouters;

  before(() => {
    routers = new TwoRouters();
  });

  after(() => {
    routers.close();
  });

  const probe = (overrides: Partial<ProbeEndpoints> = {}) =>
    ({ from: 'r1', to: 'r2', rate: 100, size: 84, timeout: 1e9, ...overrides }) as const;

  it("uses the node's address on the first link of the lab file, not 127.0.0.1", () => {
    assert.equal(resolveTargetAddress(routers.lab, probe()).address, '10.0.12.2');
    assert.equal(resolveTargetAddress(routers.lab, probe({ address: '10.0.13.2' })).address, '10.0.13.2');
    assert.equal(resolveTargetAddress(routers.lab, probe({ to: '192.0.2.1' })).address, '192.0.2.1');
  });

  it('prefers an address in a network of the sender', () => {
    routers.ip('r2', 'address', 'add', '172.16.0.2/24', 'dev', 'eth2');
    routers.ip('r2', 'address', 'del', '10.0.12.2/24', 'dev', 'eth2');
    try {
      assert.equal(resolveTargetAddress(routers.lab, probe()).address, '10.0.13.2');
    } finally {
      routers.ip('r2', 'address', 'del', '172.16.0.2/24', 'dev', 'eth2');
      routers.ip('r2', 'address', 'add', '10.0.12.2/24', 'dev', 'eth2');
    }
  });

  it('names the node that has no address', () => {
    routers.ip('r2', 'address', 'flush', 'dev', 'eth2');
    routers.ip('r2', 'address', 'flush', 'dev', 'eth3');
    try {
      assert.throws(() => resolveTargetAddress(routers.lab, probe()), /node 'r2' has no IP address/);
    } finally {
      routers.ip('r2', 'address', 'add', '10.0.12.2/24', 'dev', 'eth2');
      routers.ip('r2', 'address', 'add', '10.0.13.2/24', 'dev', 'eth3');
    }
  });

  it('receives echo replies with the sequence number in place and a timestamp', async () => {
    const socket = openPingSocket(routers.lab.node('r1'));
    const { fd } = socket;
    assert.equal(connectDatagramSocket(fd, pathTo('10.0.12.2')), 'connected');
    const packet = Buffer.alloc(64);
    packet[0] = ICMP_ECHO_REQUEST;
    packet.writeUInt32BE(0xdeadbeef, 8);
    libc.send(fd, packet, packet.length, 0);
    const [reply, ...rest] = await receiveAll(fd);
    socket.close();
    assert.ok(reply !== undefined);
    assert.equal(rest.length, 0);
    assert.equal(reply.bytes.length, 64);
    assert.equal(reply.bytes[0], 0, 'echo reply');
    assert.equal(reply.bytes.readUInt32BE(8), 0xdeadbeef);
    assert.equal(reply.hasTimestamp, true);
  });

  it('supports IPv6 on request and with link-local addresses', async () => {
    for (const [index, name] of NODES.entries()) {
      routers.ip(name, 'address', 'add', `2001:db8::${index + 1}/64`, 'dev', 'eth3', 'nodad');
      routers.ip(name, 'address', 'add', `fe80::${index + 1}/64`, 'dev', 'eth3', 'nodad');
    }
    assert.equal(resolveTargetAddress(routers.lab, probe()).address, '10.0.12.2');
    assert.deepEqual(resolveTargetAddress(routers.lab, probe({ family: 'ipv6' })), toSocketAddress('2001:db8::2'));
    const local = resolveTargetAddress(routers.lab, probe({ address: 'fe80::2%eth3' }));
    assert.ok(local.scope > 0);
    assert.throws(() => resolveTargetAddress(routers.lab, probe({ address: 'fe80::2%eth9' })), /no interface 'eth9'/);
    for (const target of [toSocketAddress('2001:db8::2'), local]) {
      const socket = openPingSocket(routers.lab.node('r1'), 'ipv6');
      assert.equal(connectDatagramSocket(socket.fd, { target, port: 0 }), 'connected');
      const packet = Buffer.alloc(44);
      packet[0] = ICMPV6_ECHO_REQUEST;
      packet.writeUInt32BE(0xdeadbeef, 8);
      libc.send(socket.fd, packet, packet.length, 0);
      const [reply] = await receiveAll(socket.fd);
      socket.close();
      assert.equal(reply?.bytes[0], 129, 'echo reply');
      assert.equal(reply.bytes.readUInt32BE(8), 0xdeadbeef);
    }
  });

  it('sends from the configured source address once it exists', () => {
    const path = resolveSocketPath(routers.lab, probe({ address: '10.0.12.2', source: '192.0.2.1' }), 0);
    for (const open of [openPingSocket, openUdpSender]) {
      const socket = open(routers.lab.node('r1'));
      assert.equal(connectDatagramSocket(socket.fd, path), 'not-ready');
      routers.ip('r1', 'address', 'add', '192.0.2.1/32', 'dev', 'lo');
      assert.equal(connectDatagramSocket(socket.fd, path), 'connected');
      assert.equal(getSourceAddress(socket.fd), '192.0.2.1');
      routers.ip('r1', 'address', 'del', '192.0.2.1/32', 'dev', 'lo');
      socket.close();
    }
  });

  it('follows a node into another network namespace and keeps the file descriptor', () => {
    let currentNode = 'r2';
    const listeners: (() => void)[] = [];
    const node = {
      inNet: (body: () => unknown) => routers.inNet(currentNode, body),
      onNetnsReplaced(listener: () => void) {
        listeners.push(listener);
        return () => listeners.splice(listeners.indexOf(listener), 1);
      },
    } as unknown as StartedNode;
    const socket = openPingSocket(node);
    assert.equal(connectDatagramSocket(socket.fd, pathTo('10.0.12.1')), 'connected');
    currentNode = 'r1';
    for (const listener of listeners) listener();
    // In r2, the source address would be r2's own.
    assert.equal(connectDatagramSocket(socket.fd, pathTo('10.0.12.2')), 'connected');
    assert.equal(getSourceAddress(socket.fd), '10.0.12.1');
    socket.close();
    assert.deepEqual(listeners, []);
  });

  it('does not connect before there is a route', () => {
    const socket = openUdpSender(routers.lab.node('r1'));
    const { fd } = socket;
    assert.equal(connectDatagramSocket(fd, pathTo('198.51.100.1', 23456)), 'no-route');
    routers.ip('r1', 'route', 'add', '198.51.100.0/24', 'via', '10.0.12.2');
    assert.equal(connectDatagramSocket(fd, pathTo('198.51.100.1', 23456)), 'connected');
    routers.ip('r1', 'route', 'del', '198.51.100.0/24');
    socket.close();
  });

  it('sends one-way datagrams, with several probes sharing a source port', async () => {
    const receiverSocket = openUdpReceiver(routers.lab.node('r2'), 23456);
    const [sender, otherSender] = [1, 2].map(() => openUdpSender(routers.lab.node('r1')));
    assert.equal(
      connectDatagramSocket(otherSender.fd, { ...pathTo('10.0.12.2', 23457), sourcePort: 40000 }),
      'connected',
    );
    assert.equal(connectDatagramSocket(sender.fd, { ...pathTo('10.0.12.2', 23456), sourcePort: 40000 }), 'connected');
    for (const sequence of [1, 2, 3]) {
      const packet = Buffer.alloc(56);
      packet.writeUInt32BE(sequence);
      libc.send(sender.fd, packet, packet.length, 0);
    }
    const datagrams = await receiveAll(receiverSocket.fd);
    receiverSocket.close();
    for (const socket of [sender, otherSender]) socket.close();
    assert.deepEqual(
      datagrams.map(({ bytes }) => bytes.readUInt32BE()),
      [1, 2, 3],
    );
    assert.ok(datagrams.every(({ hasTimestamp, bytes }) => hasTimestamp && bytes.length === 56));
  });
});

/** Reads the local address from the `struct sockaddr_in` of getsockname(2). */
function getSourceAddress(fd: number): string {
  const address = Buffer.alloc(16);
  const length = Buffer.alloc(4);
  length.writeUInt32LE(16);
  libc.getsockname(fd, address, length);
  return [...address.subarray(4, 8)].join('.');
}
