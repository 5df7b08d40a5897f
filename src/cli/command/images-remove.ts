import { z } from 'zod';
import { defineCommand, type Command } from '../command.ts';
import { withImages } from '../with-images.ts';

const schema = z.object({ names: z.array(z.string()).min(1) });

export const command: Command = defineCommand({
  name: 'remove',
  about: 'remove images, and any layers that no other image uses',
  positionals: [{ name: 'names', about: 'the images to remove', required: true, many: true }],
  options: {},
  examples: [['chaos images remove frr@trixie', 'remove the trixie build of frr']],
  schema,
  onLabHost: 'whole',
  async run({ names }, io) {
    const { removeImages } = await import('../../image/manage.ts');
    await withImages(io, (options) => removeImages(names, options));
    return 0;
  },
});
