import { ChaosError } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';
import { imageOption, labFileOptions, setOption } from '../common-arguments.ts';
import { parseAssignments } from '../../orchestration/runner/read/planned-runs.ts';
import { runImageOperation } from '../with-images.ts';

export const command = defineCommand({
  about: 'download or build third-party images, which nodes then run unmodified',
  positionals: [
    {
      name: 'references',
      about: 'a lab or scenario file, a registry reference, or docker-daemon:NAME for a local Docker image',
      required: true,
      variadic: true,
    },
  ],
  options: { image: imageOption, without: labFileOptions.without, set: setOption },
  examples: [
    ['chaos images pull bgp.clab.yml', 'pull or build every missing image of a lab'],
    ['chaos images pull quay.io/frrouting/frr:10.2.1', 'pull from a registry (needs skopeo)'],
    ['chaos images pull docker-daemon:acme/router:7', 'copy from the local Docker daemon'],
  ],
  labHostMode: 'forward-command',
  async run({ references, image, without, set }, io) {
    const { isLabOrScenarioFile, listImagesToPull } = await import('../lab/images-to-pull.ts');
    const { pullAll } = await import('../lab/pull-all.ts');
    const files = references.filter(isLabOrScenarioFile);
    const [option] = Object.entries({ image, without, set }).find(([, values]) => values.length > 0) ?? [];
    if (files.length === 0 && option !== undefined) {
      throw new ChaosError('usage', `--${option} needs a lab or scenario file`);
    }
    const changes = { images: parseAssignments(image, '--image'), without };
    const labs = files.flatMap((file) => listImagesToPull(file, changes, parseAssignments(set)));
    const names = references.filter((reference) => !files.includes(reference));
    await runImageOperation(io, (options) => pullAll(names, labs, io, options));
    return 0;
  },
});
