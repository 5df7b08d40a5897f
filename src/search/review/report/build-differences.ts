import { formatCount } from '../../../base/text/format.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { existsOn } from '../lab/failures.ts';
import type { ReviewTiming } from '../lab/timing.ts';
import type { ScenarioDraft } from '../review-runner.ts';
import type { ScheduledCase } from '../sampling/scheduled-case.ts';
import type { Review } from '../review.ts';
import { explainUnconfirmed } from '../sampling/boot-check.ts';
import type { Crossings } from '../sampling/crossings.ts';
import {
  CHANGE_ORDER,
  findWorstSample,
  getToleratedLimit,
  type CaseJudgement,
  type ValueDifference,
} from '../sampling/judge.ts';
import { STEADY_MS } from '../sampling/lab-experiment.ts';
import {
  getKeyInPhase,
  getViolatedMs,
  STEADY_CASE,
  type CaseSample,
  type RelativeSpan,
  type ReviewCase,
} from '../sampling/sample.ts';
import { mapSides, type PerSide, type Side } from '../sides.ts';
import {
  toReportedValue,
  type ReportedDifference,
  type ReportedTimeline,
  type ReviewFindings,
} from './review-report.ts';
import { describeCase, describeDifference, describeResolution } from './sentences.ts';

/** Writes a scenario into the review's directory, and returns its file name. */
export type SaveScenario = (name: string, side: Side, draft: ScenarioDraft, about: string) => string;

const MAX_EFFECTS = 20;
const MAX_TIMELINE_ROWS = 8;

/** Turns the judgements of a comparison into its differences and open questions. */
export function buildDifferences(
  review: Review,
  timing: ReviewTiming,
  save: SaveScenario,
): Pick<ReviewFindings, 'differences' | 'undecided'> {
  const judged = [...review.judge()].map(([scheduled, judgement]) => {
    const effects = listEffects(judgement);
    const [main] = effects;
    const doubt =
      main === undefined ? scheduled.bootCheck?.disagreement : explainUnconfirmed(scheduled.bootCheck, main.change);
    if (doubt === undefined) return { scheduled, judgement, effects };
    const claim =
      main === undefined ? `${describeCase(scheduled)},` : `${describeEffect(scheduled, main, timing)} However,`;
    return { scheduled, judgement, effects: [], question: `${claim} ${doubt.replace(/\.$/u, '')}.` };
  });
  const differences = judged
    .flatMap(({ scheduled, effects }) => (effects[0] === undefined ? [] : { scheduled, effects, main: effects[0] }))
    .sort(
      (a, b) =>
        Number(isCause(b.scheduled)) - Number(isCause(a.scheduled)) ||
        getRank(a.main) - getRank(b.main) ||
        (a.scheduled.failure?.parts.length ?? 0) - (b.scheduled.failure?.parts.length ?? 0) ||
        compareEffects(a.main, b.main),
    )
    .map(({ scheduled, effects, main }, index): ReportedDifference => {
      const { reviewCase, failure } = scheduled;
      const shown = effects.slice(0, MAX_EFFECTS).map((effect) => ({
        sentence: describeEffect(scheduled, effect, timing),
        situation: describeCase(scheduled, effect.of.phase),
        change: effect.change,
        old: toReportedValue(effect.old),
        new: toReportedValue(effect.new),
        pValue: effect.pValue,
      }));
      const worst = mapSides(reviewCase.samples, (samples) => findWorstSample(samples, main.of)) as PerSide<CaseSample>;
      const example = (main.change === 'better' ? worst.old : worst.new)!;
      const limits = effects
        .filter(({ change }) => change === main.change)
        .slice(0, MAX_TIMELINE_ROWS)
        .map((effect) => ({ of: effect.of, limit: getLimit(effect, reviewCase, review.settings.tolerance) }));
      const sides = { ...((failure === undefined || existsOn(failure, 'old')) && { old: '-old' }), new: '' };
      return {
        number: index + 1,
        case: reviewCase.id,
        change: main.change,
        effects: shown,
        omittedEffectCount: effects.length - shown.length,
        rounds: reviewCase.samples.new.length,
        scenarioFiles: mapSides(sides, (suffix, side) =>
          save(
            `difference-${index + 1}${suffix}`,
            side,
            reviewCase.draftScenario(side, example, limits),
            shown[0]?.sentence ?? '',
          ),
        ),
        timeline: buildTimeline(scheduled, effects, worst, scheduled.timing ?? timing),
      };
    });
  const undecided = judged
    .filter(({ effects }) => effects.every(({ change }) => change === 'better'))
    .flatMap(
      ({ scheduled, judgement, question }) =>
        question ?? listOpenQuestions(scheduled, judgement, timing, review.crossings),
    );
  return { differences, undecided };
}

/** Returns the line that announces a confirmed difference while the review continues. */
export function announceDifference(scheduled: ScheduledCase, judgement: CaseJudgement, timing: ReviewTiming): string {
  const main = listEffects(judgement)[0]!;
  const noun = { worse: 'a regression', changed: 'a difference', better: 'an improvement' }[main.change];
  return `found ${noun}: ${describeEffect(scheduled, main, timing)}`;
}

/** A difference without any failure, such as a moved address, usually explains the others. */
function isCause({ reviewCase }: ScheduledCase): boolean {
  return reviewCase.id === STEADY_CASE;
}

