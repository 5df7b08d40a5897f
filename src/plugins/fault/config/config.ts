import { z } from 'zod';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { findContainerMount } from '../../../model/topology/container/container-mounts.ts';
import type { NodeFaultKind } from '../fault.ts';
import { nodePathSchema } from '../node/node-path-schema.ts';

const schema = z.strictObject({
  file: nodePathSchema
    .optional()
    .describe('path of the file to replace in the node; the original is restored when the fault ends'),
  text: z.string().optional().describe('complete new content of `file`'),
  reload: z
    .string()
    .optional()
    .describe(
      "daemon that receives SIGHUP after `file` is replaced, and again after it is restored; `cmd` for the node's own command",
    ),
  vtysh: z
    .array(z.string())
    .min(1)
    .optional()
    .describe(
      'FRR commands to run after `configure terminal`, as an alternative to `file`; if FRR rejects one command, all are reverted',
    ),
  undo: z
    .array(z.string())
    .min(1)
    .optional()
    .describe('FRR commands that revert the `vtysh` commands; required with `vtysh`'),
});

export type ConfigParams = Readonly<z.output<typeof schema>>;

function validateParams({ file, text, reload, vtysh, undo }: ConfigParams): ParamRejection | undefined {
  if ((file === undefined) === (vtysh === undefined)) {
    return { message: "config needs either 'file' with 'text', or 'vtysh' with 'undo'" };
  }
  if (file !== undefined) {
    if (text === undefined) return { message: "'file' needs 'text', the new content of the file" };
    const message = "'undo' applies only to 'vtysh'; a file is restored automatically";
    return undo === undefined ? undefined : { message, path: ['undo'] };
  }
  if (undo === undefined) return { message: "'vtysh' needs 'undo', the commands that revert the change" };
  if (text === undefined && reload === undefined) return undefined;
  return { message: "'text' and 'reload' apply only to 'file'", path: [text === undefined ? 'reload' : 'text'] };
}

export const config: NodeFaultKind<ConfigParams> = {
  name: 'config',
  scope: 'node',
  traits: { impact: 'edit', isSilent: false, needsReaction: false },
  hunt: { targets: 'timeline', lengths: { short: 5, long: 4 }, minMs: 5000 },
  vendorSupport: 'containers',
  targetType: 'nodes',
  about:
    'Changes the configuration of a node by replacing a file or by running FRR commands. When the fault ends, chaos restores the file byte for byte, or runs the `undo` commands and checks that the running configuration matches the original.',
  schema,
  example: `config:
  node: r-a
  vtysh: [interface eth1, ip ospf cost 1000]
  undo: [interface eth1, no ip ospf cost]`,
  verificationMethod:
    'with `vtysh`, the running configuration must change, and a restarted daemon must still have the change. With `file`, the text must be new, and a process in the node must read it; otherwise the run is inconclusive. A daemon that rejects the file is a result of the test, so check that the change has the effect you expect',
  describesOnlySettings: true,
  describe: ({ file, vtysh = [] }) => (file === undefined ? vtysh.join(' / ') : `replace ${file}`),
  validate: validateParams,
  validateNode: ({ file = '' }, { name, mounts }) => {
    const mount = findContainerMount(mounts?.list ?? [], file);
    if (mount?.type !== 'volume' || mount.isShared !== true) return undefined;
    return `other nodes mount the same ${mount.target} as '${name}', so they would see the change too; give the node its own copy`;
  },
  getRequiredServices: ({ reload, vtysh }) => [
    ...(reload === undefined ? [] : [reload]),
    ...(vtysh === undefined ? [] : [['zebra', 'cmd']]),
  ],
  load: async () => (await import('./config-runtime.ts')).injectConfig,
};
