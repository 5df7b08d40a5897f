/** The notes that follow the reason for a pass if the run has tested less than it seems. */
import { joinFirst, unique } from '../../base/collections/lists.ts';
import { formatCount, formatList } from '../../base/text/format.ts';
import { getStepName } from '../../experiment/plan/steps/step-hints.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import type { RandomEffect, RunResult, VerificationAxis } from './result.ts';

/** A history stores only the text of a reason, so a note is recognized by its opening. */
const OPENINGS = {
  noFault: 'no fault was injected',
  noFailover: 'no failover was visible',
  noTraffic: 'no traffic hit the fault',
  idle: 'a fault was idle',
  belowLimit: 'traffic stayed below the rate limit',
  missed: 'a random fault hit no packet',
  mayHaveMissed: 'a random fault may have hit no packet',
  unspread: 'the flows may not have spread',
  /** Only earlier releases wrote this note. */
  unsampled: 'an outage was too short to be sampled',
} as const;

const MAX_BATCH_NOTES = 5;
const NOTE_START = new RegExp(`; (?=${Object.values(OPENINGS).join('|')})`, 'u');

interface NoteEvidence extends Pick<RunResult, 'checks' | 'dose'> {
  readonly randomEffects: readonly RandomEffect[];
  readonly hasUnspreadFlows?: boolean;
}

export function listPassNotes({ plan }: RunFile, evidence: NoteEvidence): readonly string[] {
  const { checks, dose, randomEffects, hasUnspreadFlows = false } = evidence;
  if (plan.isEmptiedByOnly === true) return [`${OPENINGS.noFault}, because 'only' excludes every fault`];
  const signals = checks.flatMap(({ untouched = [] }) => untouched);
  return [
    ...describeIdleFaults(dose),
    ...(signals.length === 0 ? [] : [describeUntouched(signals)]),
    ...describeMissedEffects(randomEffects),
    ...(hasUnspreadFlows ? [`${OPENINGS.unspread} over all equal paths`] : []),
  ];
}

export function withPassNotes(headline: string, passReason: string): string {
  return appendPassNotes(headline, passReason.split(NOTE_START).slice(1));
}

export function appendPassNotes(headline: string, passNotes: readonly string[] = []): string {
  const notes = passNotes.join('; ');
  return headline.endsWith(notes) ? headline : `${headline} (${notes})`;
}

/** Returns a line for each note of a batch's passed runs, which says how many runs have it. */
export function summarizePassNotes(
  runs: readonly { readonly label: string; readonly passNotes?: readonly string[] | undefined }[],
): string[] {
  const notes = runs.flatMap(({ label, passNotes = [] }) => passNotes.map((note) => ({ label, note })));
  const lines = [...Map.groupBy(notes, ({ note }) => note)].map(([note, [first, ...others]]) => {
    const more = others.length === 0 ? '' : ` and ${formatCount(others.length, 'more run')}`;
    return `in ${first?.label}${more}, ${note}`;
  });
  const rest = lines.length - MAX_BATCH_NOTES;
  return rest > 1 ? [...lines.slice(0, MAX_BATCH_NOTES), `the reports have ${rest} more notes`] : lines;
}

export function describeUntouched(signals: readonly string[]): string {
  return `${OPENINGS.noFailover}: the fault did not change ${joinFirst(unique(signals), 3)}`;
}

/**
 * Describes the steps that were active but had no effect, because they met nothing or the traffic stayed below the
 * rate limit.
 */
function describeIdleFaults({ idle, faults }: VerificationAxis): readonly string[] {
  const belowLimit = faults.filter(
    ({ step, doses }) =>
      !idle.includes(step) &&
      doses.some(({ judged }) => judged === 'not-reached') &&
      // Every impairment also has the counter 'impair', whose hits are the frames that its queue dropped.
      doses.every(
        ({ judged, quantity, hit }) =>
          judged === 'not-reached' || judged === 'nothing-met-it' || (quantity === 'impair' && hit === 0),
      ),
  );
  const inNodes = idle.filter((id) =>
    faults.some(
      ({ step, unheeded, doses }) =>
        step === id && (unheeded.length > 0 || doses.some(({ judged }) => judged === 'off')),
    ),
  );
  const onLinks = idle.filter((id) => !inNodes.includes(id));
  return [
    ...describeSteps(OPENINGS.noTraffic, onLinks),
    ...describeSteps(OPENINGS.idle, inNodes),
    ...describeSteps(
      OPENINGS.belowLimit,
      belowLimit.map(({ step }) => step),
    ),
  ];
}

function describeMissedEffects(effects: readonly RandomEffect[]): readonly string[] {
  const missed = effects.filter(({ missProbability }) => missProbability > 0.01);
  return [...Map.groupBy(missed, ({ missProbability }) => missProbability === 1)].map(([isCertain, group]) => {
    const steps = [...Map.groupBy(group, ({ step }) => getStepName(step))].map(
      ([step, own]) => `'${step}' (${unique(own.map(({ effect }) => effect)).join(', ')})`,
    );
    return `${isCertain ? OPENINGS.missed : OPENINGS.mayHaveMissed} in ${formatList(steps)}`;
  });
}

function describeSteps(opening: string, steps: readonly string[]): readonly string[] {
  return steps.length === 0 ? [] : [`${opening} in ${formatList(unique(steps).map((step) => `'${step}'`))}`];
}
