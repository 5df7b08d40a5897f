import { printable, type Paint } from './paint.ts';
import type { Report } from './report.ts';

/** What is wrong with the faults, the machine, and what was left on it; what the verdict says already is not said again. */
export function problemLines({ verdict, dose, host, clean }: Report, paint: Paint): string[] {
  const isProof = verdict.outcome === 'pass' || verdict.outcome === 'fail';
  const said = isProof ? '' : verdict.judgement;
  return (
    [
      ['fault', dose.problems],
      ['host', host.problems],
      ['left behind', clean.left],
    ] as const
  ).flatMap(([axis, problems]) =>
    problems
      .filter((problem) => !said.includes(problem))
      .map((problem) => paint('unsure', `${axis}: ${printable(problem)}`)),
  );
}
