import { images } from '../../model/service/registry.ts';
import { defineCommand } from '../command.ts';

export const command = defineCommand({
  about: 'build container images for --driver containerlab (needs root; the result is cached)',
  positionals: [
    {
      name: 'what',
      about: 'build the images, or print their path',
      required: true,
      choices: ['build', 'path'],
    },
    {
      name: 'names',
      about: `the images that your lab uses (default: all except databases and clusters). Built-in images: ${Object.keys(images).join(', ')}. Also NAME@RELEASE, or a pulled or imported image`,
      required: false,
      variadic: true,
    },
  ],
  options: {
    docker: {
      type: 'string',
      value: 'DOCKER',
      about: "with build: also load the images into the host's Docker daemon",
      choices: ['host'],
    },
  },
  examples: [
    ['sudo chaos lab images build', 'build the default images for all users of this machine'],
    ['sudo chaos lab images build etcd linux', 'build for a lab that uses etcd and linux'],
    ['sudo chaos lab images build acme/web:1 frr@trixie', 'include a pulled or imported image'],
    ['sudo chaos lab images build --docker host', "also load them into the host's Docker daemon"],
  ],
  labHostMode: 'forward-command',
  async run({ what: action, names, docker }, io) {
    const { buildContainerImages, requireContainerImages } =
      await import('../../orchestration/runner/docker/container-images.ts');
    if (action === 'path') {
      io.out(`${requireContainerImages(process.env, names).disk}\n`);
      return 0;
    }
    const imageSet = await buildContainerImages(process.env, names, (line) => io.err(`images: ${line}\n`));
    if (docker === 'host') {
      const { loadIntoHostDocker } = await import('../../lab/drivers/containerlab/load-images.ts');
      for (const name of await loadIntoHostDocker(process.env, imageSet)) io.err(`loaded into Docker: ${name}\n`);
    }
    io.out(`${imageSet.disk}\n`);
    return 0;
  },
});
