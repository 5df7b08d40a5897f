import { formatCount, formatList } from '../../check/format.ts';
import { BUILT_IN_CHECKS } from '../../plan/checks/built-in-checks.ts';
import { formatMs } from '../../report/format-values.ts';
import type { Report, ReportDefinition } from '../../report/report.ts';
import { groupBy } from '../../collections/group-by.ts';
import { unique } from '../../collections/lists.ts';
import { getNewestBatchRuns } from '../batches.ts';
import { groupMeasuresByName } from './compare-measures.ts';
import type { MissingEvidence } from './comparison.ts';
import type { EntryMeasure, RunEntries, RunEntry } from '../run-entry.ts';

/**
 * Finds the checks of one scenario that may demand less than in the newest earlier batch. If such a check passes, it
 * does not show that nothing got worse.
 */
export function findWeakenedChecks(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const previous = getNewestBatchRuns(before);
  const [earlier, later] = [groupCheckDefinitions(previous), groupCheckDefinitions(after)];
  const isEdited = unique([...previous, ...after].flatMap(({ madeOf }) => madeOf['scenario'] ?? [])).length > 1;
  const isTooOld = isEdited && !previous.some(hasSettings) && after.some(hasSettings);
  const why = 'the scenario file has changed, and the baseline is too old to record what its checks and measures read';
  // The definitions can differ between seeds, so each one must be as strict as that of any one earlier run.
  const weakened = [...later].flatMap(([what, definitions]) => {
    const changes = definitions.map((now) => (earlier.get(what) ?? []).map((then) => describeWeakening(then, now)));
    const reason = changes.find((reasons) => !reasons.includes(undefined))?.[0];
    if (reason === undefined) return [];
    const needsHint = what === BUILT_IN_CHECKS.settled.name && !reason.includes("'ready'");
    return [{ what, why: needsHint ? `${reason} (by default, 'settled' has the conditions of 'ready')` : reason }];
  });
  return isTooOld ? [...weakened, { what: 'baseline', why }] : weakened;
}

/**
 * Finds the checks whose `known` key hides failures that the newest earlier batch did not have. The outcomes show this,
 * so it also works with old histories, and if the key was added while the check still passed.
 */
export function findSilencedChecks(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const previous = getNewestBatchRuns(before);
  const versions = new Set(after.map(({ madeOf }) => madeOf['scenario']));
  const unedited = before.filter(({ madeOf }) => versions.has(madeOf['scenario']));
  const names = after.flatMap(({ checks }) => checks.flatMap(({ name, outcome }) => (outcome === 'known' ? name : [])));
  return unique(names).flatMap((what) => {
    const listOutcomes = (runs: RunEntries): string[] =>
      runs.flatMap(({ checks }) => checks.filter(({ name }) => name === what).map(({ outcome }) => outcome));
    // An expected failure that depends on the seed does not occur in every batch.
    if (listOutcomes([...previous, ...unedited]).includes('known')) return [];
    const [then, now] = [listOutcomes(previous), listOutcomes(after)];
    const countFailures = (outcomes: readonly string[]): number =>
      outcomes.filter((outcome) => outcome === 'fail' || outcome === 'known').length;
    if (countFailures(now) * then.length <= countFailures(then) * now.length) return [];
    const format = (outcomes: readonly string[]): string =>
      `${countFailures(outcomes)} of ${formatCount(outcomes.length, 'run')}`;
    return [
      { what, why: `'known' hides a new failure: it failed in ${format(then)} before, and in ${format(now)} now` },
    ];
  });
}

/**
 * Returns a function that recognizes a check or measure with `during: each step` whose step has been removed. The
 * removal must be in the newest earlier batch too, so that the gate has reported it once.
 */
export function createRemovedStepTest(before: RunEntries, after: RunEntries): (name: string) => boolean {
  const recent = [...getNewestBatchRuns(before), ...after];
  if (!recent.every(hasSettings)) return () => false;
  const names = new Set(recent.flatMap(({ checks, measures }) => [...checks, ...measures].map(({ name }) => name)));
  const settings = new Set(
    unique(recent.map(({ definitions }) => definitions))
      .flatMap((definitions) => definitions ?? [])
      .flatMap((definition) => Object.keys(definition.settings ?? {})),
  );
  return (name) => {
    const step = /\[([\w-]+(?:\[\d+\])?)\](?: \(\d+\))?$/u.exec(name)?.[1];
    return step !== undefined && !names.has(name) && ![step, `${step}[1]`].some((id) => settings.has(`step '${id}'`));
  };
}

/** Returns false for a run of an older version, which has no definitions or only some parts of them. */
export function hasSettings({ definitions }: Pick<Report, 'definitions'> | RunEntry): boolean {
  return definitions?.[0]?.settings !== undefined;
}