/** A case is unfinished only in an interrupted review. Its missing samples need no explanation. */
function isFinished({ rounds, plannedRounds }: ScheduledCase): boolean {
  return rounds === plannedRounds;
}

function listOpenQuestions(
  scheduled: ScheduledCase,
  { differences, gaps }: CaseJudgement,
  timing: ReviewTiming,
  crossings: Crossings,
): string[] {
  const roundCount = scheduled.reviewCase.samples.new.length;
  const crossedCount = crossings.listSamples(scheduled).new.length;
  const advice =
    crossedCount < roundCount
      ? ` The flows used that link in only ${crossedCount} of them, so more endpoints would help.`
      : '';
  const [suspect] = differences.filter(({ change }) => change !== 'better').sort(compareEffects);
  const more = gaps.length > 1 ? ` (and ${formatCount(gaps.length - 1, 'similar problem')})` : '';
  const doubt =
    suspect?.isUnresolved === true
      ? `Its ${describeResolution(suspect.of)} can explain that. Probe or poll more often, or raise --tolerance.`
      : `${formatCount(roundCount, 'round')} did not rule out chance.${advice}`;
  return [
    ...(suspect === undefined ? [] : [`${describeEffect(scheduled, suspect, timing)} ${doubt}`]),
    ...gaps
      .slice(0, isFinished(scheduled) ? 1 : 0)
      .map((gap) => `${describeCase(scheduled)}, ${gap.replace(/\.$/u, '')}${more}.`),
  ];
}

function describeEffect(scheduled: ScheduledCase, effect: ValueDifference, timing: ReviewTiming): string {
  const detail = findWorstSample(scheduled.reviewCase.samples.new, effect.of)?.readings.get(effect.of.key)?.detail;
  return describeDifference(scheduled, effect, scheduled.timing ?? timing, detail);
}

/** An outage that lasts until the failure ends also changes the time after it. That is no effect of its own. */
function listEffects({ differences }: CaseJudgement): readonly ValueDifference[] {
  const confirmed = differences.filter(({ isConfirmed }) => isConfirmed);
  const isImplied = ({ of, change }: ValueDifference): boolean =>
    of.phase === 'recovery' &&
    confirmed.some(
      (other) =>
        other.of.phase === 'failure' &&
        other.of.key === getKeyInPhase(of, 'failure') &&
        other.change === change &&
        Math.max(other.old, other.new) === Infinity,
    );
  return confirmed.filter((each) => !isImplied(each)).sort((a, b) => getRank(a) - getRank(b) || compareEffects(a, b));
}

function getRank({ change }: ValueDifference): number {
  return CHANGE_ORDER.indexOf(change);
}

/** Sorts failed checks and crashes first, then services and traffic by the size of the change. */
function compareEffects(a: ValueDifference, b: ValueDifference): number {
  const getSize = ({ of, old: before, new: after }: ValueDifference): number => {
    if (of.type === 'event') return of.phase === 'run' ? Number.MAX_VALUE : 0;
    return Math.min(Math.abs(after - before), Number.MAX_SAFE_INTEGER);
  };
  const isService = ({ of }: ValueDifference): number => Number(of.indicator?.type === 'service');
  return getSize(b) - getSize(a) || isService(b) - isService(a);
}

/** Returns a limit that the better side meets and the other side exceeds. */
function getLimit({ of, ...values }: ValueDifference, { samples }: ReviewCase, tolerance: number): number {
  const [low, high] = [Math.min(values.old, values.new), Math.max(values.old, values.new)];
  const permanent =
    high === Infinity ? findWorstSample([...samples.old, ...samples.new], of)?.readings.get(of.key) : undefined;
  const highest = permanent === undefined ? high : getViolatedMs(permanent);
  // The reference for a new failure can be as long as the failure itself.
  return Math.min(getToleratedLimit(low, of, tolerance), ((low < highest ? low : 0) + highest) / 2);
}

function buildTimeline(
  { failure }: ScheduledCase,
  effects: readonly ValueDifference[],
  samples: PerSide<CaseSample>,
  { holdMs, recoveryMs }: ReviewTiming,
): ReportedTimeline | null {
  const outages = effects.filter(({ of }) => of.indicator !== undefined);
  const byLabel = new Map(outages.map(({ of }) => [`${of.subject} is ${of.problem}`, of]));
  const rows = [...byLabel].slice(0, MAX_TIMELINE_ROWS).map(([label, { subject, problem }]) => ({
    label,
    spans: mapSides(samples, ({ readings, moment }) => {
      // The search can move each side's repair to another time, and the drawing has only one.
      const earlierMs = moment === undefined ? 0 : Math.round(holdMs - moment.forNs / NS_PER_MS);
      return [...readings.values()].flatMap(({ of, value, spans = [] }) =>
        (of.subject === subject && of.problem === problem ? spans : []).map(([fromMs, toMs], index): RelativeSpan => {
          if (of.phase === 'recovery') return [fromMs + earlierMs, toMs + earlierMs];
          return [fromMs, value === Infinity && index === spans.length - 1 ? toMs + earlierMs : toMs];
        }),
      );
    }),
  }));
  if (rows.length === 0) return null;
  return failure === undefined
    ? { failureMs: 0, totalMs: STEADY_MS, rows }
    : { failureMs: holdMs, totalMs: holdMs + recoveryMs, rows };
}
