import assert from 'node:assert/strict';
import { TimestampConverter } from '../../../src/base/linux/syscall/clock.ts';
import { CONTROL_TRAFFIC_FILTER, PacketCapture } from '../../../src/base/linux/packet/packet-capture.ts';
import { arp, ipv4, ipv6 } from './frames.ts';
import { SingleWireNamespace } from './single-wire-namespace.ts';

/**
 * Requires root. The kernel strips one VLAN tag from a frame, and a packet socket must restore it from auxiliary data.
 */
describe('control frame capture', () => {
  let namespace: SingleWireNamespace;
  let capture: PacketCapture;
  before(() => {
    namespace = new SingleWireNamespace();
    capture = namespace.runInside(() => new PacketCapture(new TimestampConverter(0), CONTROL_TRAFFIC_FILTER, 1 << 20));
  });
  after(() => {
    capture.close();
    namespace.close();
  });

  function drainCapture(): string[] {
    const captured: string[] = [];
    capture.drain(({ isOutgoing, bytes }) => {
      captured.push(`${isOutgoing ? 'out' : 'in'} ${Buffer.from(bytes).toString('hex')}`);
    });
    return captured;
  }

  const controlFrames = [ipv4(112, Buffer.alloc(20)), ipv6(112, Buffer.alloc(32)), arp(1, '10.0.0.1', '10.0.0.2')];
  const tags = ['', '8100000a', '8100e00a', '88a80064', '88a800648100000a', '810000648100000a'];

  for (const tag of tags) {
    it(`preserves a frame's VLAN tags: ${tag === '' ? 'none' : tag}`, () => {
      for (const untagged of controlFrames) {
        const frame = Buffer.concat([untagged.subarray(0, 12), Buffer.from(tag, 'hex'), untagged.subarray(12)]);
        drainCapture();
        namespace.send('n1', [frame]);
        const hex = frame.toString('hex');
        // The frame is sent at n1, received at w1a, forwarded to w1b and received at n2.
        assert.deepEqual(drainCapture(), [`out ${hex}`, `in ${hex}`, `out ${hex}`, `in ${hex}`]);
      }
    });
  }
});
