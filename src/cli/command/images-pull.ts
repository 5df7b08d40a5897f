import { defineCommand } from '../command.ts';
import { runImageOperation } from '../with-images.ts';

export const command = defineCommand({
  name: 'pull',
  about: 'download third-party images, which nodes then run unmodified',
  positionals: [
    {
      name: 'references',
      about: 'a registry reference, as in `image:` of a lab, or docker-daemon:NAME for a local Docker image',
      required: true,
      variadic: true,
    },
  ],
  options: {},
  examples: [
    ['chaos images pull quay.io/frrouting/frr:10.2.1', 'pull from a registry (needs skopeo and umoci)'],
    ['chaos images pull docker-daemon:acme/router:7', 'copy from the local Docker daemon'],
  ],
  labHostMode: 'forward-command',
  async run({ references }, io) {
    const { pullImages } = await import('../../image/manage-images.ts');
    await runImageOperation(io, (options) => pullImages(references, options));
    return 0;
  },
});
