import { writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { ChaosError, toSafeJson } from '../../base/errors/chaos-error.ts';
import { compareRuns } from '../../results/history/compare/compare.ts';
import type { ComparedScenario, RunComparison } from '../../results/history/compare/comparison.ts';
import { applyRecordedGate } from '../../results/history/compare/recorded-gate.ts';
import { diffStoredInputs } from '../../results/history/compare/input-changes.ts';
import { findAbsentRuns, type RunSet } from '../../results/history/run-set.ts';
import { getVariantKey } from '../../results/history/variant-key.ts';
import { findChangedInputs } from '../../orchestration/runner/replay/changed-inputs.ts';
import { makeDirectory } from '../../base/linux/fs/make-directory.ts';
import { readPageAssets } from '../../orchestration/runner/evaluate-run-directory.ts';
import { findDashboardAbove, withDashboardLink } from '../../orchestration/runner/history/link-dashboard.ts';
import { clearOutputFiles } from '../run/output/output-files.ts';
import { reportCommandError } from '../run/output/report-command-error.ts';
import { defineCommand } from '../command.ts';
import {
  parseRunSelector,
  joinRunSets,
  selectRuns,
  parseTolerance,
} from '../../orchestration/runner/history/select-runs.ts';
import { renderHtml } from '../../results/report/document/html.ts';
import { renderTerminal } from '../../results/report/document/terminal.ts';
import { describeComparison, type ComparedLocation } from '../../results/history/compare/comparison-document.ts';
import { DEFAULT_TOLERANCE_PERCENT } from '../../results/history/gate/default-tolerance.ts';

export const command = defineCommand({
  about: 'compare two sets of runs and report significant changes',
  positionals: [
    {
      name: 'before',
      about: 'a run directory or a directory of runs; add @last, @previous or @2026-12-20 to select a batch',
      required: true,
    },
    {
      name: 'after',
      about: 'the runs to compare with BEFORE, in the same form',
      required: false,
    },
  ],
  options: {
    tolerance: {
      type: 'string',
      value: 'PERCENT',
      about: 'treat smaller changes in a measure as unchanged (default: 10%)',
      default: `${DEFAULT_TOLERANCE_PERCENT}%`,
    },
    json: { type: 'boolean', about: 'print the full comparison as JSON' },
    html: { type: 'string', value: 'FILE', about: 'also write a side-by-side HTML page' },
    verbose: {
      type: 'boolean',
      about: 'also show unchanged values, and a diff of the changed files',
    },
  },
  examples: [
    ['chaos compare reports', 'compare the last two batches (usually the last two chaos run commands)'],
    ['chaos compare reports@2026-12-01 reports@last', 'compare the runs of one day with the last batch'],
  ],
  onInvoke: clearOutputFiles,
  onError: reportCommandError,
  run(args, io) {
    const tolerance = parseTolerance(args.tolerance);
    const [before, after] =
      args.after === undefined ? [`${args.before}@previous`, `${args.before}@last`] : [args.before, args.after];
    const [earlier, later] = joinRunSets(selectRuns(before), selectRuns(after));
    const [beforeSet, afterSet] = [withDirectory(earlier, before), withDirectory(later, after)];
    const baseComparison = compareRuns(beforeSet.runs, afterSet.runs, { tolerance });
    const earlierEnd = earlier.runs.at(-1)?.invokedAt ?? '';
    const comparison = {
      ...baseComparison,
      scenarios: baseComparison.scenarios.map((scenario) =>
        withChangedInputs(
          applyRecordedGate(scenario, later.records ?? [], earlierEnd),
          [beforeSet, afterSet],
          args.verbose || args.html !== undefined,
        ),
      ),
      absent: findAbsentRuns(beforeSet, afterSet),
    };
    io.out(
      args.json ? toSafeJson(comparison) : renderTerminal(describeComparison(comparison, { isVerbose: args.verbose })),
    );
    if (args.html !== undefined) {
      writeComparisonPage(args.html, comparison, before, after);
      io.err(`page  ${args.html}\n`);
    }
    return 0;
  },
});

interface LoadedRunSet extends RunSet {
  readonly directory: string;
}

function withDirectory(runSet: RunSet, selector: string): LoadedRunSet {
  return { ...runSet, directory: parseRunSelector(selector).directory };
}

/** Adds the parameters and files that differ between the scenario's last run in each of the two run sets. */
function withChangedInputs(
  scenario: ComparedScenario,
  runSets: readonly [LoadedRunSet, LoadedRunSet],
  withDiffs: boolean,
): ComparedScenario {
  const [before, after] = runSets.map(({ runs, directory }) => {
    const run = runs.findLast((each) => getVariantKey(each) === getVariantKey(scenario));
    return run && { ...run, directory: join(directory, run.directory) };
  });
  if (before === undefined || after === undefined) return scenario;
  let inputs = diffStoredInputs(before, after);
  try {
    if (before.isGone !== true && after.isGone !== true)
      inputs = findChangedInputs(before.directory, after.directory, withDiffs);
  } catch {
    // Only the owner of a run can read its files.
  }
  return { ...scenario, ...(inputs && { inputs }) };
}

/** `before` and `after` are the run selectors, as the user gave them. */
function writeComparisonPage(file: string, comparison: RunComparison, before: string, after: string): void {
  const assets = readPageAssets('results/report/html/static');
  if (assets === undefined) {
    throw new ChaosError('cannot-run-here', 'cannot write the HTML page: chaos has not been built', {
      hint: 'run: npm run build',
    });
  }
  const pageDirectory = dirname(resolve(file));
  const toComparedLocation = (name: string): ComparedLocation => ({
    name,
    path: relative(pageDirectory, resolve(parseRunSelector(name).directory)),
  });
  makeDirectory(pageDirectory);
  const sides = [toComparedLocation(before), toComparedLocation(after)] as const;
  const html = renderHtml(describeComparison(comparison, { sides }), assets);
  writeFileSync(file, withDashboardLink(html, pageDirectory, findDashboardAbove(file)));
}
