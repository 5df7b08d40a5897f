import { groupBy } from '../collections/group-by.ts';
import type { RunEntry } from './run-entry.ts';

/**
 * Runs with another digest than an earlier one of the same plan, files and build in the warp clock, each with that earlier
 * run. Nothing that users did can be the reason: it is a fault of chaos. Where anything of it is not known, so is this.
 */
export function findUnrepeatableRuns(runs: readonly RunEntry[]): ReadonlyMap<RunEntry, RunEntry> {
  const comparable = runs.filter(
    (run) => run.clock === 'warp' && run.isAsAsked && hasKnownInputs(run),
  );
  const found = new Map<RunEntry, RunEntry>();
  for (const [first, ...later] of groupBy(comparable, inputIdentity).values()) {
    for (const run of later) {
      if (first !== undefined && run.digest !== first.digest) found.set(run, first);
    }
  }
  return found;
}

const REQUIRED_INPUTS = ['files of the lab', 'engine', 'images', 'kernel build'];

function hasKnownInputs({ digest, plan, madeOf }: RunEntry): boolean {
  return (
    digest !== '' &&
    plan !== undefined &&
    REQUIRED_INPUTS.every((part) => madeOf[part] !== undefined)
  );
}

function inputIdentity({ plan = '', madeOf }: RunEntry): string {
  return JSON.stringify([plan, ...REQUIRED_INPUTS.map((part) => madeOf[part])]);
}