/** Removes a measure from the earlier runs if the later runs define it, or anything that it reads, differently. */
export function excludeRedefinedMeasures(before: RunEntries, after: RunEntries): RunEntries {
  const describe = createMeasureComparer(after);
  return before.map((run) => {
    const measures = run.measures.filter((measure) => describe(run, measure) === undefined);
    return measures.length === run.measures.length ? run : { ...run, measures };
  });
}

/** Finds the measures that no earlier run defines in the same way as the later runs, or that have lost their direction. */
export function findRedefinedMeasures(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const describe = createMeasureComparer(after);
  const [earlier, later] = [groupMeasuresByName(before), groupMeasuresByName(after)];
  const changes = before.flatMap((run) => run.measures.map((item) => ({ what: item.name, why: describe(run, item) })));
  return [...groupBy(changes, ({ what }) => what)].flatMap(([what, group]) => {
    const why = group.every((change) => change.why !== undefined) ? group.at(-1)?.why : undefined;
    const [from, to] = [earlier, later].map((measures) => measures.get(what)?.at(-1)?.better);
    if ((from === 'lower' || from === 'higher') && later.has(what) && to !== from) {
      return { what, why: `its 'better' has changed from ${from} to ${to ?? 'no direction'}` };
    }
    if (from === null && to === 'neither') return { what, why: "'better: neither' has taken it out of the gate" };
    return why === undefined || to === 'neither' ? [] : [{ what, why }];
  });
}

/** Returns a function that describes how a measure of an earlier run has been redefined since, if it has. */
function createMeasureComparer(after: RunEntries): (run: RunEntry, measure: EntryMeasure) => string | undefined {
  const current = new Map(after.flatMap((run) => run.measures.map((measure) => [measure.name, { run, measure }])));
  return (run, { name, definition }) => {
    const now = current.get(name);
    const [from, to] = [run, now?.run].map((each) =>
      each?.definitions?.find((item) => item.of === 'measure' && item.name === name),
    );
    return (
      describeNewText(definition, now?.measure.definition) ??
      describeNewText(from?.text, to?.text) ??
      describeNewSettings(from, to)
    );
  };
}

/** Older history files lack some parts of a definition. */
function describeNewText(from: string | undefined, to: string | undefined): string | undefined {
  if (from === undefined || to === undefined || from === to) return undefined;
  // The stored text spells out the `ok` signal of a probe even if the scenario does not set it.
  const format = (text: string): string => text.replaceAll(' = loss below 100 % over 0 s', ' has its default meaning');
  return `its definition changed from '${format(from)}' to '${format(to)}'`;
}

function describeNewSettings(from: ReportDefinition | undefined, to: ReportDefinition | undefined): string | undefined {
  if (from?.settings === undefined || to?.settings === undefined) return undefined;
  const changed = Object.keys(from.settings).filter((name) => from.settings?.[name] !== to.settings?.[name]);
  if (changed.length === 0) return undefined;
  const isRemoved = changed.every((name) => to.settings?.[name] === undefined);
  const hint = changed.includes("'recovery'") ? " (by default, 'recovery' waits for the conditions of 'ready')" : '';
  if (hint !== '' && changed.length === 1) {
    return `it depends on when the run ends, and 'recovery' or 'ready' has changed${hint}`;
  }
  return `it depends on ${formatList(changed)}, ${isRemoved ? 'which the scenario no longer has' : 'whose settings have changed'}${hint}`;
}

function groupCheckDefinitions(runs: RunEntries): ReadonlyMap<string, readonly ReportDefinition[]> {
  const all = unique(runs.map(({ definitions }) => definitions)).flatMap((definitions) => definitions ?? []);
  const distinct = new Map(all.filter(({ of }) => of === 'check').map((item) => [JSON.stringify(item), item]));
  return groupBy([...distinct.values()], ({ name }) => name);
}

function describeWeakening(before: ReportDefinition, after: ReportDefinition): string | undefined {
  // A built-in check without conditions is either absent, which is reported elsewhere, or as strict as possible.
  if (before.text !== after.text) return after.text === '' ? undefined : describeNewText(before.text, after.text);
  for (const name of ['within', 'hold', 'longest', 'total', 'episodes'] as const) {
    const [from, to] = [before.limits?.[name] ?? Infinity, after.limits?.[name] ?? Infinity];
    if (name === 'hold' ? to >= from : to <= from) continue;
    const format = (value: number): string => (name === 'episodes' ? String(value) : formatMs(value));
    return `its limit '${name}' was loosened from ${format(from)} to ${to === Infinity ? 'no limit' : format(to)}`;
  }
  return describeNewSettings(before, after);
}
