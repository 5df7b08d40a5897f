import { z } from 'zod';
import { RECIPES } from '../../image/recipes.ts';
import { DEFAULT_RELEASE, RELEASES } from '../../service/release.ts';
import { defineCommand, type Command } from '../command.ts';
import { withImages } from '../with-images.ts';

const NAMES = Object.keys(RECIPES);

const schema = z.object({
  names: z.array(z.enum(NAMES)).optional(),
  release: z.enum(RELEASES).optional(),
});

export const command: Command = defineCommand({
  name: 'build',
  about: 'build images of ours from Debian packages, where they are not there yet',
  positionals: [
    {
      name: 'names',
      about: 'which ones (default: all)',
      required: false,
      many: true,
      choices: NAMES,
    },
  ],
  options: {
    release: {
      type: 'string',
      value: 'RELEASE',
      about: `the Debian release whose packages they are made of (default: ${DEFAULT_RELEASE})`,
      choices: RELEASES,
    },
  },
  examples: [
    ['sudo chaos images build', 'for every user of the machine'],
    ['chaos images build frr --release trixie', 'FRRouting 10 beside the 8 of bookworm'],
  ],
  schema,
  onLabHost: 'whole',
  async run({ names = [], release = DEFAULT_RELEASE }, io) {
    const { ensureTrees } = await import('../../image/ensure.ts');
    const asked = (names.length === 0 ? NAMES : names).map((name) => `${name}@${release}`);
    const trees = await withImages(io, (options) => ensureTrees(asked, options));
    for (const { name, layers } of trees) io.out(`${name}@${release}  ${layers.at(-1) ?? ''}\n`);
    return 0;
  },
});
