import { z } from 'zod';
import { defineCommand, type Command } from '../command.ts';
import { withImages } from '../with-images.ts';

const schema = z.object({ names: z.array(z.string()).min(1) });

export const command: Command = defineCommand({
  name: 'remove',
  about: 'remove images, and the layers that no other image stands on',
  positionals: [{ name: 'names', about: 'which ones', required: true, many: true }],
  options: {},
  examples: [['chaos images remove frr@trixie', '']],
  schema,
  onLabHost: 'whole',
  async run({ names }, io) {
    const { removeImages } = await import('../../image/manage.ts');
    await withImages(io, (options) => removeImages(names, options));
    return 0;
  },
});
