import { z } from 'zod';
import { images } from '../../service/registry.ts';
import { defineCommand, type Command } from '../command.ts';

const schema = z.object({
  what: z.enum(['build', 'path']),
  names: z.array(z.string()).default([]),
  docker: z.enum(['host']).optional(),
});

export const command: Command = defineCommand({
  name: 'images',
  about: "make containers' images of ours from their file trees once (root); cached by digest",
  positionals: [
    {
      name: 'what',
      about: 'build them, or say where they are',
      required: true,
      choices: ['build', 'path'],
    },
    {
      name: 'names',
      about: `for labs of these (default: all but databases and clusters): ${Object.keys(images).join(', ')}, of a release: frr@trixie, or one of other people that is here`,
      required: false,
      many: true,
    },
  ],
  options: {
    docker: {
      type: 'string',
      value: 'DOCKER',
      about: "build: also into the machine's Docker, for labs there",
      choices: ['host'],
    },
  },
  examples: [
    ['sudo chaos lab images build', 'once, for every user of the machine'],
    ['sudo chaos lab images build etcd linux', 'for a lab of these'],
    ['sudo chaos lab images build acme/web:1 frr@trixie', 'with one that was pulled or imported'],
    ['sudo chaos lab images build --docker host', "and into the machine's Docker"],
  ],
  schema,
  onLabHost: 'whole',
  async run({ what, names, docker }, io) {
    if (what === 'path') {
      const { requireContainerImages } = await import('../../runner/docker/container-images.ts');
      io.out(`${requireContainerImages(process.env, names).disk}\n`);
      return 0;
    }
    const { buildContainerImages } = await import('../../runner/docker/container-images.ts');
    const built = await buildContainerImages(process.env, names, (line) => {
      io.err(`images: ${line}\n`);
    });
    if (docker === 'host') {
      const { loadIntoMachine } = await import('../../lab/containerlab/load-images.ts');
      for (const name of await loadIntoMachine(process.env, built)) io.err(`in Docker: ${name}\n`);
    }
    io.out(`${built.disk}\n`);
    return 0;
  },
});
