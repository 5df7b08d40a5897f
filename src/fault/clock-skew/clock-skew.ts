import { z } from 'zod';
import { duration, formatDuration } from '../../scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';

const schema = z.strictObject({
  service: z.string().describe('name of the daemon, such as `keepalived` or `bgpd`'),
  ahead: duration({ min: 1e6 }).optional().describe('how far to move the clock forward'),
  behind: duration({ min: 1e6 }).optional().describe('how far to move the clock back'),
});

export type ClockSkewParams = Readonly<z.output<typeof schema>>;

/**
 * How long libfaketime caches the offset file. Reading the file on every clock call makes a daemon ten times slower.
 */
export const SKEW_CACHE_MS = 1000;

/** Returns the path, inside the node, of the file that holds a daemon's clock offset. */
export function skewFilePath(service: string): string {
  return `/run/chaos-clock-${service}`;
}

export const clockSkew: NodeFaultKind<ClockSkewParams> = {
  name: 'clock-skew',
  scope: 'node',
  targetType: 'nodes',
  about:
    'Shifts the wall clock of one daemon. The clock jumps within one second of the start of the fault, and jumps back at the end. The monotonic clock, which timers use, does not change. chaos preloads libfaketime when the lab starts, so the daemon is not restarted.',
  schema,
  example: 'clock-skew: { node: r1, service: keepalived, ahead: 1h }',
  verificationMethod: 'if the daemon does not read the clock during the fault, the run is inconclusive',
  describe: ({ service, ahead, behind }) =>
    `${service} is ${formatDuration(ahead ?? behind ?? 0)} ${ahead === undefined ? 'behind' : 'ahead'}`,
  validate({ service, ahead, behind }) {
    if (service === 'etcd') {
      const message =
        'cannot skew the clock of etcd: Go programs get the time directly from the kernel and bypass libfaketime';
      return { message, path: ['service'] };
    }
    return (ahead === undefined) === (behind === undefined)
      ? { message: "clock-skew needs exactly one of 'ahead' and 'behind'" }
      : undefined;
  },
  getRequiredServices: ({ service }) => [service],
  checkSupport: ({ service }, { clock, driver }) => {
    if (driver === 'attach') {
      return 'is not supported, because libfaketime cannot be loaded into a daemon that is already running';
    }
    return service === 'bgpd' && clock === 'warp'
      ? 'is not supported for bgpd with the warp clock: bgpd busy-waits under libfaketime, so lab time almost stops. Use --clock real'
      : undefined;
  },
  getServiceEnvironment: (params, service) => (params.service === service ? skewEnvironment(service) : {}),
  getRequiredFiles: () => [{ path: faketimeLibraryPath(), package: 'libfaketime', inNode: true }],
  load: async () => (await import('./clock-skew-runtime.ts')).injectClockSkew,
};

/** Returns the path of the thread-safe libfaketime on Debian, in /usr/lib/<multiarch triplet>/faketime. */
export function faketimeLibraryPath(): string {
  const machine = { x64: 'x86_64', arm64: 'aarch64' }[process.arch as string] ?? process.arch;
  return `/usr/lib/${machine}-linux-gnu/faketime/libfaketimeMT.so.1`;
}

/** Returns the environment for a daemon whose clock the plan will skew. */
function skewEnvironment(service: string): Readonly<Record<string, string>> {
  return {
    // jemalloc, which Redis uses, reads the time before libfaketime is initialized. Preloading libc selects its malloc
    // instead.
    LD_PRELOAD: `${faketimeLibraryPath()}:libc.so.6`,
    FAKETIME_TIMESTAMP_FILE: skewFilePath(service),
    FAKETIME_CACHE_DURATION: (SKEW_CACHE_MS / 1000).toString(),
    // Names libfaketime's semaphore and shared memory object. chaos creates both before the daemon starts, so that they
    // remain usable if the daemon switches to another user.
    FAKETIME_SHARED: `/chaos-clock-${service} /chaos-clock-${service}`,
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
}
