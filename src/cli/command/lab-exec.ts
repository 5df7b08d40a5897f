import { z } from 'zod';
import { ChaosError } from '../../errors.ts';
import { defineCommand, type Command } from '../command.ts';
import { execInNode } from '../lab/exec-in-node.ts';

const schema = z.object({
  node: z.string(),
  lab: z.string().optional(),
  rest: z.array(z.string()),
});

export const command: Command = defineCommand({
  name: 'exec',
  about: "run a command in a node of a running lab, and exit with the command's exit code",
  positionals: [{ name: 'node', about: 'a node of the lab', required: true }],
  options: {
    lab: { type: 'string', value: 'NAME', about: 'the lab name (default: the only running lab)' },
  },
  rest: 'COMMAND [ARGUMENTS]',
  examples: [['chaos lab exec fw-a -- ip -br address', 'show the addresses of the node fw-a']],
  schema,
  onLabHost: 'parts',
  async run({ node, lab, rest }, io, host) {
    if (rest.length === 0) {
      throw new ChaosError('usage', 'no command was given', {
        hint: `chaos lab exec ${node} -- COMMAND`,
      });
    }
    return execInNode({ lab, node, argv: rest, terminal: false }, io, host);
  },
});
