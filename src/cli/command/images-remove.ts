import { defineCommand } from '../command.ts';
import { runImageOperation } from '../with-images.ts';

export const command = defineCommand({
  about: 'remove images, and any layers that no other image uses',
  positionals: [{ name: 'names', about: 'the images to remove', required: true, variadic: true }],
  options: {},
  examples: [['chaos images remove frr@trixie', 'remove the trixie build of frr']],
  labHostMode: 'forward-command',
  async run({ names }, io) {
    const { removeImages } = await import('../../lab/image/manage-images.ts');
    await runImageOperation(io, (options) => removeImages(names, options));
    return 0;
  },
});
