import assert from 'node:assert/strict';
import { TimestampConverter, monotonicNs } from '../../../../../src/base/linux/syscall/clock.ts';
import { DatagramReceiver } from '../../../../../src/base/linux/socket/datagram-receiver.ts';
import { lastErrno, libc } from '../../../../../src/base/linux/syscall/libc.ts';

const AF_INET = 2;
/** SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK. */
const UDP_SOCKET_TYPE = 2 | 0o2004000;
const SOL_SOCKET = 1;
const SO_TIMESTAMPNS = 35;
const EAGAIN = 11;

/** Opens two UDP sockets on the loopback interface. The receiver has timestamps enabled. */
function openSocketPair(): { send: number; receive: number } {
  const address = Buffer.alloc(16);
  address.writeUInt16LE(AF_INET, 0);
  address.set([127, 0, 0, 1], 4);
  const receive = libc.socket(AF_INET, UDP_SOCKET_TYPE, 0);
  const enabled = Buffer.from([1, 0, 0, 0]);
  libc.setsockopt(receive, SOL_SOCKET, SO_TIMESTAMPNS, enabled, 4);
  libc.bind(receive, address, 16);
  libc.getsockname(receive, address, Buffer.from([16, 0, 0, 0]));
  const send = libc.socket(AF_INET, UDP_SOCKET_TYPE, 0);
  libc.connect(send, address, 16);
  return { send, receive };
}

describe('DatagramReceiver', () => {
  it('receives a batch with lengths, data and timestamps', () => {
    const { send, receive } = openSocketPair();
    const clock = new TimestampConverter(0);
    const receiver = new DatagramReceiver({ batchSize: 4, dataBytes: 16, addressBytes: 16 });
    const before = monotonicNs();
    for (let k = 0; k < 6; k++) libc.send(send, Buffer.from(`packet ${String(k)}`), 8, 0);
    assert.equal(receiver.receive(receive), 4);
    // A busy kernel may receive and timestamp a packet after the send call has returned.
    const after = monotonicNs();
    for (let k = 0; k < 4; k++) {
      const offset = receiver.dataOffset(k);
      assert.equal(receiver.data.toString('utf8', offset, offset + receiver.length(k)), `packet ${String(k)}`);
      assert.equal(receiver.senderAddresses.readUInt16LE(receiver.senderAddressOffset(k)), AF_INET);
      const tNs = clock.toLabNs(receiver.control, receiver.timestampOffset(k));
      // Allow for the small error in synchronizing the two clocks.
      assert.ok(tNs > before - 1e5 && tNs < after + 1e5, `${String(before)} ${String(tNs)}`);
    }
    assert.equal(receiver.receive(receive), 2);
    assert.equal(receiver.receive(receive), -1);
    assert.equal(lastErrno(), EAGAIN);
    libc.close(send);
    libc.close(receive);
  });

  it('truncates a long datagram', () => {
    const { send, receive } = openSocketPair();
    const receiver = new DatagramReceiver({ batchSize: 2, dataBytes: 4, addressBytes: 0 });
    libc.send(send, Buffer.from('abcdefgh'), 8, 0);
    libc.send(send, Buffer.from('ij'), 2, 0);
    assert.equal(receiver.receive(receive), 2);
    assert.equal(receiver.data.toString('utf8', 0, receiver.length(0)), 'abcd');
    assert.equal(receiver.data.toString('utf8', 4, 4 + receiver.length(1)), 'ij');
    libc.close(send);
    libc.close(receive);
  });
});
