import assert from 'node:assert/strict';
import { monotonicNs } from '../../../../../src/base/linux/syscall/clock.ts';
import { openEventFd, signalEventFd } from '../../../../../src/base/linux/syscall/epoll.ts';
import { IoUring } from '../../../../../src/base/linux/syscall/io-uring.ts';
import { bufferAddress, libcUnchecked, libc } from '../../../../../src/base/linux/syscall/libc.ts';

const AF_INET = 2;
/** SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK. */
const UDP_SOCKET_TYPE = 2 | 0o2004000;
const EMSGSIZE = 90;

/** Returns undefined if the kernel lacks or forbids io_uring, or is older than 6.5. */
function tryOpenRing(): IoUring | undefined {
  try {
    return new IoUring(64);
  } catch {
    return undefined;
  }
}

/** Encodes a struct sockaddr_in for 127.0.0.1. */
function loopbackAddress(port: number): Buffer {
  const out = Buffer.alloc(16);
  out.writeUInt16LE(AF_INET, 0);
  out.writeUInt16BE(port, 2);
  out.set([127, 0, 0, 1], 4);
  return out;
}

/** Encodes an array of struct timespec. */
function timespecs(times: readonly number[]): Buffer {
  const out = Buffer.alloc(16 * times.length);
  for (const [k, ns] of times.entries()) {
    out.writeBigInt64LE(BigInt(Math.floor(ns / 1e9)), 16 * k);
    out.writeBigInt64LE(BigInt(ns % 1e9), 16 * k + 8);
  }
  return out;
}

describe('IoUring', () => {
  let ring: IoUring;
  let otherRing: IoUring;

  beforeEach(function () {
    const [first, second] = [tryOpenRing(), tryOpenRing()];
    if (first === undefined || second === undefined) {
      this.skip();
    } else {
      ring = first;
      otherRing = second;
    }
  });

  afterEach(() => {
    ring.close();
    otherRing.close();
  });

  it('completes a poll when the descriptor is readable', () => {
    const event = openEventFd();
    ring.poll(event, 7);
    signalEventFd(event);
    const tags: number[] = [];
    ring.wait(({ tag }) => tags.push(tag));
    assert.deepEqual(tags, [7]);
    libc.close(event);
  });

  it('ends a wait at its timeout, and starts a delay when the descriptor becomes readable', () => {
    const event = openEventFd();
    const delay = timespecs([5e6]);
    const tags: number[] = [];
    ring.pollThenWait(event, Number(bufferAddress(delay)), 1, 2);
    ring.wait(({ tag }) => tags.push(tag), 10e6);
    assert.equal(tags.length, 0);
    const readableNs = monotonicNs();
    signalEventFd(event);
    while (tags.length === 0) ring.wait(({ tag }) => tags.push(tag));
    assert.deepEqual(tags, [2]);
    assert.ok(monotonicNs() >= readableNs + 5e6, 'does not finish early');
    libc.close(event);
  });

  it('runs a chain of waits and sends, then notifies another ring', () => {
    const receive = libc.socket(AF_INET, UDP_SOCKET_TYPE, 0);
    const address = loopbackAddress(0);
    libc.bind(receive, address, 16);
    libc.getsockname(receive, address, Buffer.from([16, 0, 0, 0]));
    const send = libc.socket(AF_INET, UDP_SOCKET_TYPE, 0);
    libc.connect(send, address, 16);
    const start = monotonicNs() + 2e6;
    const times = Array.from({ length: 5 }, (_, k) => start + k * 2e6);
    const waits = timespecs(times);
    const data = Buffer.from('0123456789');
    for (let k = 0; k < 5; k++) {
      ring.queueTimeout(Number(bufferAddress(waits)) + 16 * k, 100);
      ring.send(send, Number(bufferAddress(data)) + 2 * k, 2, 0, k);
    }
    ring.notify(otherRing, 42);
    ring.submit();
    const notifications: number[] = [];
    while (notifications.length === 0) otherRing.wait(({ tag }) => notifications.push(tag));
    assert.deepEqual(notifications, [42]);
    assert.ok(monotonicNs() >= (times.at(-1) ?? 0), 'does not finish early');
    const ownCompletions: number[] = [];
    ring.drainCompletions(({ tag }) => ownCompletions.push(tag));
    assert.deepEqual(ownCompletions, [], 'successful requests produce no completion');
    const received: string[] = [];
    const buffer = Buffer.alloc(16);
    for (let length; (length = libcUnchecked.recv(receive, buffer, 16, 0)) > 0;) {
      received.push(buffer.toString('utf8', 0, length));
    }
    assert.deepEqual(received, ['01', '23', '45', '67', '89']);
    libc.close(send);
    libc.close(receive);
  });

  it('continues after a failed send and reports its tag', () => {
    const receive = libc.socket(AF_INET, UDP_SOCKET_TYPE, 0);
    const address = loopbackAddress(0);
    libc.bind(receive, address, 16);
    libc.getsockname(receive, address, Buffer.from([16, 0, 0, 0]));
    const send = libc.socket(AF_INET, UDP_SOCKET_TYPE, 0);
    libc.connect(send, address, 16);
    const waits = timespecs([1, 2, 3].map((k) => monotonicNs() + k * 5e6));
    // This exceeds the maximum datagram size.
    const data = Buffer.alloc(70_000);
    for (const [k, length] of [1, data.length, 1].entries()) {
      ring.queueTimeout(Number(bufferAddress(waits)) + 16 * k, 100);
      ring.send(send, Number(bufferAddress(data)), length, 0, k);
    }
    ring.notify(otherRing, 1);
    ring.submit();
    const notifications: number[] = [];
    while (notifications.length === 0) otherRing.wait(({ tag }) => notifications.push(tag));
    const failed: (readonly [number, number])[] = [];
    ring.drainCompletions(({ tag, result }) => failed.push([tag, result]));
    assert.deepEqual(failed, [[1, -EMSGSIZE]]);
    libc.close(send);
    libc.close(receive);
  });
});
