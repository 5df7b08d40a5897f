import { writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { ChaosError, jsonText } from '../../errors.ts';
import { compareRuns } from '../../history/compare.ts';
import type { ComparedScenario, Comparison } from '../../history/comparison.ts';
import { absentRuns, type RunSet } from '../../history/gate.ts';
import { variantKey } from '../../history/latest-results.ts';
import { changedInputs } from '../../runner/changed-inputs.ts';
import { comparisonText } from '../../history/compare-text.ts';
import {
  comparisonHtml,
  type ComparedPlace,
} from '../../history/comparison-page/comparison-html.ts';
import { makeDirectory } from '../../host/make-directory.ts';
import { pageAssets } from '../../runner/judge.ts';
import { defineCommand } from '../command.ts';
import { placeOf, runSetOf, toleranceOf } from '../runs-to-compare.ts';

export const command = defineCommand({
  name: 'compare',
  about: 'compare two sets of runs and report significant changes',
  positionals: [
    {
      name: 'before',
      about:
        'a run directory or a directory of runs; add @last, @previous or @2026-12-20 to select a batch',
      required: true,
      file: true,
    },
    {
      name: 'after',
      about: 'the runs to compare with BEFORE, in the same form',
      required: false,
      file: true,
    },
  ],
  options: {
    tolerance: {
      type: 'string',
      value: '10%',
      about: 'treat smaller changes in a measure as unchanged (default: 10%)',
      default: '10%',
    },
    json: { type: 'boolean', about: 'print the full comparison as JSON' },
    html: { type: 'string', value: 'FILE', about: 'also write a side-by-side HTML page' },
    verbose: {
      type: 'boolean',
      about: 'also show unchanged values, and a diff of the changed files',
    },
  },
  examples: [
    [
      'chaos compare reports',
      'compare the last two batches (usually the last two chaos run commands)',
    ],
    [
      'chaos compare reports@2026-12-01 reports@last',
      'compare the runs of one day with the last batch',
    ],
  ],
  run(args, io) {
    const tolerance = toleranceOf(args.tolerance);
    const [before, after] =
      args.after === undefined
        ? [`${args.before}@previous`, `${args.before}@last`]
        : [args.before, args.after];
    const [old, young] = [sideOf(before), sideOf(after)];
    const compared = compareRuns(old.runs, young.runs, { tolerance });
    const comparison = {
      ...compared,
      scenarios: compared.scenarios.map((one) => withInputs(one, [old, young], args.verbose)),
      absent: absentRuns(old, young),
    };
    io.out(
      args.json ? jsonText(comparison) : comparisonText(comparison, { isVerbose: args.verbose }),
    );
    if (args.html !== undefined) {
      writePage(args.html, { comparison, before, after });
      io.err(`page  ${args.html}\n`);
    }
    return Promise.resolve(0);
  },
});

interface Side extends RunSet {
  readonly directory: string;
}

function sideOf(text: string): Side {
  return { ...runSetOf(text), directory: placeOf(text).directory };
}

/** Adds the parameters and files that differ between the last runs of the two sides. */
function withInputs(
  one: ComparedScenario,
  sides: readonly [Side, Side],
  withDiffs: boolean,
): ComparedScenario {
  const [before, after] = sides.map(({ runs, directory }) => {
    const last = runs.findLast((run) => variantKey(run) === variantKey(one));
    return last === undefined || last.isGone === true ? undefined : join(directory, last.directory);
  });
  if (before === undefined || after === undefined) return one;
  try {
    return { ...one, inputs: changedInputs(before, after, withDiffs) };
  } catch {
    // Only the owner of a run may read its files. The digests in `changed` still tell that something differs.
    return one;
  }
}

interface Compared {
  readonly comparison: Comparison;
  readonly before: string;
  readonly after: string;
}

function writePage(file: string, { comparison, before, after }: Compared): void {
  const assets = pageAssets('history/comparison-page');
  if (assets === undefined) {
    throw new ChaosError(
      'cannot-run-here',
      'cannot write the HTML page: chaos has not been built',
      {
        hint: 'npm run build',
      },
    );
  }
  const from = dirname(resolve(file));
  const placed = (name: string): ComparedPlace => ({
    name,
    path: relative(from, resolve(placeOf(name).directory)),
  });
  makeDirectory(from);
  const page = { comparison, before: placed(before), after: placed(after), style: assets.style };
  writeFileSync(file, comparisonHtml(page));
}
