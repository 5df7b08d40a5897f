import { ChaosError } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';
import { labNameOption, nodeArgument } from '../common-arguments.ts';
import { execInNode } from '../lab/exec-in-node.ts';

export const command = defineCommand({
  about: "run a command in a node of a running lab, and exit with the command's exit code",
  positionals: [nodeArgument],
  options: {
    lab: labNameOption,
  },
  rest: 'COMMAND [ARGUMENTS]',
  examples: [['chaos lab exec fw-a -- ip -br address', 'show the addresses of the node fw-a']],
  labHostMode: 'pass-connection',
  async run({ node, lab, rest }, io, host) {
    if (rest.length === 0 || rest[0] === '') {
      throw new ChaosError('usage', 'no command was given', {
        hint: `run: chaos lab exec ${node} -- COMMAND`,
      });
    }
    return execInNode({ lab, node, argv: rest, terminal: false }, io, host);
  },
});
