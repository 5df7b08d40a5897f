import { decide, type Finding } from '../../../check/decide.ts';
import type { Verdict } from '../../../check/result.ts';
import { groupBy } from '../../../collections/group-by.ts';
import { exists } from '../../../linux/fs/read-or-default.ts';
import type { BatchRecord } from '../../../history/batch-records.ts';
import type { RunSet } from '../../../history/gate.ts';
import type { NotRun } from '../../../history/history-data.ts';
import { createEntrySharer } from '../../../history/share-fields.ts';
import { toRunEntry } from '../../../history/run-entry.ts';
import type { BaselineComparison } from '../../../report/baseline/baseline-comparison.ts';
import type { BatchCheck } from '../../../report/batch-checks.ts';
import { findHistory } from '../../../runner/read-history.ts';
import { describeUnfinishedCommand } from '../../../runner/unfinished-command.ts';
import { combineExitCodes, EXIT, exitCodeForError, exitCodeForOutcome } from '../../exit-code.ts';
import { parseTolerance } from '../../select-runs.ts';
import type { OutputSettings } from '../run-settings.ts';
import { gateBatch } from './batch-gate.ts';
import { describeNotRun, describeRejected } from './not-run.ts';
import { applyDistrust, listFinished, listMissing, type BatchResults, type RunOutcome } from './outcomes.ts';
import { findRerunScope } from './rerun-scope.ts';
import { evaluateScenarioChecks } from './scenario-checks.ts';

/** The result of a batch. The terminal, JUnit, the summary, the dashboard and the metrics only display it. */
export interface DecidedBatch extends BatchResults {
  readonly verdict: Verdict;
  readonly exitCode: number;
  readonly checks: readonly BatchCheck[];
  readonly comparisons: readonly BaselineComparison[];
  /** The results that only the history file can keep. */
  readonly notRun: readonly NotRun[];
  readonly records: readonly BatchRecord[];
}

/**
 * Evaluates the checks over several runs, and decides the batch.
 * @param root the directory with the history of the earlier batches, if there can be one
 */
export function decideBatch(collected: BatchResults, settings: OutputSettings, root: string | undefined): DecidedBatch {
  const results = { ...collected, outcomes: collected.outcomes.map(applyDistrust) };
  const isRerun = settings['last-failed'] === true;
  const { invokedAt, ...own } = toRunSet(results);
  const history = root !== undefined && (isRerun || settings.gate) && exists(root) ? findHistory(root) : undefined;
  const rerun = isRerun ? findRerunScope(history, own, settings) : undefined;
  const { checks, comparisons } = evaluateScenarioChecks(results.outcomes, (scenario) => {
    if (settings.shard !== undefined) return 'a shard has only some of the runs (chaos merge evaluates it)';
    return rerun?.isPartial(scenario) === true ? '--last-failed repeats only some of the runs' : undefined;
  });
  const ownRecords = toRecords(results.outcomes, own, checks, invokedAt);
  const { baseline, tolerance = '10%', file: paths = [] } = settings;
  const requested = { gate: { since: invokedAt, tolerance: parseTolerance(tolerance), baseline, paths } };
  const gates = rerun?.gates ?? (settings.gate ? [requested] : []);
  const gated = gates.flatMap((scope) => gateBatch(scope, { ...own, records: ownRecords }, root ?? '', history));
  const records = addGateResults(ownRecords, gated, invokedAt);
  const unfinished = isRerun && root !== undefined ? describeUnfinishedCommand(root) : undefined;
  const error =
    results.error ?? (unfinished === undefined ? undefined : { code: 'not-found' as const, message: unfinished });
  const allChecks = [...checks, ...gated.map(({ check }) => check), ...(rerun?.listUnresolved(checks) ?? [])];
  const errorChecks = error === undefined ? [] : [{ ...COMPLETENESS_CHECK, reason: error.message }];
  const findings = [
    error === undefined
      ? toFinding('complete', 'pass', EXIT.pass)
      : toFinding('complete', 'inconclusive', exitCodeForError(error.code)),
    ...listFindings(results, allChecks, settings['allow-inconclusive'] === true),
  ];
  const claims = findings.map(({ claim }) => ({ id: claim }));
  const { verdict, rulings } = decide(claims, findings);
  const exitCode = combineExitCodes(rulings.map(({ finding }) => finding?.cause.exitCode ?? EXIT.inconclusive));
  return {
    ...results,
    verdict,
    exitCode,
    checks: [...errorChecks, ...allChecks],
    comparisons,
    notRun: own.notRun,
    records,
  };
}

