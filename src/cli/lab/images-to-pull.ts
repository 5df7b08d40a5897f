import { statSync } from 'node:fs';
import { readFileStart } from '../../base/linux/fs/read-file-start.ts';
import { parseNeededBuiltIn } from '../../orchestration/runner/images/needed-images.ts';
import {
  readLab,
  readLabImages,
  readUserFile,
  type LabChanges,
  type LoadedLab,
} from '../../orchestration/runner/read/read-lab.ts';
import { locateScenarioLab, readScenarioFile } from '../../orchestration/runner/read/read-plan.ts';
import type { LabImages } from '../../input/clab/lab-images.ts';
import { expandSweep } from '../../input/scenario/sweep.ts';
import { selectVariants } from '../../input/scenario/variants.ts';
import { rejectLabFileOptions } from './lab-or-scenario.ts';
import { isLabFile } from '../../orchestration/runner/read/is-lab-file.ts';
import { isComposeFile } from '../../input/scenario/other-tool-file.ts';

/** The images of a lab file, with one set of variables. */
export interface ImagesOfLab extends LabImages {
  readonly file: string;
  /** The third-party images of `needs.images`, which a built-in image never replaces. */
  readonly required: readonly string[];
  /** Set for a Compose file, which says where its images come from. */
  readonly read?: () => LoadedLab;
}

/** Tells a lab or a scenario from an image reference. `lab.yml` would also be a valid reference. */
export function isLabOrScenarioFile(argument: string): boolean {
  if (/\.ya?ml$/iu.test(argument)) return true;
  const isFile = statSync(argument, { throwIfNoEntry: false })?.isFile() === true;
  return isFile && !readFileStart(argument, 512).includes(0) && (argument.endsWith('.json') || isLabFile(argument));
}

/** Lists the images of a lab file, or those of every variant and swept value of a scenario. */
export function listImagesToPull(
  path: string,
  changes: LabChanges,
  set: Readonly<Record<string, string>>,
): readonly ImagesOfLab[] {
  if (isLabFile(path)) return [{ file: path, required: [], ...readImages(path, {}, changes) }];
  rejectLabFileOptions(path, changes);
  const scenario = readScenarioFile(path);
  const required = (scenario.data.needs?.images ?? []).filter((entry) => parseNeededBuiltIn(entry) === undefined);
  const labs = selectVariants(scenario.data, set)
    .flatMap((assignments) => expandSweep(scenario, { set: assignments }))
    .flatMap(({ values }) => locateScenarioLab(scenario, { set: values, images: changes.images }) ?? []);
  return [...new Map(labs.map((lab) => [JSON.stringify(lab), lab])).values()].map((lab) => ({
    file: lab.path,
    required,
    ...readImages(lab.path, lab.environment, lab.changes),
  }));
}

function readImages(
  path: string,
  environment: Readonly<Record<string, string>>,
  changes: LabChanges,
): Omit<ImagesOfLab, 'file' | 'required'> {
  if (!isComposeFile(readUserFile(path, 'the lab file'), path)) return readLabImages(path, environment, changes);
  return { isDeployed: false, nodesByImage: new Map(), read: () => readLab(path, environment, 'netns', changes) };
}
