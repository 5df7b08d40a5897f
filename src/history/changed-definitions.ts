import { formatMs } from '../report/format-values.ts';
import type { ReportDefinition } from '../report/report.ts';
import { groupBy } from '../collections/group-by.ts';
import { unique } from '../collections/lists.ts';
import { getNewestBatchRuns } from './batches.ts';
import type { MissingEvidence } from './comparison.ts';
import type { RunEntries } from './run-entry.ts';

/**
 * Finds the checks of one scenario that may demand less than in the newest earlier batch. If such a check passes, it
 * does not show that nothing got worse.
 */
export function findWeakenedChecks(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const previous = getNewestBatchRuns(before);
  const [earlier, later] = [groupCheckDefinitions(previous), groupCheckDefinitions(after)];
  if (earlier.size === 0 && later.size > 0) {
    const checksums = unique([...previous, ...after].flatMap(({ madeOf }) => madeOf['scenario'] ?? []));
    const why = 'the scenario file has changed, and the baseline is too old to record the limits of its checks';
    return checksums.length > 1 ? [{ what: 'baseline', why }] : [];
  }
  // The definitions can differ between seeds, so each one must be as strict as that of any one earlier run.
  return [...later].flatMap(([what, definitions]) => {
    const changes = definitions.map((now) => (earlier.get(what) ?? []).map((then) => describeWeakening(then, now)));
    const why = changes.find((reasons) => !reasons.includes(undefined))?.[0];
    return why === undefined ? [] : [{ what, why }];
  });
}

function groupCheckDefinitions(runs: RunEntries): ReadonlyMap<string, readonly ReportDefinition[]> {
  const all = unique(runs.map(({ definitions }) => definitions)).flatMap((definitions) => definitions ?? []);
  const distinct = new Map(all.filter(({ of }) => of === 'check').map((item) => [JSON.stringify(item), item]));
  return groupBy([...distinct.values()], ({ name }) => name);
}

function describeWeakening(before: ReportDefinition, after: ReportDefinition): string | undefined {
  if (before.text !== after.text) {
    // A built-in check without settings is either absent, which is reported elsewhere, or as strict as possible.
    return after.text === '' ? undefined : `its definition changed from '${before.text}' to '${after.text}'`;
  }
  for (const name of ['within', 'hold', 'longest', 'total', 'episodes'] as const) {
    const [from, to] = [before.limits?.[name] ?? Infinity, after.limits?.[name] ?? Infinity];
    if (name === 'hold' ? to >= from : to <= from) continue;
    const format = (value: number): string => (name === 'episodes' ? String(value) : formatMs(value));
    return `its limit '${name}' was loosened from ${format(from)} to ${to === Infinity ? 'no limit' : format(to)}`;
  }
  return undefined;
}
