import { mean } from 'simple-statistics';
import { formatCount, formatList, formatMeasure, formatPercent } from '../../../base/text/format.ts';
import { TIMELINE } from '../../report/sections/definitions.ts';
import { getNewestBatchRuns } from '../batches.ts';
import { findEdits, listStricterChecks } from '../compare/changed-definitions.ts';
import { compareScenario } from '../compare/compare.ts';
import {
  classifyCheckChange,
  formatDifferenceWithInterval,
  formatBeforeAfter,
  formatCheckChange,
  formatUnresolved,
  formatSeedsNeeded,
} from '../compare/comparison-summary.ts';
import { countCheckRuns } from '../compare/compare-checks.ts';
import { classifyMeasure, isOrdered, toAbsoluteTolerance } from '../compare/compare-measures.ts';
import {
  formatScenarioName,
  type ComparedCheck,
  type ComparedMeasure,
  type ComparedScenario,
} from '../compare/comparison.ts';
import { hasSameLab, listUsableRuns, type RunEntries, type RunEntry } from '../run-entry.ts';
import type { MeanDifference } from '../statistics/compare-means.ts';
import { isAtMost, isAvailability } from '../statistics/difference.ts';
import { MARGIN_IN_TOLERANCES, testSignificance } from '../statistics/significance.ts';
import { collectSamples, excludeIdenticalEvidence, type Baseline } from './baseline.ts';
import { classifyBatch, type BatchEffect, type Level } from './level.ts';
import type { GateSubject } from './subjects.ts';

/** One item in the gate's result: its subject (`what`) and the reason (`why`). */
export interface GateFinding {
  /** The scenario name with its variant. */
  readonly scenario: string;
  /** The name of a check or a measure, or 'scenario', 'runs', 'baseline' or 'history'. */
  readonly what: string;
  readonly why: string;
  /** Set for a result that looks worse: the time of the first batch in which it did. */
  readonly since?: string;
}

/**
 * - worse: a regression
 * - suspect: the result looks worse, or it cannot be compared
 * - imprecise: more runs are needed to rule out a regression
 * - still-failing, expected, coarse: remarks that do not affect the outcome
 */
const MOST_SEVERE_FIRST = ['worse', 'suspect', 'imprecise', 'still-failing', 'expected', 'coarse'] as const;

export interface GateObjection extends GateFinding {
  readonly kind: (typeof MOST_SEVERE_FIRST)[number];
  readonly lastGood?: RunEntry | undefined;
  /** Set with `since`: a run of that batch. */
  readonly firstBad?: RunEntry;
  readonly measure?: ComparedMeasure;
  readonly check?: ComparedCheck;
  /** Set if the values of a measure vary too much for a result. */
  readonly isNoisy?: boolean;
}

interface Objection extends Pick<GateObjection, 'kind' | 'why' | 'measure'> {
  /** Continues `why` if more runs would decide the result. */
  readonly shortage?: string;
}

interface SubjectResults {
  /** The most severe objection to each check and measure. */
  readonly objections: readonly GateObjection[];
  /** The measures that were compared with the same experiment, by the name of their scenario variant. */
  readonly measures: ReadonlyMap<string, readonly ComparedMeasure[]>;
}

