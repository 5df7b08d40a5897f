import { findBatchId } from '../../orchestration/batch/batch-id.ts';
import { isInRoot } from '../../orchestration/batch/decision/batch-gate.ts';
import { recordGateBaseline } from '../../orchestration/runner/history/gate-baselines.ts';
import { ChaosError, toSafeJson } from '../../base/errors/chaos-error.ts';
import { evaluateGate, hasAnyBaseline } from '../../results/history/gate/gate.ts';
import type { RunSet } from '../../results/history/run-set.ts';
import { describeGate } from '../../results/history/gate/format-gate.ts';
import { describeOldRuns, getNewestBatchRuns, groupIntoBatches } from '../../results/history/batches.ts';
import { findDashboardAbove } from '../../orchestration/runner/history/link-dashboard.ts';
import { readHistory } from '../../orchestration/runner/history/read-history.ts';
import { describeUnfinishedCommand } from '../../orchestration/runner/unfinished-command.ts';
import { defineCommand } from '../command.ts';
import { allowInconclusiveOption } from '../common-arguments.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { explainExitCode } from '../explain-exit-code.ts';
import {
  parseRunSelector,
  joinRunSets,
  selectRuns,
  selectHistoryBefore,
  parseTolerance,
} from '../../orchestration/runner/history/select-runs.ts';
import { renderTerminal } from '../../results/report/document/terminal.ts';
import { DEFAULT_TOLERANCE_PERCENT } from '../../results/history/gate/default-tolerance.ts';

export const command = defineCommand({
  about: 'check runs for regressions in CI (exit code 0: none, 1: regression, 2: inconclusive)',
  positionals: [{ name: 'runs', about: 'a run directory, or a directory of runs', required: true }],
  options: {
    baseline: { type: 'string', value: 'RUNS', about: 'the runs to compare against (required)' },
    tolerance: {
      type: 'string',
      value: 'PERCENT',
      about: 'accept smaller regressions in a measure (default: 10%)',
      default: `${DEFAULT_TOLERANCE_PERCENT}%`,
    },
    'batch-id': {
      type: 'string',
      value: 'ID',
      about: 'accept only runs that this CI run has made (default: $GITHUB_RUN_ID or $CI_PIPELINE_ID)',
    },
    'allow-inconclusive': allowInconclusiveOption,
    json: { type: 'boolean', about: 'print the result as JSON' },
  },
  examples: [
    ['chaos gate reports@last --baseline reports@earlier', 'compare the last batch with all earlier batches'],
    ['chaos gate reports@last --baseline runs-of-the-release', 'compare the last batch with a fixed baseline'],
  ],
  run(args, io) {
    if (args.baseline === undefined) {
      throw new ChaosError('usage', 'gate needs --baseline RUNS', {
        hint: `for example: chaos gate ${args.runs} --baseline known-good-runs`,
      });
    }
    const tolerance = parseTolerance(args.tolerance);
    const { directory, batch } = parseRunSelector(args.runs);
    const isOwnHistory = batch === 'last' && isInRoot(args.baseline, directory);
    const selected = selectRuns(args.baseline, { withDeleted: true, gate: isOwnHistory ? { tolerance } : undefined });
    recordGateBaseline(parseRunSelector(args.baseline).directory);
    const tested = selectRuns(args.runs, { withDeleted: batch !== undefined });
    const [baseline, history, candidate] = joinRunSets(
      selected,
      selectHistoryBefore(args.runs, tested, tolerance),
      tested,
    );
    const stale = describeStaleness(args.runs, candidate, findBatchId(args['batch-id'], io.env));
    const gate = evaluateGate(
      baseline,
      { ...candidate, unreadable: [...stale, ...candidate.unreadable] },
      { tolerance, history },
    );
    io.out(args.json ? toSafeJson(gate) : renderTerminal(describeGate(gate, { baseline, candidate })));
    // `--allow-inconclusive` accepts a doubtful result, but not the absence of any result.
    const hasResults = stale.length === 0 && hasAnyBaseline(gate);
    if (gate.outcome === 'worse') return EXIT.fail;
    if (gate.outcome === 'nothing-worse') return EXIT.pass;
    const exitCode = args['allow-inconclusive'] && hasResults ? EXIT.pass : EXIT.inconclusive;
    explainExitCode(exitCode, 'inconclusive', io);
    return exitCode;
  },
});

/** Explains why the tested runs are not the results of this CI run. An older batch that the user has named is exempt. */
function describeStaleness(selector: string, { runs, notRun }: RunSet, batchId: string | undefined): readonly string[] {
  const { directory, batch } = parseRunSelector(selector);
  if (batch !== undefined && batch !== 'last') return [];
  const roots = [directory, findDashboardAbove(directory) ?? directory];
  const reasons = roots.flatMap((root) => describeUnfinishedCommand(root) ?? []);
  const newest = getNewestBatchRuns(runs);
  const foreign = newest.find((run) => run.batchId !== batchId);
  let problem: string | undefined;
  if (batchId === undefined) {
    // A directory that has only ever held one batch names that batch.
    const isNamed = batch === undefined && groupIntoBatches(readHistory(directory)).length === 1;
    problem = isNamed ? undefined : describeOldRuns(newest, Date.now());
  } else if (foreign !== undefined) {
    problem = `the tested runs are not from this CI run: their batch ID is ${foreign.batchId ?? 'empty'}, not ${batchId}`;
  }
  if (problem === undefined) return reasons;
  const startedAt = groupIntoBatches(runs, notRun).at(-1)?.startedAt ?? '';
  return [...reasons, `${problem}. To test these runs anyway, select them as ${directory}@${startedAt}`];
}
