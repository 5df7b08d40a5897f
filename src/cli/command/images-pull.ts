import { z } from 'zod';
import { defineCommand, type Command } from '../command.ts';
import { withImages } from '../with-images.ts';

const schema = z.object({ references: z.array(z.string()).min(1) });

export const command: Command = defineCommand({
  name: 'pull',
  about: 'fetch images of other people, which nodes then run as they are',
  positionals: [
    {
      name: 'references',
      about:
        "as `image:` of a lab has it, from its registry; docker-daemon:NAME from the machine's Docker",
      required: true,
      many: true,
    },
  ],
  options: {},
  examples: [
    ['chaos images pull quay.io/frrouting/frr:10.2.1', 'needs skopeo and umoci'],
    ['chaos images pull docker-daemon:acme/router:7', "from the machine's Docker"],
  ],
  schema,
  onLabHost: 'whole',
  async run({ references }, io) {
    const { pullImages } = await import('../../image/manage.ts');
    await withImages(io, (options) => pullImages(references, options));
    return 0;
  },
});
