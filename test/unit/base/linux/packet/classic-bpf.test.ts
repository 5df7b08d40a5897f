import assert from 'node:assert/strict';
import { BPF, assembleBpf } from '../../../../../src/base/linux/packet/classic-bpf.ts';
import { CONTROL_TRAFFIC_FILTER, SNAP_BYTES } from '../../../../../src/base/linux/packet/packet-capture.ts';
import { arp, bpdu, ethernetFrame, ipv4, ipv6, ospf, tcp, udp } from '../../../../lab/wire/frames.ts';

/** Runs a program like the kernel's interpreter. A load beyond the frame returns 0. */
function interpret(program: Buffer, frame: Buffer): number {
  // The accumulator and the index register. `pc` is the program counter, and an instruction has 8 bytes.
  let [a, x] = [0, 0];
  for (let pc = 0; ; pc++) {
    const code = program.readUInt16LE(8 * pc);
    const k = program.readUInt32LE(8 * pc + 4);
    const jump = (condition: boolean): void => {
      pc += program.readUInt8(8 * pc + (condition ? 2 : 3));
    };
    try {
      if (code === BPF.LOAD_WORD) a = frame.readUInt32BE(k);
      else if (code === BPF.LOAD_HALF) a = frame.readUInt16BE(k);
      else if (code === BPF.LOAD_BYTE) a = frame.readUInt8(k);
      else if (code === BPF.LOAD_HALF_INDEXED) a = frame.readUInt16BE(x + k);
      else if (code === BPF.LOAD_BYTE_INDEXED) a = frame.readUInt8(x + k);
      else if (code === BPF.SET_INDEX) x = k;
      else if (code === BPF.JUMP_EQUAL) jump(a === k);
      else if (code === BPF.RETURN) return k;
      else assert.fail(`opcode ${String(code)}`);
    } catch (error) {
      if (error instanceof RangeError) return 0;
      throw error;
    }
  }
}

const FRAMES: readonly (readonly [name: string, frame: Buffer, isAccepted: boolean])[] = [
  ['BPDU', bpdu(), true],
  ['ARP', arp(1, '10.0.0.1', '10.0.0.2'), true],
  ['VRRP', ipv4(112, Buffer.alloc(20)), true],
  ['VRRP for IPv6', ipv6(112, Buffer.alloc(20)), true],
  ['VRRP behind an authentication header', ipv4(51, Buffer.of(112, 4)), true],
  ['OSPF', ospf(2, 1), true],
  ['OSPFv3', ospf(3, 1), true],
  ['BFD, which no observer decodes', ipv4(17, udp(49152, 3784)), false],
  ['BFD over IPv6', ipv6(17, udp(49152, 3784)), false],
  ['other UDP', ipv4(17, udp(49152, 53)), false],
  ['TCP', ipv4(6, tcp(40000, 3784)), false],
  ['other IPv6', ipv6(58, Buffer.alloc(24)), false],
  [
    'LLDP, whose address is close to the BPDU address',
    ethernetFrame('01:80:c2:00:00:0e', 0x88cc, Buffer.alloc(46)),
    false,
  ],
  ['a frame of 14 bytes', Buffer.alloc(14), false],
];

/** Inserts VLAN tags as they appear on the wire, with none stripped by the kernel. */
function tagged(frame: Buffer, ...types: readonly number[]): Buffer {
  const tags = types.map((type) => Buffer.of(type >> 8, type & 0xff, 0, 10));
  return Buffer.concat([frame.subarray(0, 12), ...tags, frame.subarray(12)]);
}

describe('the control traffic filter', () => {
  const program = assembleBpf(CONTROL_TRAFFIC_FILTER);
  it('gives the same result with VLAN and QinQ tags', () => {
    for (const [name, frame, isAccepted] of FRAMES) {
      for (const tags of [[0x8100], [0x88a8], [0x88a8, 0x8100], [0x8100, 0x8100]]) {
        const acceptedBytes = interpret(program, tagged(frame, ...tags));
        assert.equal(acceptedBytes, isAccepted ? SNAP_BYTES : 0, `${name} in ${tags.join()}`);
      }
    }
  });
  for (const [name, frame, isAccepted] of FRAMES) {
    it(`${isAccepted ? 'accepts' : 'ignores'} ${name}`, () => {
      assert.equal(interpret(program, frame), isAccepted ? SNAP_BYTES : 0);
    });
  }
});

describe('assembleBpf', () => {
  it('resolves labels to jump offsets', () => {
    const program = assembleBpf([
      { code: BPF.JUMP_EQUAL, k: 7, yes: 'end', no: '' },
      { code: BPF.RETURN, k: 1 },
      { label: 'end' },
      { code: BPF.RETURN, k: 2 },
    ]);
    assert.equal(program.toString('hex'), '15000100070000000600000001000000' + '0600000002000000');
  });

  it('rejects a jump to an unknown or earlier label', () => {
    const step = { code: BPF.JUMP_EQUAL, k: 0, yes: 'back' };
    assert.throws(() => assembleBpf([step]), /cannot jump to 'back'/);
    assert.throws(() => assembleBpf([{ label: 'back' }, step]), /cannot jump to 'back'/);
  });
});
