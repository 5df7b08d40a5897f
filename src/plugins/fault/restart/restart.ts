import { z } from 'zod';
import { duration, formatDuration } from '../../../input/scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';
import { processTargetKeys } from '../node/process-target.ts';
import type { PlannedFault } from '../planned-fault.ts';

const schema = z.strictObject({
  // The planner fills in the default.
  service: processTargetKeys.service.pipe(z.string()),
  downtime: duration({ min: 0 })
    .optional()
    .describe(
      'how long the daemon stays down after its exit, at most the length of the step (default 0s). Use it for [the time that a deployment takes](../guides/faults.md#restart-a-program)',
    ),
});

export type RestartParams = Readonly<z.output<typeof schema>>;

/** The key of the notice about a program that had to be killed. */
export const FORCED_STOP_KEY = 'forced stop';

export const restart: NodeFaultKind<RestartParams> = {
  name: 'restart',
  scope: 'node',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: false },
  hunt: { targets: 'groups', lengths: { short: 4.5 }, minMs: 1000, maxMs: 1000, isCostly: true },
  vendorSupport: 'containers',
  targetType: 'nodes',
  programKeys: ['service'],
  about:
    'Restarts a daemon once, at the start of the fault. chaos sends SIGTERM, or the `STOPSIGNAL` of a pulled image, waits for the exit and the `downtime`, and starts the daemon again. If the daemon has not exited after 10 s, or the `stop_grace_period` of a Compose service, chaos kills it and says so in the event.',
  schema,
  example: 'restart: { node: fw-a, service: keepalived, downtime: 1s }',
  verificationMethod:
    'chaos checks that the old process exits, that nothing starts the daemon during the downtime, and that the new process becomes ready',
  describe: ({ service, downtime = 0 }) =>
    `${service} is restarted${downtime > 0 ? `, downtime ${formatDuration(downtime)}` : ''}`,
  isOneOff: () => true,
  getRequiredServices: ({ service }) => [service],
  load: async () => (await import('./restart-runtime.ts')).injectRestart,
};

/** Returns 0 for a fault of another kind. */
export function getRestartDowntimeNs({ kind, params }: Pick<PlannedFault, 'kind' | 'params'>): number {
  return kind === restart.name ? ((params as RestartParams).downtime ?? 0) : 0;
}
