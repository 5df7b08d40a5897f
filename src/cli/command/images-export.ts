import { defineCommand } from '../command.ts';
import { runImageOperation } from '../with-images.ts';

export const command = defineCommand({
  about: 'write images to one archive, for an offline machine or a CI cache',
  positionals: [
    {
      name: 'file',
      about: 'the tar archive to write; the extension selects the compression (.tar.gz, .tar.zst)',
      required: true,
    },
    { name: 'names', about: 'the images to export (default: all)', required: false, variadic: true },
  ],
  options: {},
  examples: [['chaos images export images.tar.gz frr frr@trixie', 'export two images; shared layers are stored once']],
  async run({ file, names }, io) {
    const { exportImages } = await import('../../lab/image/manage-images.ts');
    const { unpackPrebuiltImages } = await import('../../lab/image/ensure-images.ts');
    await runImageOperation(io, async (options) => {
      await unpackPrebuiltImages(options);
      await exportImages(file, names, options);
    });
    return 0;
  },
});
