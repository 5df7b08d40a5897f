import { attempt, catchError } from '../../errors/catch-error.ts';
import { assembleBpf, BPF, instruction, jumpIf } from '../packet/classic-bpf.ts';
import { readProcessMemory } from '../process/process-details.ts';
import { bufferAddress, ERRNO, libc, libcUnchecked } from './libc.ts';
import { getSystemCallNumber } from './numbers.ts';

/** A seccomp filter that hands the calls that can set a clock to a listener. See seccomp_unotify(2). */

const COMMON_32_BIT = { 54: 'ioctl', 79: 'settimeofday', 124: 'adjtimex', 404: 'clock_settime', 405: 'clock_adjtime' };

/** The calls by AUDIT_ARCH value and number: x86-64 (with x32), i386, arm64 and 32-bit Arm. */
const CALLS: Readonly<Record<number, Readonly<Record<number, string>>>> = {
  0xc000003e: {
    16: 'ioctl',
    159: 'adjtimex',
    164: 'settimeofday',
    227: 'clock_settime',
    305: 'clock_adjtime',
    514: 'ioctl',
  },
  0x40000003: { ...COMMON_32_BIT, 25: 'stime', 264: 'clock_settime', 343: 'clock_adjtime' },
  0xc00000b7: { 29: 'ioctl', 112: 'clock_settime', 170: 'settimeofday', 171: 'adjtimex', 266: 'clock_adjtime' },
  0x40000028: { ...COMMON_32_BIT, 262: 'clock_settime', 372: 'clock_adjtime' },
};
const WITHOUT_X32_BIT = 0x3fffffff;
/** RTC_SET_TIME, RTC_EPOCH_SET for 32 and 64 bits, and RTC_PARAM_SET (linux/rtc.h). */
const RTC_WRITES = [0x4024700a, 0x4004700e, 0x4008700e, 0x40187014];
/** The modes of adjtimex(2) that only read: none, and ADJ_OFFSET_SS_READ. */
const READING_MODES = [0, 0xa001];

/** Offsets in struct seccomp_data. */
const [NUMBER, ARCHITECTURE, ARGUMENTS] = [0, 4, 16];
const [RETURN_ALLOW, RETURN_NOTIFY, RETURN_ERRNO] = [0x7fff0000, 0x7fc00000, 0x50000];
const SET_MODE_FILTER = 1;
/** Without SPEC_ALLOW, some kernels slow down every filtered process. */
const [FLAG_SPEC_ALLOW, FLAG_NEW_LISTENER] = [4, 8];
const [IOCTL_RECEIVE, IOCTL_SEND] = [0xc0502100, 0xc0182101];
const FLAG_CONTINUE = 1;
const [POLLIN, POLLHUP] = [1, 0x10];

function buildFilter(action: number): Buffer {
  const architectures = Object.entries(CALLS);
  return assembleBpf([
    instruction(BPF.LOAD_WORD, ARCHITECTURE),
    ...architectures.map(([architecture]) => jumpIf(Number(architecture), architecture)),
    instruction(BPF.RETURN, RETURN_ALLOW),
    ...architectures.flatMap(([architecture, calls]) => [
      { label: architecture },
      instruction(BPF.LOAD_WORD, NUMBER),
      instruction(BPF.AND, WITHOUT_X32_BIT),
      ...Object.entries(calls).map(([number, name]) => jumpIf(Number(number), name === 'ioctl' ? 'ioctl' : 'match')),
      instruction(BPF.RETURN, RETURN_ALLOW),
    ]),
    { label: 'ioctl' },
    instruction(BPF.LOAD_WORD, ARGUMENTS + 8),
    ...RTC_WRITES.map((request) => jumpIf(request, 'match')),
    instruction(BPF.RETURN, RETURN_ALLOW),
    { label: 'match' },
    instruction(BPF.RETURN, action),
  ]);
}

/** Returns the arguments of the seccomp(2) call that installs the filter and returns its listener. */
export function getClockFilterArguments(): readonly [number, number, readonly [number, Buffer]] {
  const filter = buildFilter(RETURN_NOTIFY);
  return [SET_MODE_FILTER, FLAG_SPEC_ALLOW | FLAG_NEW_LISTENER, [filter.length / 8, filter]];
}

/**
 * Installs the filter for this thread and everything that it starts, and returns the listener. A process can have only
 * one listener, and LXD, for example, uses it. The filter then refuses the calls itself, and the result is undefined.
 */
export function installClockFilter(): number | undefined {
  const install = (action: number, flags: number): number => {
    // One buffer holds struct sock_fprog and the filter, so the filter cannot be garbage-collected during the call.
    const program = Buffer.concat([Buffer.alloc(16), buildFilter(action)]);
    program.writeUInt16LE((program.length - 16) / 8);
    program.writeBigUInt64LE(bufferAddress(program) + 16n, 8);
    return libc.seccomp(getSystemCallNumber('seccomp'), SET_MODE_FILTER, FLAG_SPEC_ALLOW | flags, program);
  };
  try {
    return install(RETURN_NOTIFY, FLAG_NEW_LISTENER);
  } catch {
    install(RETURN_ERRNO | ERRNO.EPERM, 0);
    return undefined;
  }
}

/**
 * Answers one waiting call. A call that only reads the clock continues, and any other fails with EPERM. `onRefused` runs
 * while the thread still waits. The result is 'ended' once no process has the filter.
 */
export function answerClockCall(
  listener: number,
  onRefused: (thread: number, call: string) => void,
): 'answered' | 'idle' | 'ended' {
  const pollFd = Buffer.from(Int32Array.of(listener, POLLIN).buffer);
  libcUnchecked.poll(pollFd, 1, 0);
  const events = pollFd.readUInt16LE(6);
  if ((events & POLLIN) === 0) return (events & POLLHUP) === 0 ? 'idle' : 'ended';
  // The errors mean that a signal has interrupted the call.
  catchError(['ENOENT', 'EINTR'], () => {
    // struct seccomp_notif has an ID, a thread, flags and a struct seccomp_data.
    const request = Buffer.alloc(80);
    libc.ioctlWithData(listener, IOCTL_RECEIVE, request);
    const [thread, data] = [request.readUInt32LE(8), request.subarray(16)];
    const call = CALLS[data.readUInt32LE(ARCHITECTURE)]?.[data.readUInt32LE(NUMBER) & WITHOUT_X32_BIT] ?? 'unknown';
    const timexIndex = ['adjtimex', 'clock_adjtime'].indexOf(call);
    const isRead = timexIndex >= 0 && hasReadingModes(thread, data.readBigUInt64LE(ARGUMENTS + 8 * timexIndex));
    // struct seccomp_notif_resp has the ID, a value, an error and flags.
    const response = Buffer.concat([request.subarray(0, 8)], 24);
    if (isRead) response.writeUInt32LE(FLAG_CONTINUE, 20);
    else {
      response.writeInt32LE(-ERRNO.EPERM, 16);
      onRefused(thread, call === 'ioctl' ? 'an ioctl of the hardware clock' : call);
    }
    libc.ioctlWithData(listener, IOCTL_SEND, response);
  });
  return 'answered';
}

/** `modes` is the first field of every variant of struct timex. */
function hasReadingModes(thread: number, address: bigint): boolean {
  const modes = attempt(() => readProcessMemory(thread, address, 4));
  return modes?.length === 4 && READING_MODES.includes(modes.readUInt32LE());
}
