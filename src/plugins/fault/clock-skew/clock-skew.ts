import { z } from 'zod';
import { skewFilePath } from '../../../model/service/skew-file.ts';
import { duration, formatDuration, formatRatio, ratio } from '../../../input/scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';

const DRIFT_BOUNDS = { min: 1e-8, max: 0.1 };

const schema = z.strictObject({
  ahead: duration({ min: 1e6 })
    .optional()
    .describe('how far to move the clock forward, up to 104 days. For more, run `date -s` in the node'),
  behind: duration({ min: 1e6 }).optional().describe('how far to move the clock back, up to 104 days'),
  fast: ratio(DRIFT_BOUNDS).optional().describe('how much time the clock gains, up to `10%`. `0.01%` is 100 ppm'),
  slow: ratio(DRIFT_BOUNDS).optional().describe('how much time the clock loses, up to `10%`'),
  service: z.string().optional().describe('the daemon that must notice the skew, such as `keepalived` or `etcd`'),
});

export type ClockSkewParams = Readonly<z.output<typeof schema>>;

/**
 * How long libfaketime caches the offset file. Reading the file on every clock call makes a daemon ten times slower.
 */
export const SKEW_CACHE_MS = 1000;

export const clockSkew: NodeFaultKind<ClockSkewParams> = {
  name: 'clock-skew',
  scope: 'node',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 5000 },
  vendorSupport: 'none',
  targetType: 'nodes',
  about:
    "Shifts the wall clock of a node, or makes it drift. At the end of the fault, the clock jumps back. The node's programs can correct it in the meantime, and it is wrong again after a boot. Skews of one node add up. The monotonic clock, which most timers use, does not change. Outside the embedded kernel, nodes have no clock of their own: the fault then preloads libfaketime into `service` and shifts only that daemon, within one second.",
  schema,
  example: 'clock-skew: { node: fw-a, service: keepalived, ahead: 1h }',
  verificationMethod:
    'if the daemon, or without `service` any program, does not read the clock during the fault, the run is inconclusive',
  describe: (params) => `${params.service ?? 'the clock'} is ${describeSkew(params)}`,
  validate({ ahead, behind, fast, slow }) {
    if (ahead !== undefined && behind !== undefined) return "use either 'ahead' or 'behind', not both";
    if (fast !== undefined && slow !== undefined) return "use either 'fast' or 'slow', not both";
    return (ahead ?? behind ?? fast ?? slow) === undefined
      ? "clock-skew needs one of 'ahead', 'behind', 'fast' and 'slow'"
      : undefined;
  },
  getRequiredServices: ({ service }) => (service === undefined ? [] : [service]),
  checkSupport: ({ service, fast, slow }, { kernel, driver }) => {
    if (driver === 'attach') {
      return 'is not supported, because libfaketime cannot be loaded into a daemon that is already running';
    }
    if (kernel === 'embedded') return undefined;
    if ((fast ?? slow) !== undefined) return 'needs the embedded kernel for a drift';
    if (service === undefined) return "needs the embedded kernel, unless 'service' names one daemon";
    return service === 'etcd'
      ? 'needs the embedded kernel for etcd, because Go programs bypass libfaketime'
      : undefined;
  },
  getServiceEnvironment: (params, service) => (params.service === service ? skewEnvironment(service) : {}),
  getRequiredFiles: () => [{ path: faketimeLibraryPath(), package: 'libfaketime', inNode: true }],
  load: async () => (await import('./clock-skew-runtime.ts')).injectClockSkew,
};

export function getOffsetNs({ ahead = 0, behind = 0 }: ClockSkewParams): number {
  return ahead - behind;
}

/** Returns a phrase such as '1h ahead and 0.01% slow'. */
export function describeSkew({ ahead, behind, fast, slow }: ClockSkewParams): string {
  return [
    ahead && `${formatDuration(ahead)} ahead`,
    behind && `${formatDuration(behind)} behind`,
    fast && `${formatRatio(fast)} fast`,
    slow && `${formatRatio(slow)} slow`,
  ]
    .filter((part) => part !== undefined)
    .join(' and ');
}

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
