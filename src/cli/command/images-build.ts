import { RECIPES } from '../../lab/image/recipes.ts';
import { DEFAULT_RELEASE, RELEASES } from '../../model/service/release.ts';
import { defineCommand } from '../command.ts';
import { runImageOperation } from '../with-images.ts';

const BUILT_IN_IMAGE_NAMES = Object.keys(RECIPES);

export const command = defineCommand({
  about: 'build the built-in images from Debian packages, unless they already exist',
  positionals: [
    {
      name: 'names',
      about: 'the images to build (default: all)',
      required: false,
      variadic: true,
      choices: BUILT_IN_IMAGE_NAMES,
    },
  ],
  options: {
    release: {
      type: 'string',
      value: 'RELEASE',
      about: `the Debian release to take packages from (default: ${DEFAULT_RELEASE})`,
      choices: RELEASES,
      default: DEFAULT_RELEASE,
    },
  },
  examples: [
    ['sudo chaos images build', 'build the images for all users of this machine'],
    ['chaos images build frr --release trixie', 'build FRRouting 10, and keep FRRouting 8 from bookworm'],
  ],
  labHostMode: 'forward-command',
  async run({ names, release }, io) {
    const { ensureBuiltInImages } = await import('../../lab/image/ensure-images.ts');
    const imageNames = (names.length === 0 ? BUILT_IN_IMAGE_NAMES : names).map((name) => `${name}@${release}`);
    const images = await runImageOperation(io, (options) => ensureBuiltInImages(imageNames, options));
    for (const { name, layers } of images) io.out(`${name}@${release}  ${layers.at(-1) ?? ''}\n`);
    return 0;
  },
});
