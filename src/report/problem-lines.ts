import { toPrintableLine, type Paint } from './paint.ts';
import type { Report } from './report.ts';

/** What is wrong with the faults, the machine, and what was left on it; what the verdict says already is not said again. */
export function formatProblemLines({ verdict, dose, host, clean }: Report, paint: Paint): string[] {
  const isConclusive = verdict.outcome === 'pass' || verdict.outcome === 'fail';
  const reported = isConclusive ? '' : verdict.judgement;
  return (
    [
      ['fault', dose.problems],
      ['host', host.problems],
      ['left behind', clean.left],
    ] as const
  ).flatMap(([category, problems]) =>
    problems
      .filter((problem) => !reported.includes(problem))
      .map((problem) => paint('unsure', `${category}: ${toPrintableLine(problem)}`)),
  );
}
