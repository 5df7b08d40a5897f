import { catchError } from '../../base/errors/catch-error.ts';
import { joinFirst } from '../../base/collections/lists.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { createPulledImageCheck } from '../../lab/image/known-images.ts';
import { listUsableImages } from '../../lab/image/store/store.ts';
import { suggestImage } from '../../input/clab/nodes/unknown-image.ts';
import { groupLinksByNode, type Topology } from '../../model/topology/topology.ts';
import { readLab, readLabImages } from '../runner/read/read-lab.ts';
import { findBuiltInImage } from '../../model/service/registry.ts';
import { TRIAL_PLACE } from '../trials/trial-batch.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

/** The keys of a scenario's `lab`, besides `file`. */
export interface LabKeys {
  readonly images: Readonly<Record<string, string>>;
  readonly setup: readonly string[];
  readonly without: readonly string[];
}

export interface ReadableLab {
  readonly topology: Topology;
  readonly keys: LabKeys;
  readonly notes: readonly string[];
}

export function readLabTopology(file: string, keys: LabKeys): Topology {
  return readLab(file, {}, TRIAL_PLACE.driver, keys).topology;
}

/**
 * Reads a lab. If images are missing, it applies the fixes that `chaos validate` suggests and that need no download: it
 * leaves out nodes without links, and replaces a local image such as `frr-ssh` with the built-in image in its name.
 */
export function readLabWithFixes(file: string, keys: LabKeys, environment: Environment): ReadableLab {
  try {
    return { topology: readLabTopology(file, keys), keys, notes: [] };
  } catch (error) {
    const fixed = catchError(ChaosError, () => avoidMissingImages(file, keys, environment));
    if (fixed === undefined) throw error;
    return fixed;
  }
}

function avoidMissingImages(file: string, given: LabKeys, environment: Environment): ReadableLab {
  const isPulled = createPulledImageCheck(listUsableImages(environment));
  const missing = [...readLabImages(file, {}, given).nodesByImage].filter(
    ([image]) => !isPulled(image) && findBuiltInImage(image) === undefined,
  );
  const placeholders = Object.fromEntries(missing.map(([image]) => [image, 'linux']));
  const linked = groupLinksByNode(
    readLabTopology(file, { ...given, images: { ...placeholders, ...given.images } }).links,
  );
  const unlinked = missing.flatMap(([, nodes]) => nodes.filter((node) => !linked.has(node)));
  const replaced = missing.flatMap(([image, nodes]) => {
    const builtIn = image.includes('/') || !nodes.some((node) => linked.has(node)) ? undefined : suggestImage(image);
    return builtIn === undefined || !image.includes(builtIn) ? [] : [[image, builtIn] as const];
  });
  const keys = {
    ...given,
    images: { ...Object.fromEntries(replaced), ...given.images },
    without: [...given.without, ...unlinked],
  };
  const pull = formatShellCommand(['chaos', 'images', 'pull', file]);
  const notes = [
    ...replaced.map(
      ([image, builtIn]) =>
        `${image} is not installed, so the built-in image ${builtIn} replaces it. To test your image, remove it from 'images' and run: ${pull}`,
    ),
    ...(unlinked.length === 0
      ? []
      : [`these nodes have no links and no installed image, and are left out: ${joinFirst(unlinked, 10)}`]),
  ];
  return { topology: readLabTopology(file, keys), keys, notes };
}