const COMPLETENESS_CHECK = {
  kind: 'command',
  scenario: 'batch',
  file: '',
  name: 'the batch is complete',
  outcome: 'inconclusive',
} as const;

type BatchFinding = Finding<{ readonly exitCode: number }>;

function toFinding(claim: string, verdict: Verdict, exitCode: number): BatchFinding {
  return { claim, verdict, cause: { exitCode } };
}

/** Returns one finding for each listed run, each rejected scenario, and each check that the command has asked for. */
function listFindings(
  { outcomes, rejected }: BatchResults,
  checks: readonly BatchCheck[],
  allowInconclusive: boolean,
): readonly BatchFinding[] {
  const getVerdict = (run: RunOutcome): Verdict => {
    if (run.type !== 'finished' || (run.outcome === 'pass' && run.code !== EXIT.pass)) return 'inconclusive';
    return run.outcome === 'not-clean' ? 'fail' : run.outcome;
  };
  return [
    ...outcomes.map((run, i) => toFinding(`run ${i}`, getVerdict(run), run.code)),
    ...rejected.map(({ error }, i) => toFinding(`scenario ${i}`, 'inconclusive', exitCodeForError(error.code))),
    ...checks.flatMap(({ outcome }, i) =>
      outcome === 'skipped' ? [] : toFinding(`check ${i}`, outcome, exitCodeForOutcome(outcome, { allowInconclusive })),
    ),
  ];
}

function toRunSet({ outcomes, rejected }: BatchResults): RunSet & { readonly invokedAt: string } {
  const shareFields = createEntrySharer();
  const runs = listFinished(outcomes).map(({ readReport, directory }) =>
    shareFields(toRunEntry(readReport(), directory, null)),
  );
  const invokedAt = runs[0]?.invokedAt ?? new Date().toISOString();
  const descriptions = [...rejected.map(describeRejected), ...listMissing(outcomes).map(describeNotRun)];
  return {
    invokedAt,
    runs,
    notRun: descriptions.map(({ reason, ...run }) => ({ ...run, invokedAt, reason })),
    unreadable: [],
  };
}

function toRecords(
  outcomes: readonly RunOutcome[],
  { runs }: RunSet,
  checks: readonly BatchCheck[],
  invokedAt: string,
): readonly BatchRecord[] {
  const finished = listFinished(outcomes);
  const entries = runs.map(({ scenario, variant, seed }, i) => ({
    scenario,
    variant,
    seed,
    reason: finished[i]?.distrust,
  }));
  return [...groupBy(entries, ({ scenario }) => scenario)].map(([scenario, group]) => ({
    scenario,
    invokedAt,
    variants: [...new Map(group.map(({ variant }) => [JSON.stringify(variant), variant])).values()],
    checks: checks.filter((check) => check.scenario === scenario),
    distrusted: group.flatMap(({ variant, seed, reason }) => (reason === undefined ? [] : { variant, seed, reason })),
  }));
}

function addGateResults(
  records: readonly BatchRecord[],
  gated: ReturnType<typeof gateBatch>,
  invokedAt: string,
): readonly BatchRecord[] {
  const byScenario = new Map(records.map((record) => [record.scenario, record]));
  for (const { check, gate } of gated) {
    const { scenario } = check;
    const record = byScenario.get(scenario) ?? { scenario, invokedAt, variants: [], checks: [], distrusted: [] };
    byScenario.set(scenario, { ...record, checks: [...record.checks, check], gate });
  }
  return [...byScenario.values()];
}