/** Compares the tested runs with their baselines. */
export function compareSubjects(subjects: readonly GateSubject[], tolerance: number): SubjectResults {
  const parts = subjects.flatMap(({ baseline, ...subject }) =>
    baseline ? listParts(subject.compared).map((runs) => ({ runs, subject: { ...subject, baseline } })) : [],
  );
  const untested = parts.map(({ runs, subject }) =>
    compareScenario(excludeIdenticalEvidence(subject.baseline, runs), runs, tolerance),
  );
  const measures = new Map<string, readonly ComparedMeasure[]>();
  const objections = testSignificance(untested, tolerance).flatMap((compared, i): readonly GateObjection[] => {
    const { runs, subject } = parts[i]!;
    const [scenario, lastGood] = [formatScenarioName(compared), subject.baseline.reference.at(-1)];
    const usable = listUsableRuns(runs);
    const edits = usable.length === 0 ? [] : findEdits(subject.baseline.reference, usable).map(({ what }) => what);
    const isEdited = (item: ComparedCheck | ComparedMeasure): boolean =>
      edits.includes(TIMELINE) || ('unit' in item && edits.includes(item.name));
    const found = usable.length === 0 ? [] : objectToResults(compared, subject, { runs: usable, isEdited }, tolerance);
    if (runs !== subject.compared)
      return found.flatMap((each) => (each.since ? { ...each, why: IN_LAST_COMMAND + each.why } : []));
    measures.set(
      scenario,
      compared.measures.filter((measure) => usable.length > 0 && !isEdited(measure)),
    );
    const gaps = [...compared.missing, ...compared.unrepeatable.map(() => ({ what: 'runs', why: UNREPEATABLE }))];
    return [...gaps.map((gap) => ({ ...gap, scenario, lastGood, kind: 'suspect' as const })), ...found];
  });
  const getRank = ({ kind }: GateObjection): number => MOST_SEVERE_FIRST.indexOf(kind);
  const groups = Map.groupBy(objections, ({ scenario, what, why }) => `${scenario}\0${what === 'runs' ? why : what}`);
  return {
    objections: [...groups.values()].map((group) => group.sort((a, b) => getRank(a) - getRank(b))[0]!),
    measures,
  };
}

/** Something that chaos does not record may have changed between two commands, so the last one also counts alone. */
function listParts(runs: RunEntries): readonly RunEntries[] {
  const { batchId, invokedAt } = runs.at(-1)!;
  const last = batchId === undefined ? runs.filter((run) => run.invokedAt === invokedAt) : getNewestBatchRuns(runs);
  return last.length < runs.length ? [runs, last] : [runs];
}

function objectToResults(
  compared: ComparedScenario,
  { baseline: { levels }, firstRepeated, repeatsStart, isPartial }: GateSubject & { readonly baseline: Baseline },
  {
    runs,
    isEdited,
  }: { readonly runs: RunEntries; readonly isEdited: (item: ComparedCheck | ComparedMeasure) => boolean },
  tolerance: number,
): readonly GateObjection[] {
  const samples = collectSamples(runs);
  return [...compared.checks, ...compared.measures].flatMap((item): GateObjection | [] => {
    const key = `${'unit' in item ? 'measure' : 'check'} ${item.name}`;
    const [level, batch] = [levels.get(key), samples.get(key)];
    const effect = level && batch && classifyBatch(level, batch, tolerance);
    const objection = 'unit' in item ? objectToMeasure(item, level, effect, tolerance) : objectToCheck(item, effect);
    if (objection === undefined) return [];
    const { shortage = '', ...reason } = objection;
    const plain = { ...reason, scenario: formatScenarioName(compared), what: item.name, lastGood: level?.lastGood };
    const isOtherExperiment = isEdited(item);
    // More seeds cannot make two experiments comparable, and the baseline's own runs need no evidence.
    if (plain.kind === 'imprecise' && (isOtherExperiment || repeatsStart || isPartial)) return [];
    // Some seeds are always worse than others, so a part of them raises no suspicion against other seeds.
    const hasOtherSeeds = runs.some(({ seed }) => !level?.first.some(({ run }) => run.seed === seed));
    if (isPartial && hasOtherSeeds && shortage !== '' && 'unit' in item) return [];
    if (isOtherExperiment) return plain.kind === 'worse' ? { ...plain, kind: 'suspect' } : plain;
    if (plain.kind === 'worse' && !('unit' in item) && level !== undefined && isOnlyStricter(level, item.name, runs))
      return { ...plain, kind: 'suspect', why: STRICTER_CHECK };
    const found = isPartial
      ? plain
      : { ...plain, why: plain.why + shortage, isNoisy: shortage !== '' && 'unit' in item };
    if (found.kind !== 'worse' && (found.kind !== 'suspect' || effect?.type !== 'worse')) return found;
    const firstBad = level?.worse?.[0]?.run ?? firstRepeated ?? runs.at(-1)!;
    return { ...found, since: firstBad.invokedAt, firstBad, ...(!('unit' in item) && { check: item }) };
  });
}

