import { z } from 'zod';
import type { NodeFaultKind } from '../fault.ts';

const schema = z.strictObject({
  service: z.string().describe('name of the daemon, such as `zebra` or `keepalived`'),
});

export type RestartParams = Readonly<z.output<typeof schema>>;

export const restart: NodeFaultKind<RestartParams> = {
  name: 'restart',
  scope: 'node',
  vendorSupport: 'containers',
  targetType: 'nodes',
  about:
    'Restarts a daemon once, at the start of the fault. chaos sends SIGTERM, or the `STOPSIGNAL` of a pulled image, and then starts the daemon again immediately. If the daemon has not exited after 10 s, or the `stop_grace_period` of a Compose service, chaos kills it and says so in the event.',
  schema,
  example: 'restart: { node: r1, service: keepalived }',
  verificationMethod: 'chaos checks that the old process exits and that the new process becomes ready',
  describe: ({ service }) => `${service} is restarted`,
  getRequiredServices: ({ service }) => [service],
  load: async () => (await import('./restart-runtime.ts')).injectRestart,
};
