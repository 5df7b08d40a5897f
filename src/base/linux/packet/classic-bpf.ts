import { bufferAddress, libc } from '../syscall/libc.ts';
import { SO, SOL } from '../socket/socket-options.ts';

/** Classic BPF socket filters, which every packet socket supports. See Documentation/networking/filter.rst. */

const PROGRAM_OFFSET = 16;

/** Opcodes. A is the accumulator, X the index register. */
export const BPF = {
  /** A = 32, 16, 8 bits at k */
  LOAD_WORD: 0x20,
  LOAD_HALF: 0x28,
  LOAD_BYTE: 0x30,
  /** A = packet length */
  LOAD_LENGTH: 0x80,
  /** A = 32, 16, 8 bits at X + k */
  LOAD_WORD_INDEXED: 0x40,
  LOAD_HALF_INDEXED: 0x48,
  LOAD_BYTE_INDEXED: 0x50,
  /** X = k */
  SET_INDEX: 0x01,
  /** A = A - k, A & k, A << k; X = A */
  SUBTRACT: 0x14,
  AND: 0x54,
  SHIFT_LEFT: 0x64,
  MOVE_TO_INDEX: 0x07,
  JUMP_EQUAL: 0x15,
  RETURN: 0x06,
} as const;

/** Offsets at which LOAD_WORD reads packet metadata instead of packet data (SKF_AD_* in linux/filter.h). */
export const BPF_ANCILLARY = {
  /** For example PACKET_OUTGOING. */
  PACKET_TYPE: 0xfffff004,
  INTERFACE: 0xfffff008,
} as const;

/** An instruction or a label. Jumps refer to labels, and '' means the next instruction. */
export type BpfStep =
  | { readonly label: string }
  | { readonly code: number; readonly k: number; readonly yes?: string; readonly no?: string };

export function instruction(code: number, k: number): BpfStep {
  return { code, k };
}

/** Jumps to `yes` if A equals k, and to `no` otherwise. */
export function jumpIf(k: number, yes: string, no = ''): BpfStep {
  return { code: BPF.JUMP_EQUAL, k, yes, no };
}

/**
 * Encodes each instruction as a struct sock_filter.
 * @throws if a jump goes to an unknown label, backward, or more than 255 instructions forward
 */
export function assembleBpf(steps: readonly BpfStep[]): Buffer {
  const labels = new Map<string, number>();
  let count = 0;
  for (const step of steps) {
    if ('label' in step) labels.set(step.label, count);
    else count++;
  }
  const jumpOffset = (from: number, label: string | undefined): number => {
    if (label === undefined || label === '') return 0;
    const offset = (labels.get(label) ?? -1) - from - 1;
    if (offset < 0 || offset > 255) throw new RangeError(`bpf: cannot jump to '${label}'`);
    return offset;
  };
  const out = Buffer.alloc(8 * count);
  let index = 0;
  for (const step of steps) {
    if ('label' in step) continue;
    out.writeUInt16LE(step.code, 8 * index);
    out.writeUInt8(jumpOffset(index, step.yes), 8 * index + 2);
    out.writeUInt8(jumpOffset(index, step.no), 8 * index + 3);
    out.writeUInt32LE(step.k, 8 * index + 4);
    index++;
  }
  return out;
}

/** Attaches a filter. The socket then receives only packets for which the program returns non-zero. */
export function attachFilter(fd: number, program: Buffer): void {
  // One buffer holds struct sock_fprog and the program, so the program cannot be garbage-collected during the call.
  const buffer = Buffer.concat([Buffer.alloc(PROGRAM_OFFSET), program]);
  buffer.writeUInt16LE(program.length / 8, 0);
  buffer.writeBigUInt64LE(bufferAddress(buffer) + BigInt(PROGRAM_OFFSET), 8);
  libc.setsockopt(fd, SOL.SOCKET, SO.ATTACH_FILTER, buffer, PROGRAM_OFFSET);
}
