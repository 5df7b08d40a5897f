import { succeeds } from '../../errors/catch-error.ts';
import { assembleBpf, attachFilter, BPF, BPF_ANCILLARY, jumpIf, type BpfStep } from './classic-bpf.ts';
import type { TimestampConverter } from '../syscall/clock.ts';
import { DatagramReceiver } from '../socket/datagram-receiver.ts';
import { libc, SystemCallError } from '../syscall/libc.ts';
import { SOCKADDR_LL_BYTES, openCaptureSocket, PACKET_OUTGOING, takeSocketDrops } from './packet-capture.ts';
import { SO, SOL, setSocketOption } from '../socket/socket-options.ts';

const BATCH_SIZE = 64;
/**
 * The number of leading bytes that identify a frame. They cover the headers and the sequence number of a probe packet.
 */
const KEY_BYTES = 128;
const BUFFER_BYTES = 8 << 20;
/** The filter accepts whole frames. This is cheap, because the kernel's clone of a frame shares its memory. */
const WHOLE_FRAME_SNAP_LENGTH = 0xffff;

/** The interfaces that a tap listens on, by index. */
export interface TappedInterfaces {
  /** Interfaces whose incoming frames are captured. */
  readonly entering: readonly number[];
  /** Interfaces whose outgoing frames are captured, after their qdiscs. */
  readonly leaving: readonly number[];
}

export interface TappedFrame {
  readonly tNs: number;
  readonly ifindex: number;
  readonly isOutgoing: boolean;
  /** The size on the wire, without the FCS. */
  readonly bytes: number;
  readonly mark: number;
  /** The frame's size and first bytes, as a string. Identical frames have the same key. */
  readonly key: string;
}

/**
 * A packet socket that captures frames on selected interfaces. It never wakes the thread: frames stay queued until they
 * are read.
 */
export class FrameTap {
  readonly #fd: number;
  readonly #clock: TimestampConverter;
  readonly #receiver = new DatagramReceiver({
    batchSize: BATCH_SIZE,
    dataBytes: KEY_BYTES,
    addressBytes: SOCKADDR_LL_BYTES,
    reportsOriginalLength: true,
  });
  /** True if the kernel reports frame marks. */
  readonly #hasMarks: boolean;

  constructor(clock: TimestampConverter) {
    this.#clock = clock;
    this.#fd = openCaptureSocket([{ code: BPF.RETURN, k: 0 }], BUFFER_BYTES);
    this.#hasMarks = succeeds(SystemCallError, () => setSocketOption(this.#fd, SO.RCVMARK, 1));
  }

  /** The maximum number of tapped interfaces, incoming and outgoing combined. A BPF jump can skip at most 255 instructions. */
  static readonly maxInterfaces: number = 200;

  /** Replaces the set of tapped interfaces. */
  setInterfaces(interfaces: TappedInterfaces): void {
    attachFilter(this.#fd, assembleBpf(buildFilter(interfaces)));
  }

  /** Reports all queued frames. Marks are 0 if the kernel does not report them. */
  drain(onFrame: (frame: TappedFrame) => void): void {
    const receiver = this.#receiver;
    const { data, senderAddresses, control } = receiver;
    for (;;) {
      const count = receiver.receive(this.#fd);
      for (let k = 0; k < count; k++) {
        const nameOffset = receiver.senderAddressOffset(k);
        const start = receiver.dataOffset(k);
        const bytes = receiver.length(k);
        const mark = this.#hasMarks ? receiver.controlOffset(k, SOL.SOCKET, SO.MARK) : -1;
        onFrame({
          tNs: this.#clock.toLabNs(control, receiver.timestampOffset(k)),
          ifindex: senderAddresses.readInt32LE(nameOffset + 4),
          isOutgoing: senderAddresses.readUInt8(nameOffset + 10) === PACKET_OUTGOING,
          bytes,
          mark: mark < 0 ? 0 : control.readUInt32LE(mark),
          key: `${bytes} ${data.toString('latin1', start, start + Math.min(bytes, KEY_BYTES))}`,
        });
      }
      if (count < BATCH_SIZE) return;
    }
  }

  /** Returns how many frames overflowed the socket buffer since the last call. */
  takeDropCount(): number {
    return takeSocketDrops(this.#fd);
  }

  close(): void {
    libc.close(this.#fd);
  }
}

function buildFilter({ entering, leaving }: TappedInterfaces): readonly BpfStep[] {
  const matchAny = (indexes: readonly number[]): readonly BpfStep[] => indexes.map((k) => jumpIf(k, 'accept'));
  return [
    { code: BPF.LOAD_WORD, k: BPF_ANCILLARY.PACKET_TYPE },
    jumpIf(PACKET_OUTGOING, 'leaving'),
    { code: BPF.LOAD_WORD, k: BPF_ANCILLARY.INTERFACE },
    ...matchAny(entering),
    { code: BPF.RETURN, k: 0 },
    { label: 'leaving' },
    { code: BPF.LOAD_WORD, k: BPF_ANCILLARY.INTERFACE },
    ...matchAny(leaving),
    { code: BPF.RETURN, k: 0 },
    { label: 'accept' },
    { code: BPF.RETURN, k: WHOLE_FRAME_SNAP_LENGTH },
  ];
}