function isOnlyStricter({ lastGood }: Level, check: string, runs: RunEntries): boolean {
  return hasSameLab(lastGood, runs.at(-1)!) && listStricterChecks([lastGood], runs).includes(check);
}

/**
 * Combines the significance tests with the effect of the batch on its level. "The rules of the gate" in
 * docs/contributing/gate-rules.md lists their precedence.
 */
function objectToMeasure(
  measure: ComparedMeasure,
  level: Level | undefined,
  effect: BatchEffect | undefined,
  tolerance: number,
): Objection | undefined {
  const { resolution = 0, unit, difference, better } = measure;
  // A measure without values is reported elsewhere, by `findMissingEvidence`.
  if (better === 'neither' || difference === null) return undefined;
  if (effect?.type === 'other-clock') {
    const clock = effect.clock === 'warp' ? 'the warp clock' : 'real time';
    return { kind: 'suspect', why: `${formatBeforeAfter(measure)}, but these runs used ${clock}, unlike the baseline` };
  }
  if (effect?.type !== 'doubtful' && isAvailabilityNoise(measure, difference, tolerance)) return undefined;
  const isUnchanged = effect?.type === 'same-system' || effect?.type === 'repeated';
  const objection = isUnchanged ? undefined : findMeasureObjection(measure, difference, tolerance);
  if (objection !== undefined && objection.kind !== 'imprecise') return { ...objection, measure };
  if (effect?.type === 'doubtful')
    return { kind: 'suspect', why: (effect.isAboutValue ? `${formatBeforeAfter(measure)}, but ` : '') + effect.why };
  if (effect?.type === 'worse') {
    const drifted = { ...measure, before: level!.first.flatMap(({ value }) => value ?? []) };
    return { kind: 'suspect', measure: drifted, why: `it has drifted too far: ${formatBeforeAfter(drifted)}` };
  }
  const allowed = Math.max(toAbsoluteTolerance(measure, tolerance), getNoiseFloor(measure, tolerance));
  const why = `a change below its resolution (${formatMeasure({ value: resolution, unit })}) may not show`;
  return objection ?? (isAtMost(resolution, allowed) ? undefined : { kind: 'coarse', why });
}

/** In percentage points. With a tolerance of 10 %, the noise floor is 1 point. */
const MIN_DOWNTIME = 10;

/** An availability near 100 % has a tiny tolerance, which a few lost packets exceed by chance. Other measures get 0. */
function getNoiseFloor(measure: ComparedMeasure, tolerance: number): number {
  return isAvailability(mean(measure.before.map(Number)), measure) ? tolerance * MIN_DOWNTIME : 0;
}

function isAvailabilityNoise(measure: ComparedMeasure, { low, high }: MeanDifference, tolerance: number): boolean {
  const margin = MARGIN_IN_TOLERANCES * getNoiseFloor(measure, tolerance);
  return measure.judged !== 'moved' && low < 0 && high > 0 && isAtMost(-low, margin);
}

