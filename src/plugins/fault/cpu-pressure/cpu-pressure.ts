import { z } from 'zod';
import { duration, formatDuration, ratio, formatRatio } from '../../../input/scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';
import { DEFAULT_PERIOD_NS } from '../default-period.ts';
import { getTargetServices } from '../node/process-target.ts';

const schema = z.strictObject({
  service: z.string().optional().describe('name of the daemon to throttle (default: all processes of the node)'),
  share: ratio({ min: 0.01, max: 0.99 }).describe('percentage of each period in which the processes may run'),
  period: duration({ min: 10e6, max: 10e9 })
    .default(DEFAULT_PERIOD_NS)
    .describe('length of one period, as in a CFS quota (default 97ms)'),
});

export type CpuPressureParams = Readonly<z.output<typeof schema>>;

export const cpuPressure: NodeFaultKind<CpuPressureParams> = {
  name: 'cpu-pressure',
  scope: 'node',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: false },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 3000, maxMs: 60_000 },
  vendorSupport: 'containers',
  targetType: 'nodes',
  about:
    'Throttles the processes of a node. They run for a percentage of each period and are frozen for the rest, as under an exhausted `cpu.max` quota. New child processes and restarted daemons are throttled too. This also works with the warp clock.',
  schema,
  example: 'cpu-pressure: { node: r-a, share: 10% }',
  verificationMethod: 'chaos measures how long the processes were frozen',
  describe: ({ service, share, period }) => {
    const shareLabel = formatRatio(share);
    return `${service ?? 'all processes'}: throttled to ${shareLabel} of each ${formatDuration(period)}`;
  },
  getRequiredServices: getTargetServices,
  load: async () => (await import('./cpu-pressure-runtime.ts')).injectCpuPressure,
};
