// `needs.images` lists images that must be installed before a run. Unlike the image of a node, an entry is never
// replaced with a built-in image.
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { createPulledImageCheck } from '../../../lab/image/known-images.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { parseBuiltInName, RECIPES, type BuiltInImageName } from '../../../lab/image/recipes.ts';
import { validateImageRelease } from '../../../input/clab/nodes/unknown-image.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import type { ProblemDetails } from '../../../input/scenario/expression/expression-error.ts';
import { ProblemCollector } from '../../../input/scenario/problem-collector.ts';
import type { Scenario } from '../../../input/scenario/read-scenario.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { isImageReference } from '../../../model/service/image-reference.ts';

const BUILT_IN_PREFIX = /^chaos\//u;

/** Returns the built-in image for `frr`, `chaos/frr` or `frr@trixie`. Any other entry names a pulled image. */
export function parseNeededBuiltIn(entry: string): BuiltInImageName | undefined {
  return parseBuiltInName(entry.replace(BUILT_IN_PREFIX, ''));
}

/**
 * Checks that each entry is a built-in image or has been pulled.
 * @throws ChaosError 'invalid'
 */
export function validateNeededImages(
  { data, document }: Scenario,
  driver: string,
  listInstalled: () => readonly ImageManifest[],
): void {
  const entries = data.needs?.images ?? [];
  if (entries.length === 0) return;
  const problems = new ProblemCollector(document);
  if (driver !== 'netns') {
    problems.addAtKey(
      ['needs', 'images'],
      `'needs.images' cannot be used with --driver ${driver}, which runs Docker images`,
      {
        expected: 'the driver netns',
        hint: "remove 'images' or --driver",
      },
    );
    problems.throwIfAny();
  }
  const isPulled = createPulledImageCheck(listInstalled());
  for (const [index, entry] of entries.entries()) {
    if (parseNeededBuiltIn(entry) !== undefined || isPulled(entry)) continue;
    const { message, ...details } = validateImageRelease(entry) ?? describeMissingImage(entry, document.file);
    problems.add(['needs', 'images', index], message, details);
  }
  problems.throwIfAny();
}

function describeMissingImage(entry: string, file: string): ProblemDetails & { readonly message: string } {
  const expected = 'a built-in image such as frr or frr@trixie, or an image that has been pulled';
  const name = entry.replace(BUILT_IN_PREFIX, '');
  const near = /[/:]/u.test(name) ? undefined : suggestName(name, Object.keys(RECIPES));
  if (!isImageReference(entry)) return { message: `'${entry}' is not a valid image reference`, expected, near };
  const hint = `run: ${formatShellCommand(['chaos', 'images', 'pull', file])}`;
  return { message: `the image '${entry}' is neither built in nor installed`, expected, near, hint };
}

/**
 * Checks the pulled images on the machine that makes the run, which may not be the machine that planned it.
 * @throws ChaosError 'cannot-run-here'
 */
export function requirePulledImages(entries: readonly string[], installed: readonly ImageManifest[]): void {
  const isPulled = createPulledImageCheck(installed);
  const missing = entries.find((entry) => parseNeededBuiltIn(entry) === undefined && !isPulled(entry));
  if (missing === undefined) return;
  throw new ChaosError('cannot-run-here', `image ${missing} is not installed, but 'needs.images' lists it`, {
    hint: `run: chaos images pull ${missing}`,
  });
}
