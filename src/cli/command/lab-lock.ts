import { ChaosError } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';
import { labFileArgument, variantOption } from '../common-arguments.ts';
import { readLabOrScenario } from '../lab/lab-or-scenario.ts';
import { runImageOperation } from '../with-images.ts';
import { updateLabImages } from '../../orchestration/runner/images/install-images.ts';

export const command = defineCommand({
  about: "update a lab's extra packages or a Compose file's images, and write its lock file",
  positionals: [labFileArgument],
  options: { variant: variantOption },
  examples: [
    ['chaos lab lock LAB.clab.yml', 'write LAB.clab.lock.json'],
    ['chaos lab lock compose.yaml', 'pull and build the images again, and write compose.lock.json'],
  ],
  async run({ file, variant }, io) {
    const { topology } = await readLabOrScenario(file, io, { variant });
    if (topology.nodes.some(({ imageSource }) => imageSource !== undefined)) {
      await runImageOperation(io, (options) => updateLabImages(topology, options));
      return 0;
    }
    if (!topology.nodes.some(({ packages }) => packages !== undefined)) {
      throw new ChaosError('usage', `${topology.file} adds no packages to its nodes`, {
        hint: 'to add a package, set config: {vars: {chaos: {packages: [haproxy]}}} on a node',
      });
    }
    const [{ packageLockPathFor }, { withAddedPackages }, { ensureNodeImages }] = await Promise.all([
      import('../../lab/image/locks/lab-lock.ts'),
      import('../../orchestration/runner/images/added-packages.ts'),
      import('../../orchestration/runner/images/lab-images.ts'),
    ]);
    const lock = { file: packageLockPathFor(topology.file), packages: {} };
    const nodes = await runImageOperation(io, async (options) =>
      withAddedPackages(await ensureNodeImages(topology, options), lock, options, true),
    );
    const added = Object.fromEntries(nodes.flatMap(({ manifest }) => Object.entries(manifest.added ?? {})));
    for (const [name, { version }] of Object.entries(added)) io.out(`${name} ${version}\n`);
    return 0;
  },
});
