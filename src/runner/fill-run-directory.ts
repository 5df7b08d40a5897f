import { chmodSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { planCopies } from '../lab/clab/plan-copies.ts';
import type { Plan } from '../plan/plan.ts';
import { PROMISED_RECORDS, type RunFile } from '../events/run-file.ts';
import { copyBoundFiles, withoutSpecialFiles } from './bound/bound-entries.ts';
import { isSameBoundCopy, normalizeBoundFiles } from './bound/bound-files.ts';
import type { ClientContext } from './caller.ts';
import { hashRunSources } from './run-sources.ts';
import { OWNER_ONLY_MODE, prepareRunDirectory, writeRunFile } from './run-directory.ts';

/** Was this run made of the same plan, with the same files? Where those lie, and what was said of them, is of no account. */
export function matchesPlan(directory: string, run: RunFile, plan: Plan): boolean {
  const { topology, copies } = planCopies(withoutSpecialFiles(plan.topology));
  return (
    isDeepStrictEqual(toComparablePlan(run.plan), toComparablePlan({ ...plan, topology })) &&
    copies.every(({ from, to }) => isSameBoundCopy(from, join(directory, to)))
  );
}

function toComparablePlan(plan: Plan): unknown {
  const ignoredKeys = ['file', 'position', 'notHonoured', 'drawing'];
  return JSON.parse(
    JSON.stringify(plan, (key, value: unknown) => (ignoredKeys.includes(key) ? undefined : value)),
  );
}

/** A run as it is written down, and where. */
export interface PreparedRun {
  /** absolute */
  readonly directory: string;
  readonly run: RunFile;
}

/** Make a run directory that holds all that the run needs: run.json, and a copy of every file that the lab binds. */
export function fillRunDirectory(
  path: string,
  runFields: Omit<RunFile, 'schema'>,
  links: ClientContext['links'] = [],
): PreparedRun {
  const directory = prepareRunDirectory(path);
  // a bound file may have been private by the directory that it is in, or by its group; daemons print what they were told
  for (const name of ['lab', 'logs']) {
    mkdirSync(join(directory, name), { mode: OWNER_ONLY_MODE.directory });
  }
  const { topology, copies } = planCopies(withoutSpecialFiles(runFields.plan.topology));
  for (const { from, to } of copies) {
    mkdirSync(dirname(join(directory, to)), { recursive: true });
    copyBoundFiles(from, join(directory, to), directory);
  }
  normalizeBoundFiles(topology, directory);
  for (const { name, target } of links) addLink(join(directory, name), target);
  const plan = { ...runFields.plan, topology };
  const boundPaths = Object.fromEntries(
    copies
      .map(({ from, to }) => [to, relative(dirname(topology.file), from)] as const)
      .filter(([, path]) => !path.startsWith('..')),
  );
  const planned: RunFile = {
    schema: 'chaos.run/1',
    records: PROMISED_RECORDS,
    ...runFields,
    plan,
    boundPaths,
  };
  // who waits for --pause-at may change the lab by hand
  const hasKnownSources = runFields.pauseAt === null;
  const run = hasKnownSources
    ? { ...planned, sources: hashRunSources(planned, join(directory, 'lab')) }
    : planned;
  writeRunFile(directory, run);
  return { directory, run };
}

/** Also to the copy of a directory that nobody may write to. */
function addLink(path: string, target: string): void {
  const { mode } = statSync(dirname(path));
  chmodSync(dirname(path), OWNER_ONLY_MODE.directory);
  symlinkSync(target, path);
  chmodSync(dirname(path), mode);
}
