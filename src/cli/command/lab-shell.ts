import { defineCommand } from '../command.ts';
import { execInNode } from '../lab/exec-in-node.ts';

export const command = defineCommand({
  name: 'shell',
  about: 'open a shell in a node of a running lab',
  positionals: [{ name: 'node', about: 'a node of the lab', required: true }],
  options: {
    lab: { type: 'string', value: 'NAME', about: 'the lab name (default: the only running lab)' },
  },
  examples: [['chaos lab shell router-a', 'open a shell in router-a, for example to run vtysh']],
  onLabHost: 'parts',
  run({ node, lab }, io, host) {
    const terminal = io.outIsTty;
    return execInNode({ lab, node, argv: ['bash', '-i'], terminal }, io, host);
  },
});
