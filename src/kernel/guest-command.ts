import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { strict as assert } from 'node:assert';
import type { ClockName } from '../events/run-file.ts';
import { SYSTEM_PATH } from './find-program.ts';
import type { EmbeddedKernel } from './find-kernel.ts';
import type { GuestDocker } from './sandbox.ts';

/** File descriptors of the kernel process, by number: 3 is the engine's console, the others are directories and files of the host. */
export const GUEST_FD = {
  console: 3,
  init: 4,
  dist: 5,
  modules: 6,
  runDirectory: 7,
  node: 8,
  /** a file for every frame of the run, or one that cannot be written */
  frames: 9,
  programs: 10,
  disk: 11,
  /** the first of as many as there are */
  layers: 12,
} as const;

/** The warp clock starts here unless the scenario sets a date. A fixed date keeps runs repeatable. */
export const DEFAULT_LAB_DATE = '2023-11-14T22:13:20Z';

/**
 * V8 gives back the memory of its young generation after every collection when a program allocates little in a second
 * (heap.cc: under 1000 bytes per ms), and in the warp clock every program does: a second passes in 30 ms. Each page
 * comes back by a page fault, which was a fifth of a run's time. `--predictable` leaves the memory alone.
 *
 * The others are what V8 makes code for when a CPU has it: other code is other memory, and another run on another CPU.
 */
const WARP_NODE_FLAGS = [
  '--predictable',
  ...['avx', 'avx2', 'fma3', 'bmi1', 'bmi2', 'lzcnt', 'popcnt'].map(
    (name) => `--no-enable-${name}`,
  ),
  '--mcpu=any',
];

/** Where Debian's package user-mode-linux has its modules. */
const PACKAGED_MODULES = '/usr/lib/uml/modules';

export interface GuestOptions {
  readonly kernel: EmbeddedKernel;
  readonly clock: ClockName;
  /** warp: the date at which the clock starts, ISO 8601 */
  readonly labDate?: string | undefined;
  readonly memoryMb: number;
  readonly docker?: GuestDocker | undefined;
  readonly layers?: readonly string[] | undefined;
  /** what node runs, as the guest sees it: the module, then its arguments */
  readonly engine: readonly string[];
}

/**
 * The kernel's argument vector. It is mixed into the kernel's random numbers, so nothing may be in it that differs
 * from run to run or from checkout to checkout.
 */
export function guestArguments(options: GuestOptions): readonly string[] {
  const { kernel, clock, memoryMb, engine, docker, layers = [] } = options;
  for (const word of engine)
    assert.match(word, /^[\w./:=,@+-]+$/, 'cannot be quoted for the kernel');
  const startNs = BigInt(Date.parse(options.labDate ?? DEFAULT_LAB_DATE)) * 1_000_000n;
  const time = [`time-travel-start=${String(startNs)}`, 'time-travel=inf-cpu'];
  const fd = (number: number): string => `/proc/self/fd/${number}/.`;
  // a Docker of the guest's own is the machine's program
  const isOnMachineRoot = layers.length === 0 || docker !== undefined;
  return [
    `mem=${memoryMb}M`,
    'root=/dev/root',
    'rootfstype=hostfs',
    `rootflags=${isOnMachineRoot ? '/' : fd(GUEST_FD.layers)}`,
    'ro',
    'quiet',
    // an unpatched kernel insists on a directory: in what is none it can make nothing
    kernel.source === 'built' ? 'uml_dir=none' : 'uml_dir=/dev/null',
    // nodes get theirs when they ask for them (patch 0015)
    'sysctl.net.core.fb_tunnels_only_for_init_net=1',
    'console=tty0',
    'con=null',
    'con0=null,fd:1',
    `con1=fd:${GUEST_FD.console}`,
    ...(clock === 'warp' ? [...time, `af_packet.host_fd=${GUEST_FD.frames}`] : []),
    ...(docker === undefined ? [] : [`ubd0r=/proc/self/fd/${GUEST_FD.disk}`, 'chaos_docker=1']),
    ...(layers.length === 0
      ? []
      : [`chaos_layers=${layers.map((path) => basename(path)).join(':')}`]),
    ...(kernel.seccomp ? ['seccomp=on'] : []),
    ...(kernel.source === 'packaged' ? [`chaos_modules=${PACKAGED_MODULES}`] : []),
    // The machine's mount(8) may be 2.39 or later, whose new system calls cannot pass a path to hostfs.
    ...(isOnMachineRoot ? ['LIBMOUNT_FORCE_MOUNT2=always'] : []),
    'init=/bin/sh',
    '--',
    '-c',
    `"mount -r -t hostfs -o ${fd(GUEST_FD.init)} none /mnt && exec unshare --net sh /mnt/guest-init.sh $@"`,
    'sh',
    '/node/node',
    ...(clock === 'warp' ? WARP_NODE_FLAGS : []),
    ...engine,
  ];
}

/** The whole environment of the kernel process. The seed is hashed: neighbours must not give related streams. */
export function guestEnvironment(clock: ClockName, seed: number): Record<string, string> {
  const fixed = { PATH: SYSTEM_PATH };
  if (clock === 'real') return fixed;
  const digest = createHash('sha256').update(`chaos ${seed}`).digest();
  return { ...fixed, UML_SEED: (digest.readBigUInt64BE() >> 2n).toString() };
}
