import { z } from 'zod';
import { commandLine, commandArgvSchema, count } from '../../../input/scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';

const schema = z.strictObject({
  argv: commandLine().describe('command and arguments, run without a shell'),
  undo: commandArgvSchema.describe('command to run when the fault ends; use `[]` if there is nothing to undo'),
  rc: count({ min: 0, max: 255 }).default(0).describe('expected exit code of both commands (default 0)'),
});

export type ExecParams = Readonly<z.output<typeof schema>>;

export const exec: NodeFaultKind<ExecParams> = {
  name: 'exec',
  scope: 'node',
  traits: { impact: 'edit', isSilent: false, needsReaction: false },
  hunt: { targets: 'timeline', lengths: { short: 5, long: 4 }, minMs: 200 },
  vendorSupport: 'all',
  targetType: 'nodes',
  about:
    'Runs a command in a node when the fault starts, and an undo command when it ends. Use it when no other fault fits. Each command must end within 30 s.',
  schema,
  example: `exec:
  node: r-a
  argv: [ip, link, set, eth1, mtu, '600']
  undo: [ip, link, set, eth1, mtu, '1500']`,
  verificationMethod: 'chaos checks the exit code. It does not verify what the command changed',
  describesOnlySettings: true,
  describe: ({ argv }) => argv.join(' '),
  isOneOff: ({ undo }) => undo.length === 0,
  load: async () => (await import('./exec-runtime.ts')).injectExec,
};
