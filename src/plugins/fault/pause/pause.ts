import { z } from 'zod';
import type { NodeFaultKind } from '../fault.ts';
import { processTargetKeys, formatProcessTarget, processFault } from '../node/process-target.ts';
import type { ProcessTarget } from '../node/process-target.ts';

export const pause: NodeFaultKind<ProcessTarget> = {
  ...processFault,
  name: 'pause',
  traits: { impact: 'disturbance', isSilent: true, needsReaction: false },
  hunt: { targets: 'groups', lengths: { short: 1.2, long: 5 }, minMs: 1 },
  about:
    'Freezes a daemon and [everything that it has started](own-software.md#the-nodes-command), as on a stalled host. Its sockets stay open and their buffers fill up. The embedded kernel uses the cgroup freezer, which the processes cannot detect. The host kernel uses SIGSTOP, because a cgroup would outlive the sandbox.',
  schema: z.strictObject(processTargetKeys),
  example: 'pause: { node: fw-a, service: keepalived }',
  verificationMethod: 'chaos checks that the processes are frozen at the start and at the end of the fault',
  describe: (params) => `${formatProcessTarget(params)} paused`,
  load: async () => (await import('./pause-runtime.ts')).injectPause,
};
