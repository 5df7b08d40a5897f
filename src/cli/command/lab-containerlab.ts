import { z } from 'zod';
import { defineCommand, type Command } from '../command.ts';

const schema = z.object({});

export const command: Command = defineCommand({
  name: 'containerlab',
  about: 'build unmodified containerlab (needs Go 1.26; the result is cached) and print its path',
  positionals: [],
  options: {},
  examples: [
    [
      '$(chaos lab containerlab) validate -t LAB.clab.yml',
      'validate a lab with containerlab itself',
    ],
  ],
  schema,
  onLabHost: 'whole',
  async run(_args, io) {
    const { buildContainerlab } = await import('../../lab/containerlab/binary.ts');
    const path = await buildContainerlab(process.env, (line) => {
      io.err(`containerlab: ${line}\n`);
    });
    io.out(`${path}\n`);
    return 0;
  },
});
