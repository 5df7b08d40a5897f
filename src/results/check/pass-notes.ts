/** The notes that follow the reason for a pass if the run has tested less than it seems. */
import { joinFirst, unique } from '../../base/collections/lists.ts';
import { formatList } from '../../base/text/format.ts';
import type { RunResult, VerificationAxis } from './result.ts';

/** A history stores only the text of a reason, so a note is recognized by its opening. */
const OPENINGS = {
  noFault: 'no fault was injected',
  noFailover: 'no failover was visible',
  noTraffic: 'no traffic hit the fault',
  idle: 'a fault was idle',
  belowLimit: 'traffic stayed below the rate limit',
} as const;

const NOTES = new RegExp(`; ((?:${Object.values(OPENINGS).join('|')}).*)$`, 'u');

export function listPassNotes(
  { checks, dose }: Pick<RunResult, 'checks' | 'dose'>,
  isEmptiedByOnly: boolean,
): readonly string[] {
  if (isEmptiedByOnly) return [`${OPENINGS.noFault}, because 'only' excludes every fault`];
  const signals = checks.flatMap(({ untouched = [] }) => untouched);
  return [...describeIdleFaults(dose), ...(signals.length === 0 ? [] : [describeUntouched(signals)])];
}

export function withPassNotes(headline: string, passReason: string): string {
  const notes = NOTES.exec(passReason)?.[1] ?? '';
  return headline.endsWith(notes) ? headline : `${headline} (${notes})`;
}

export function describeUntouched(signals: readonly string[]): string {
  return `${OPENINGS.noFailover}: ${joinFirst(unique(signals), 3)} never changed`;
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

function describeSteps(opening: string, steps: readonly string[]): readonly string[] {
  return steps.length === 0 ? [] : [`${opening} in ${formatList(unique(steps).map((step) => `'${step}'`))}`];
}
