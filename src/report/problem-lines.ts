import { toPrintableLine, type Paint } from './paint.ts';
import type { Report } from './report.ts';

/** Lists the problems with faults, the host and the cleanup, except those that the result already mentions. */
export function formatProblemLines({ verdict, dose, host, clean }: Report, paint: Paint): string[] {
  const isConclusive = verdict.outcome === 'pass' || verdict.outcome === 'fail';
  const resultText = isConclusive ? '' : verdict.judgement;
  return (
    [
      ['fault', dose.problems],
      ['host', host.problems],
      ['left behind', clean.left],
    ] as const
  ).flatMap(([category, problems]) =>
    problems
      .filter((problem) => !resultText.includes(problem))
      .map((problem) => paint('unsure', `${category}: ${toPrintableLine(problem)}`)),
  );
}
