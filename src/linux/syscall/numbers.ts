/** The numbers of system calls on x86-64 and arm64, for code that cannot use the C library. */
const NUMBERS = {
  bpf: [321, 280],
  capset: [126, 91],
  chdir: [80, 49],
  close: [3, 57],
  close_range: [436, 436],
  execve: [59, 221],
  exit_group: [231, 94],
  prctl: [157, 167],
  seccomp: [317, 277],
  sendmsg: [46, 211],
  setgid: [106, 144],
  setgroups: [116, 159],
  setns: [308, 268],
  setuid: [105, 146],
  socket: [41, 198],
  unlinkat: [263, 35],
  write: [1, 64],
} as const;

export type SystemCallName = keyof typeof NUMBERS;

export function getSystemCallNumber(name: SystemCallName): number {
  return NUMBERS[name][process.arch === 'arm64' ? 1 : 0];
}
