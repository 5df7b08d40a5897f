import { defineCommand } from '../command.ts';
import { runImageOperation } from '../with-images.ts';

export const command = defineCommand({
  about: 'import images from a `chaos images export` or `docker save` archive, or from an OCI layout',
  positionals: [
    {
      name: 'file',
      about: 'an archive, or an OCI layout directory',
      required: true,
    },
  ],
  options: {
    as: {
      type: 'string',
      value: 'NAME',
      about: 'the local name for a single third-party image (default: its name in the archive)',
    },
  },
  examples: [
    ['chaos images import images.tar.gz', 'import exported images on an offline machine'],
    ['chaos images import router.tar --as acme/router:7', 'import and rename the output of docker save'],
  ],
  async run({ file, as }, io) {
    const { importImages } = await import('../../lab/image/manage-images.ts');
    await runImageOperation(io, (options) => importImages(file, as, options));
    return 0;
  },
});
