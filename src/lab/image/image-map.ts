import { ChaosError } from '../../base/errors/chaos-error.ts';
import { didYouMean } from '../../base/text/suggest-name.ts';
import { normalizeImageReference, parseImageReference } from '../../model/service/image-reference.ts';

/** Maps the images in a lab file to replacements, by name with or without a tag. */
export class ImageMap {
  readonly #mappings: ReadonlyMap<string, string>;
  readonly #usedMappings = new Set<string>();
  readonly #labImages = new Set<string>();

  constructor(images: Readonly<Record<string, string>>) {
    this.#mappings = new Map(Object.entries(images));
  }

  /** Returns the replacement, or the image itself if it is not mapped. */
  readonly map = (image: string): string => {
    this.#labImages.add(image);
    for (const [from, to] of this.#mappings) {
      if (!matchesImage(from, image)) continue;
      this.#usedMappings.add(from);
      return to;
    }
    return image;
  };

  /**
   * Rejects unused mappings, because a misspelled one would silently do nothing.
   * @throws ChaosError 'usage' for an image that the lab does not use
   */
  assertAllMappingsUsed(file: string): void {
    const unused = [...this.#mappings.keys()].find((from) => !this.#usedMappings.has(from));
    if (unused === undefined) return;
    throw new ChaosError('usage', `no node in ${file} uses the image '${unused}'`, {
      hint: didYouMean(unused, this.#labImages) ?? `the lab uses ${[...this.#labImages].join(', ')}`,
    });
  }
}

/** A name without a tag matches every tag. */
function matchesImage(from: string, image: string): boolean {
  if (from === image || normalizeImageReference(from) === normalizeImageReference(image)) return true;
  const [a, b] = [parseImageReference(from), parseImageReference(image)];
  const hasNoTag = !/[:@]/.test(from.split('/').at(-1) ?? '');
  return hasNoTag && a.registry === b.registry && a.repository === b.repository;
}
