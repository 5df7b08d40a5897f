import { defineCommand } from '../command.ts';
import { labNameOption, nodeArgument } from '../common-arguments.ts';
import { execInNode } from '../lab/exec-in-node.ts';

export const command = defineCommand({
  about: 'open a shell in a node of a running lab',
  positionals: [nodeArgument],
  options: {
    lab: labNameOption,
  },
  examples: [['chaos lab shell router-a', 'open a shell in router-a, for example to run vtysh']],
  labHostMode: 'pass-connection',
  run: ({ node, lab }, io, host) => execInNode({ lab, node, argv: ['bash', '-i'], terminal: io.outIsTty }, io, host),
});