function objectToCheck(check: ComparedCheck, effect: BatchEffect | undefined): Objection | undefined {
  if (effect?.type === 'doubtful') return { kind: 'suspect', why: effect.why };
  const { before, after, judged, difference } = check;
  if (after.failed === 0) return after.known === 0 ? undefined : { kind: 'expected', why: formatCheckChange(check) };
  const failureText = `failed in ${after.failed} of ${formatCount(countCheckRuns(after), 'run')}`;
  if (difference === null) return { kind: 'suspect', why: `${failureText}, and the baseline has no result for it` };
  const count = countCheckRuns(before);
  const comparison =
    before.held === count
      ? `${failureText}, but never in the baseline (${formatCount(count, 'run')})`
      : `${failureText}, and in ${count - before.held} of ${count} in the baseline`;
  if (classifyCheckChange(check) === 'worse') return { kind: 'worse', why: comparison };
  const open = { why: comparison, shortage: `: too few runs to rule out chance; ${formatSeedsNeeded(check)}` };
  if (after.held * count < before.held * countCheckRuns(after)) return { kind: 'suspect', ...open };
  if (judged === 'too-few' && before.held > 0) return { kind: 'imprecise', ...open };
  return { kind: 'still-failing', why: formatCheckChange(check) };
}

function findMeasureObjection(
  measure: ComparedMeasure,
  difference: MeanDifference,
  tolerance: number,
): Objection | undefined {
  const { better, before, after, judged } = measure;
  const newValues = new Set(after.filter((value) => typeof value === 'string' && !before.includes(value)));
  if (newValues.size > 0) {
    const values = formatList([...newValues].map((value) => `'${value}'`));
    return { kind: 'suspect', why: `the baseline never had the value ${values}. ${TEXT_VALUE_HINT}` };
  }
  if (judged === 'steady') return undefined;
  const hasDirection = better !== null && isOrdered(measure);
  const toRegression = (change: number): number => {
    if (!hasDirection) return Math.abs(change);
    return better === 'lower' ? change : -change;
  };
  const allowedChange = toAbsoluteTolerance(measure, tolerance);
  const change = `${formatBeforeAfter(measure)} (${formatDifferenceWithInterval(measure)})`;
  const size = classifyMeasure(measure, tolerance);
  if (size !== 'same' && toRegression(difference.difference) > 0) {
    if (!hasDirection) {
      const hint = isOrdered(measure) ? DIRECTION_HINT : TEXT_VALUE_HINT;
      return { kind: 'suspect', why: `${change}, and chaos cannot tell whether this is better or worse. ${hint}` };
    }
    // A finer resolution does not help as long as the variation between the seeds can explain the change too.
    const isNoisy = judged !== 'moved' && Number.isFinite(difference.low) && difference.low * difference.high < 0;
    if (size === 'unresolved' && !isNoisy) return { kind: 'suspect', why: `${change}: ${formatUnresolved(measure)}` };
    if (judged === 'moved') return { kind: 'worse', why: change };
    return {
      kind: 'suspect',
      why: change,
      shortage: `: too few runs to rule out chance; ${formatSeedsNeeded(measure)}`,
    };
  }
  const worstCaseRegression = Math.max(toRegression(difference.low), toRegression(difference.high));
  const hasImproved = judged === 'moved' && toRegression(difference.difference) < 0;
  if (hasImproved || isAtMost(worstCaseRegression, MARGIN_IN_TOLERANCES * allowedChange)) return undefined;
  const advice = measure.seedsNeeded === undefined ? 'add seeds' : formatSeedsNeeded(measure);
  const runs = `${before.length} before, ${after.length} now`;
  const margin = formatPercent(MARGIN_IN_TOLERANCES * tolerance);
  const shortage = `: too few runs (${runs}) to rule out a regression of ${margin} (twice the tolerance); ${advice}`;
  return { kind: 'imprecise', why: change, shortage };
}

const DIRECTION_HINT = "Add 'better: lower', 'higher' or 'neither' to the measure.";
const TEXT_VALUE_HINT = "Add 'better: neither' to the measure if any value is acceptable.";
const STRICTER_CHECK = 'it fails since an edit has made it stricter. The lab has not changed';
const IN_LAST_COMMAND = 'in the last command of the batch: ';
const UNREPEATABLE = 'the same scenario, seed and build gave a different run: this is a bug in chaos';
