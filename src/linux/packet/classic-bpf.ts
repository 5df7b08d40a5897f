import { bufferAddress, libc } from '../syscall/libc.ts';
import { SO, SOL } from '../socket/socket-options.ts';

/** Classic BPF, Documentation/networking/filter.rst: the socket filters that every packet socket understands. */

const PROGRAM_OFFSET = 16;

/** Opcodes. A is the accumulator, X the index register. */
export const BPF = {
  /** A = 32, 16, 8 bits at k */
  LOAD_WORD: 0x20,
  LOAD_HALF: 0x28,
  LOAD_BYTE: 0x30,
  /** A = the length of the packet */
  LOAD_LENGTH: 0x80,
  /** A = 32, 16, 8 bits at X + k */
  LOAD_WORD_INDEXED: 0x40,
  LOAD_HALF_INDEXED: 0x48,
  LOAD_BYTE_INDEXED: 0x50,
  /** X = k */
  SET_INDEX: 0x01,
  /** A = A - k, A & k, A << k, A + X; X = A */
  SUBTRACT: 0x14,
  AND: 0x54,
  SHIFT_LEFT: 0x64,
  ADD_INDEX: 0x0c,
  MOVE_TO_INDEX: 0x07,
  JUMP_EQUAL: 0x15,
  /** A & k */
  JUMP_SET: 0x45,
  RETURN: 0x06,
} as const;

/** What LOAD_WORD finds of the packet instead of in it (linux/filter.h, SKF_AD_*). */
export const BPF_ANCILLARY = {
  /** PACKET_OUTGOING and the like */
  PACKET_TYPE: 0xfffff004,
  INTERFACE: 0xfffff008,
} as const;

/** An instruction; jumps name labels ('' is the next instruction), which are other entries of the program. */
export type BpfStep =
  | { readonly label: string }
  | { readonly code: number; readonly k: number; readonly yes?: string; readonly no?: string };

/** struct sock_filter for each step. @throws on a label that is unknown, behind, or more than 255 steps ahead */
export function assembleBpf(steps: readonly BpfStep[]): Buffer {
  const labels = new Map<string, number>();
  let count = 0;
  for (const step of steps) {
    if ('label' in step) labels.set(step.label, count);
    else count++;
  }
  const distance = (from: number, label: string | undefined): number => {
    if (label === undefined || label === '') return 0;
    const offset = (labels.get(label) ?? -1) - from - 1;
    if (offset < 0 || offset > 255) throw new RangeError(`bpf: cannot jump to '${label}'`);
    return offset;
  };
  const out = Buffer.alloc(8 * count);
  let at = 0;
  for (const step of steps) {
    if ('label' in step) continue;
    out.writeUInt16LE(step.code, 8 * at);
    out.writeUInt8(distance(at, step.yes), 8 * at + 2);
    out.writeUInt8(distance(at, step.no), 8 * at + 3);
    out.writeUInt32LE(step.k, 8 * at + 4);
    at++;
  }
  return out;
}

/** From now on the socket receives only what the program returns non-zero for. */
export function attachFilter(fd: number, program: Buffer): void {
  // struct sock_fprog with the program behind it: what is reachable is all of it, until the call returns
  const buffer = Buffer.concat([Buffer.alloc(PROGRAM_OFFSET), program]);
  buffer.writeUInt16LE(program.length / 8, 0);
  buffer.writeBigUInt64LE(bufferAddress(buffer) + BigInt(PROGRAM_OFFSET), 8);
  libc.setsockopt(fd, SOL.SOCKET, SO.ATTACH_FILTER, buffer, PROGRAM_OFFSET);
}
