import { defineCommand } from '../command.ts';

export const command = defineCommand({
  about: 'build unmodified containerlab (needs Go 1.27; the result is cached) and print its path',
  positionals: [],
  options: {},
  examples: [['$(chaos lab containerlab) validate -t LAB.clab.yml', 'validate a lab with containerlab itself']],
  labHostMode: 'forward-command',
  async run(_args, io) {
    const { buildContainerlab } = await import('../../lab/drivers/containerlab/binary.ts');
    const path = await buildContainerlab(process.env, (line) => io.err(`containerlab: ${line}\n`));
    io.out(`${path}\n`);
    return 0;
  },
});
