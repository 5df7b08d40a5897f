/** The notes that follow the reason for a pass if the run has tested less than it seems, or has left a path down. */
import { joinFirst, unique } from '../../base/collections/lists.ts';
import { formatCount, formatList } from '../../base/text/format.ts';
import { getStepName } from '../../experiment/plan/steps/step-hints.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import type { RandomEffect, RunResult, VerificationAxis } from './result.ts';

const MAX_BATCH_NOTES = 5;

interface NoteEvidence extends Pick<RunResult, 'checks' | 'dose'> {
  readonly randomEffects: readonly RandomEffect[];
  readonly hasUnspreadFlows?: boolean;
  readonly lostPaths?: string | undefined;
}

export function listPassNotes({ plan }: RunFile, evidence: NoteEvidence): readonly string[] {
  const { checks, dose, randomEffects, hasUnspreadFlows = false, lostPaths } = evidence;
  if (plan.isEmptiedByOnly === true) return ["no fault was injected, because 'only' excludes every fault"];
  const signals = checks.flatMap(({ untouched = [] }) => untouched);
  return [
    ...describeIdleFaults(dose),
    ...(signals.length === 0 ? [] : [describeUntouched(signals)]),
    ...describeMissedEffects(randomEffects),
    ...(hasUnspreadFlows ? ['the flows may not have spread over all equal paths'] : []),
    ...(lostPaths === undefined ? [] : [`after the run, ${lostPaths}`]),
  ];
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
  return `no failover was visible: the fault did not change ${joinFirst(unique(signals), 3)}`;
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
    ...describeSteps('no traffic hit the fault', onLinks),
    ...describeSteps('a fault was idle', inNodes),
    ...describeSteps(
      'traffic stayed below the rate limit',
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
    return `a random fault ${isCertain ? 'hit' : 'may have hit'} no packet in ${formatList(steps)}`;
  });
}

function describeSteps(opening: string, steps: readonly string[]): readonly string[] {
  return steps.length === 0 ? [] : [`${opening} in ${formatList(unique(steps).map((step) => `'${step}'`))}`];
}
