import { isJsonEqual } from '../../../base/collections/is-json-equal.ts';
import { isImageReference, normalizeImageReference } from '../../../model/service/image-reference.ts';
import type { ImageBuild } from '../../../model/topology/container/container-image.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import type { ComposeService } from '../project.ts';
import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

const NATIVE_PLATFORM = /^(?:linux|(?:linux\/)?(?:amd64|x86[_-]64)(?:\/v\d)?)$/iu;
const REFRESHING_POLICY = /^(?:always|refresh|daily|weekly|every_.*)$/u;

interface NamedBuild {
  readonly name: string;
  readonly build: ImageBuild;
}

/** The builds of each project, by normalized image name. */
const buildsByTranslation = new WeakMap<Translation, ReadonlyMap<string, NamedBuild>>();

export function translateImage(
  { service, serviceName, path }: ServiceReplica,
  translation: Translation,
): NodeFields & Pick<TopologyNode, 'image'> {
  const writtenImage = getImageName(serviceName, service, translation);
  const image = translation.mapImage(writtenImage);
  const imagePath = [...path, service.build === undefined ? 'image' : 'build'];
  if (!isImageReference(image)) {
    const expected = 'the name of a container image, such as redis:7.4';
    translation.refuse(imagePath, { message: `'${image}' is not a valid image name`, expected });
  }
  const builds = buildsByTranslation.getOrInsertComputed(translation, collectBuilds);
  // A service can run the image that another service builds.
  const build = image === writtenImage ? builds.get(normalizeImageReference(image))?.build : undefined;
  const buildAliases = [...builds.values()].flatMap((each) =>
    isJsonEqual(each.build, build) && each.name !== image ? each.name : [],
  );
  const { platform = 'linux', pull_policy: policy = 'missing' } = service;
  if (!NATIVE_PLATFORM.test(platform)) {
    translation.notify([...path, 'platform'], 'platform', `chaos runs the image for linux/amd64, not for ${platform}`);
  }
  if (REFRESHING_POLICY.test(policy)) {
    const message = 'chaos runs the same image until you update it with chaos lab lock';
    translation.notify([...path, 'pull_policy'], 'pull_policy', message);
  }
  const position = translation.project.positionOf(imagePath, 'key');
  return {
    image,
    ...(image !== writtenImage && { writtenImage }),
    imageSource: {
      position,
      ...(build && { build }),
      ...(buildAliases.length > 0 && { buildAliases }),
      ...(policy === 'never' && { isNeverPulled: true }),
    },
  };
}

function getImageName(name: string, { image = '' }: ComposeService, { project }: Translation): string {
  return image === '' ? `${project.model.name}-${name}`.toLowerCase() : image;
}

function collectBuilds(translation: Translation): ReadonlyMap<string, NamedBuild> {
  const builds = new Map<string, NamedBuild>();
  const services = Object.entries(translation.project.model.services);
  const usedImages = new Set(
    services.map(([name, service]) => normalizeImageReference(getImageName(name, service, translation))),
  );
  for (const [name, service] of services) {
    if (service.build === undefined) continue;
    const { context, dockerfile = 'Dockerfile', dockerfile_inline: dockerfileText, args = {}, target } = service.build;
    const buildArguments = Object.entries(args).flatMap(([key, value]) => (value === null ? [] : `${key}=${value}`));
    const build = {
      ...{ context, dockerfile, buildArguments: buildArguments.sort() },
      ...(dockerfileText !== undefined && { dockerfileText }),
      ...(target !== undefined && { target }),
    };
    const addName = (image: string, ...path: readonly (string | number)[]): void => {
      const key = normalizeImageReference(image);
      const first = builds.getOrInsertComputed(key, () => ({ name: image, build }));
      if (isJsonEqual(first.build, build) || !usedImages.has(key)) return;
      translation.refuse(['services', name, ...path], {
        message: `another service builds ${image} differently, and Docker would run only one of the two builds`,
        hint: 'give each build its own image name',
      });
    };
    addName(getImageName(name, service, translation), 'image');
    for (const [index, tag] of (service.build.tags ?? []).entries()) addName(tag, 'build', 'tags', index);
  }
  return builds;
}
