import { ChaosError } from '../errors.ts';
import type { Report, ReportCheck, ReportMeasure } from '../report/report.ts';
import { failureSummary } from '../report/terminal-details.ts';
import { nearName } from '../scenario/near-name.ts';
import { reportPathOf, shortPath } from './run-directory.ts';
import type { FinishedRun } from './run.ts';

/** The result of {@link run}. `verdict`, `checks` and `measures` are the same as in the run's report.json. */
export interface ScenarioRun extends Pick<Report, 'verdict' | 'checks' | 'measures'> {
  /** A text for assertion messages: the result, each failed check with its expected and observed values, and the report path. */
  readonly summary: string;
  /**
   * Returns the check with this name.
   * @throws ChaosError if there is no such check, or if the run is inconclusive or its cleanup failed
   */
  readonly check: (name: string) => ReportCheck;
  /**
   * Returns the value of a measure in the unit that reports use: seconds for `time` and `longest`, percent for ratios. For a
   * measure that is taken during each step, add the step: `outage[hole]`.
   * @throws ChaosError if there is no such measure, if its value is unknown or not a number, or if the run is inconclusive
   *   or its cleanup failed
   */
  readonly measure: (name: string) => number;
  /** The absolute path of the run directory, which contains the logs and the machine-readable reports. */
  readonly directory: string;
  /** The absolute path of the HTML report. */
  readonly reportPath: string;
}

/** @param cwd paths in the summary are relative to it */
export function scenarioRun(
  { report, result, directory }: Pick<FinishedRun, 'report' | 'result' | 'directory'>,
  cwd: string,
): ScenarioRun {
  const { verdict, checks, measures } = report;
  const reportPath = reportPathOf(directory);
  const summary = failureSummary(report, shortPath(reportPath, cwd));
  const named = <T extends { readonly name: string }>(
    what: string,
    name: string,
    all: readonly T[],
  ): T => {
    const found = all.find((one) => one.name === name);
    if (found === undefined) throw unknownName(what, name, all);
    if (verdict.outcome === 'pass' || verdict.outcome === 'fail') return found;
    throw new ChaosError('not-found', `the ${what} '${name}' has no reliable result\n${summary}`);
  };
  return {
    ...{ verdict, checks, measures, summary, directory, reportPath },
    check: (name) => named('check', name, checks),
    measure: (name) => {
      const measure = named('measure', name, measures);
      const inDoubt = result.measures.some((one) => one.name === name && one.unknownNs > 0);
      return figureOf(measure, inDoubt);
    },
  };
}

function unknownName(
  what: string,
  name: string,
  all: readonly { readonly name: string }[],
): ChaosError {
  const names = all.map((one) => one.name);
  const near = nearName(name, names);
  const hint =
    near !== undefined
      ? `did you mean '${near}'?`
      : names.length === 0
        ? `it has no ${what}s`
        : `available ${what}s: ${names.map((one) => `'${one}'`).join(', ')}`;
  return new ChaosError('not-found', `the scenario has no ${what} '${name}'; ${hint}`, { hint });
}

/** What is not known is no figure: compared with a limit, null is below it. */
function figureOf({ name, value, notes }: ReportMeasure, inDoubt: boolean): number {
  if (value === null || inDoubt) {
    throw new ChaosError(
      'not-found',
      `the value of the measure '${name}' is unknown: ${notes.join('; ')}`,
    );
  }
  if (typeof value === 'number') return value;
  throw new ChaosError(
    'usage',
    `the measure '${name}' is not a number: its value is ${String(value)}`,
    {
      hint: 'read it from `measures` in the result',
    },
  );
}
