import type { Problem } from '../../errors.ts';
import { nearName } from '../../scenario/near-name.ts';
import { isReference, repositoryOf } from '../../service/reference.ts';
import { imageNames, images } from '../../service/registry.ts';
import { RELEASES } from '../../service/release.ts';

type Complaint = Omit<Problem, 'position'>;

export const EXPECTED_IMAGES = `one of ${Object.keys(images).join(', ')}, or a public image that they replace (chaos list services)`;

/** What is wrong with an image that is not here and that none of ours stands for, and what to do. */
export function unknownImage(image: string, node: string): Complaint {
  const near = nearImage(image);
  const instead = `--image '${image}=${near ?? 'linux'}', or lab: {images: …} in a scenario, or the label chaos.image`;
  return {
    message: `no built-in image replaces '${image}' (node '${node}')`,
    expected: EXPECTED_IMAGES,
    ...(near !== undefined && { near }),
    hint: isReference(image)
      ? `chaos images pull ${image} downloads it; or select a built-in image with ${instead}`
      : `this is not a valid image reference (check for uppercase letters and spaces); select a built-in image with ${instead}`,
  };
}

/** What is wrong with `frr@sid`; undefined: the image has a release that we know, or a digest, or nothing. */
export function unknownRelease(image: string): Complaint | undefined {
  const [name = '', release, ...rest] = image.split('@');
  if (release === undefined || release.includes(':')) return undefined;
  if (rest.length === 0 && RELEASES.some((one) => one === release)) return undefined;
  const near = nearName(release, RELEASES);
  return {
    message: `image '${image}': unknown release '${[release, ...rest].join('@')}'`,
    expected: RELEASES.map((one) => `${name}@${one}`).join(' or '),
    ...(near !== undefined && { near: `${name}@${near}` }),
  };
}

/** People call their own builds after the program: `acme/clab-frr`, `frr-ssh`. */
function nearImage(reference: string): string | undefined {
  const repository = repositoryOf(reference).toLowerCase();
  const own = Object.keys(images);
  const last = repository.split('/').at(-1) ?? '';
  const isPath = repository.includes('/');
  return (
    last.split(/[-_.]/).find((word) => own.includes(word)) ??
    nearName(
      repository,
      imageNames().filter((name) => name.includes('/') === isPath),
    ) ??
    nearName(last, own)
  );
}
