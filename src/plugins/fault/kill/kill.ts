import { z } from 'zod';
import type { NodeFaultKind } from '../fault.ts';
import { processTargetKeys, formatProcessTarget, processFault } from '../node/process-target.ts';

/** The signals that a process may plausibly receive from outside. See signal(7). */
const SIGNALS = ['KILL', 'TERM', 'INT', 'QUIT', 'ABRT', 'SEGV', 'BUS', 'HUP', 'USR1', 'USR2', 'PIPE', 'ALRM'] as const;

const schema = z.strictObject({
  ...processTargetKeys,
  signal: z
    .enum(SIGNALS)
    .default('KILL')
    .describe(
      'signal to send, see signal(7). `KILL` (default) also kills [everything that the process has started](own-software.md#the-nodes-command)',
    ),
  restart: z
    .boolean()
    .default(true)
    .describe(
      "restart the program when the fault ends, with its original command, user, environment and log (default `true`). A daemon of `watchfrr` is restarted as that supervisor does it, so zebra restarts with all other daemons. A PostgreSQL server is left to Patroni, if that runs. With `false`, only a supervisor or the node's [restart policy](own-software.md#restart-policy) restarts it",
    ),
});

export type KillParams = Readonly<z.output<typeof schema>>;

export const kill: NodeFaultKind<KillParams> = {
  ...processFault,
  name: 'kill',
  traits: { impact: 'removal', isSilent: false, needsReaction: false },
  hunt: { targets: 'groups', lengths: { short: 6, long: 4, refresh: 1.5, expiry: 1 }, minMs: 1, isCostly: true },
  about:
    'Sends a signal (SIGKILL by default) to a daemon or another process. If the process exits, it stays down until the fault ends, unless a supervisor in the node restarts it. If it is still shutting down then, chaos waits up to 90 s before the restart, and then sends SIGKILL.',
  schema,
  example: 'kill: { node: fw-a, service: keepalived }',
  verificationMethod:
    'the process must exit or have a handler for the signal. If all selected processes ignore the signal, or one never exits after a signal such as `TERM`, the run is inconclusive',
  describe: (params) =>
    `SIG${params.signal} to ${formatProcessTarget(params)}${params.restart ? '' : ', not restarted by chaos'}`,
  isOneOff: ({ restart }) => !restart,
  load: async () => (await import('./kill-runtime.ts')).injectKill,
};
