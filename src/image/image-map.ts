import { ChaosError } from '../errors/chaos-error.ts';
import { didYouMean } from '../scenario/suggest-name.ts';
import { canonicalReference, parseImageReference } from '../service/image-reference.ts';

/** Maps the images in a lab file to replacements, by name with or without a tag. */
export class ImageMap {
  readonly #entries: ReadonlyMap<string, string>;
  readonly #used = new Set<string>();
  readonly #seen = new Set<string>();

  constructor(images: Readonly<Record<string, string>>) {
    this.#entries = new Map(Object.entries(images));
  }

  /** Returns the replacement, or the image itself if it is not mapped. */
  readonly map = (image: string): string => {
    this.#seen.add(image);
    for (const [from, to] of this.#entries) {
      if (!matchesImage(from, image)) continue;
      this.#used.add(from);
      return to;
    }
    return image;
  };

  /**
   * Rejects unused mappings, because a misspelled one would silently do nothing.
   * @throws ChaosError 'usage' for an image that the lab does not use
   */
  requireUsed(file: string): void {
    const unused = [...this.#entries.keys()].find((from) => !this.#used.has(from));
    if (unused === undefined) return;
    throw new ChaosError('usage', `no node in ${file} uses the image '${unused}'`, {
      hint: didYouMean(unused, this.#seen) ?? `the lab uses ${[...this.#seen].join(', ')}`,
    });
  }
}

/** A name without a tag matches every tag. */
function matchesImage(from: string, image: string): boolean {
  if (from === image || canonicalReference(from) === canonicalReference(image)) return true;
  const [a, b] = [parseImageReference(from), parseImageReference(image)];
  const isBare = !/[:@]/.test(from.split('/').at(-1) ?? '');
  return isBare && a.registry === b.registry && a.repository === b.repository;
}
