/** The numbers of system calls on x86-64 and arm64, for code that cannot use the C library. */
const NUMBERS = {
  bpf: [321, 280],
  capset: [126, 91],
  chdir: [80, 49],
  close: [3, 57],
  close_range: [436, 436],
  dup3: [292, 24],
  execve: [59, 221],
  execveat: [322, 281],
  exit_group: [231, 94],
  kill: [62, 129],
  mount: [165, 40],
  openat: [257, 56],
  ppoll: [271, 73],
  prctl: [157, 167],
  prlimit64: [302, 261],
  read: [0, 63],
  rt_sigaction: [13, 134],
  rt_sigprocmask: [14, 135],
  rt_sigtimedwait: [128, 137],
  seccomp: [317, 277],
  sendmsg: [46, 211],
  setgid: [106, 144],
  setgroups: [116, 159],
  setns: [308, 268],
  setsid: [112, 157],
  setuid: [105, 146],
  socket: [41, 198],
  umount2: [166, 39],
  unlinkat: [263, 35],
  write: [1, 64],
} as const;

export type SystemCallName = keyof typeof NUMBERS;

export function getSystemCallNumber(name: SystemCallName): number {
  return NUMBERS[name][process.arch === 'arm64' ? 1 : 0];
}
