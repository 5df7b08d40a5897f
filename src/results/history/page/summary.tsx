import { formatCount, formatList, toSentence } from '../../../base/text/format.ts';
import { maxOf, unique } from '../../../base/collections/lists.ts';
import { formatAdvice } from '../../report/batch/batch-checks.ts';
import { Header } from '../../report/html/page/controls/header.tsx';
import {
  getCarriedOverRuns,
  getLatestRowStatus,
  getRowStatus,
  getRunState,
  type DashboardCell,
  type RowStatus,
  type RowStatusKind,
} from '../board.ts';
import {
  buildDashboardHeadline,
  buildJobHeadline,
  findInterruptedBatch,
  listProblemPages,
  UNRECORDED_NOTE,
} from '../headline.ts';
import type { DashboardRun } from '../packed-history.ts';
import { describeProblemStart, ProblemLinks, RunLinks } from './causes.tsx';
import { currentFilter } from './filter-state.ts';
import { cellsByRow, dashboard, getRowHref, latestCellByRow, dashboardRuns } from './data.ts';
import { visibleBatches, visibleRows } from './filtered-data.ts';
import { formatBatchName, formatBatchDateTime, formatFindings, formatShortDateTime, STATE_LABELS } from './labels.ts';
import { GatePageLink } from './gate-page-link.tsx';
import { ProblemPages } from './listed-pages.tsx';
import { RegressionList, selectedRegressions } from './regressions.tsx';
import { formatScenarioName } from '../compare/comparison.ts';

/** Shows the headline results of a batch, or of the selected scenario. */
export function DashboardSummary() {
  const { scenario } = currentFilter.value;
  return scenario === '' ? <BatchSummary /> : <ScenarioSummary name={scenario} />;
}

function BatchSummary() {
  const batch = visibleBatches.value.at(-1);
  const isSingleBatch = currentFilter.value.batchStart !== '';
  const place = isSingleBatch ? { kind: 'Batch', dashboardHref: '#' } : { kind: 'Dashboard' };
  if (batch === undefined) {
    const notes = isSingleBatch ? ['The batch in the URL does not exist.'] : [];
    return <Header {...place} title="No runs" outcome="" notes={notes} />;
  }
  const statuses = isSingleBatch ? getStatusesInBatch(batch) : getLatestStatuses(batch);
  const runs = statuses.flatMap(({ cell }) => cell.runs);
  const running = dashboard.value.latest.running
    .flatMap((index) => dashboardRuns.value[index] ?? [])
    .filter((run) => run.batch === batch);
  const pages = isSingleBatch ? [] : dashboard.value.pages;
  const results = statuses.map(({ cell }) => ({ scenario: getScenarioName(cell), state: cell.state }));
  const { text, outcome } = isSingleBatch
    ? buildDashboardHeadline(results, running.map(getScenarioName), selectedRegressions.value)
    : buildJobHeadline(dashboard.value, dashboardRuns.value);
  // Unrepeatable runs have a separate section.
  const select = (kind: RowStatusKind): readonly RowStatus[] =>
    statuses.filter((status) => status.kind === kind && !['not-repeatable', 'incomplete'].includes(status.cell.state));
  const facts = [
    ...(isSingleBatch ? [] : ['Latest result of each scenario']),
    formatBatchDateTime(batch),
    formatCount(runs.length, 'run'),
    `${formatCount(dashboard.value.runs.length, 'run')} in total`,
  ];
  return (
    <Header
      {...place}
      title={text}
      outcome={outcome}
      label=""
      facts={facts}
      notes={isSingleBatch ? [] : describeUnfinishedBatch()}
    >
      <StatusList title="New failures" statuses={select('newly-failing')} />
      <RegressionList />
      <ProblemPages pages={listProblemPages(pages)} />
      <StatusList title="Still failing" statuses={select('still-failing')} />
      <StatusList title="Inconclusive" statuses={select('unknown')} />
      <StatusList title="Passing again" statuses={select('fixed')} />
      <UnrepeatableRuns runs={runs} />
    </Header>
  );
}

function describeUnfinishedBatch(): readonly string[] {
  const { unrecordedAt, isRunning } = dashboard.value;
  const batch = findInterruptedBatch(dashboard.value, dashboardRuns.value);
  const rule = 'An unfinished batch can add a problem to these results, but removes none.';
  if (unrecordedAt !== null) {
    const start = formatShortDateTime(Date.parse(unrecordedAt));
    return [`The batch of ${start} ${isRunning === true ? 'is running' : UNRECORDED_NOTE}. ${rule}`];
  }
  if (batch === undefined) return [];
  return [
    `The batch of ${formatBatchName(batch)} was interrupted. To finish it, run "chaos run --last-failed". ${rule}`,
  ];
}

function getScenarioName({ row }: { readonly row: number }): string {
  return dashboard.value.rows[row]?.scenario ?? '';
}

function getStatusesInBatch(batch: number): readonly RowStatus[] {
  return [...cellsByRow.value.values()].flatMap((cells) => getRowStatus(cells, batch) ?? []);
}

function getLatestStatuses(newestBatch: number): readonly RowStatus[] {
  return [...latestCellByRow.value].flatMap(([row, cell]) => {
    const status = getLatestRowStatus(cellsByRow.value.get(row) ?? [], cell);
    if (status === undefined) return [];
    // A row is listed as fixed only if it was fixed in the newest batch.
    return status.kind === 'fixed' && cell.batch < newestBatch ? { ...status, kind: 'passing' } : status;
  });
}

/** The maximum length of a status list. The scenario grid below shows all rows. */
const MAX_STATUS_ITEMS = 8;
/** The page of a scenario has all findings. */
const MAX_OTHER_FINDINGS = 3;

function StatusList({ title, statuses }: { readonly title: string; readonly statuses: readonly RowStatus[] }) {
  if (statuses.length === 0) return null;
  const omittedCount = statuses.length - MAX_STATUS_ITEMS;
  return (
    <section class="status-list" aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {statuses.slice(0, MAX_STATUS_ITEMS).map((status) => (
          <StatusItem key={status.cell.row} status={status} />
        ))}
        {omittedCount > 0 && <li class="dim">and {omittedCount} more</li>}
      </ul>
    </section>
  );
}

function StatusItem({ status: { kind, cell, sinceBatch } }: { readonly status: RowStatus }) {
  const row = dashboard.value.rows[cell.row];
  if (row === undefined) return null;
  return (
    <li>
      <a class="name" href={getRowHref(row)}>
        {formatScenarioName(row)}
      </a>{' '}
      <span>
        {kind === 'fixed' ? `Last failed on ${formatBatchName(sinceBatch)}. ` : ''}
        {describeDashboardCell(cell)}
      </span>{' '}
      {kind === 'still-failing' && <span class="dim">Failing since {formatBatchName(sinceBatch)}. </span>}
      <GatePageLink cell={cell} />
      <ProblemLinks cell={cell} />
      {listNotes(cell, MAX_OTHER_FINDINGS).map((line) => (
        <p key={line} class="note">
          {line}
        </p>
      ))}
    </li>
  );
}

const GATE_BRIEFS = { fail: 'Worse than the baseline.', inconclusive: 'The gate cannot rule out a regression.' };

/**
 * Describes the most severe run or check of a cell, and counts the runs with the same state.
 * @param isBrief leaves out the gate's reasons, which the top of the page gives
 */
export function describeDashboardCell(cell: DashboardCell, isBrief = false): string {
  const { state, runs, notRun } = cell;
  const [first] = runs;
  const checkTexts = listDecisiveChecks(cell).map((check) =>
    isBrief && check.isGate ? GATE_BRIEFS[check.state] : formatFindings(check)[0],
  );
  if (checkTexts.length > 0) return unique(checkTexts).join(' ');
  if (state === 'incomplete') return 'The batch is not finished.';
  if (state === 'not-run' || first === undefined) return toSentence(notRun[0] ?? '');
  const sameStateCount = runs.filter((run) => getRunState(run) === state).length;
  const seeds = state === 'pass' ? `(seed ${first.seed}) ` : `(${sameStateCount} of ${runs.length} seeds) `;
  const isTypical = state === 'pass' ? runs.every(({ answer }) => answer === first.answer) : runs.length === 1;
  return (isTypical ? '' : seeds) + describeDashboardRun(first) + describeCarriedOverRuns(getCarriedOverRuns(cell));
}

/** Returns the checks over all runs that explain the state of a cell, unless a run explains it. */
function listDecisiveChecks({ state, runs: [first], checks }: DashboardCell): DashboardCell['checks'] {
  return first !== undefined && getRunState(first) === state ? [] : checks.filter((check) => check.state === state);
}

/** Returns the gate's further findings, the changes that came with the problem of a cell, and the gate's advice. */
function listNotes(cell: DashboardCell, maxFindings = Infinity): readonly string[] {
  const checks = listDecisiveChecks(cell);
  const findings = checks.flatMap((check) => formatFindings(check).slice(1));
  const omitted = findings.length > maxFindings ? `${formatCount(findings.length - maxFindings, 'more finding')}.` : [];
  const start = describeProblemStart(cell);
  const advice = checks
    .flatMap((check) => check.advice)
    .filter(({ isChangeList }) => !isChangeList || start === undefined);
  return [findings.slice(0, maxFindings), omitted, start ?? [], unique(advice.map(formatAdvice))].flat();
}

function describeCarriedOverRuns(runs: readonly DashboardRun[]): string {
  if (runs.length === 0) return '';
  const day = formatBatchName(maxOf(runs.map(({ batch }) => batch)));
  const seeds = runs.length === 1 ? 'its seed has' : 'its seeds have';
  return ` This result is from an earlier batch (${day}), and ${seeds} not run since. To update it, run "chaos run --last-failed".`;
}

/** Returns the scenario's `answer` and the reason for the outcome. The reason comes first unless the run passed. */
export function describeDashboardRun({ answer, reason, outcome }: DashboardRun): string {
  const parts = outcome === 'pass' ? [answer, reason] : [reason, answer];
  return parts
    .filter((part) => part !== '')
    .map(toSentence)
    .join(' ');
}

/**
 * Lists the runs that differed from an earlier run with the same inputs. They are listed separately because they
 * indicate a bug in chaos, not in the network.
 */
function UnrepeatableRuns({ runs }: { readonly runs: readonly DashboardRun[] }) {
  const unrepeatable = runs.filter(({ differsFrom }) => differsFrom >= 0);
  if (unrepeatable.length === 0) return null;
  const names = unique(unrepeatable.map(getScenarioName));
  return (
    <section class="unrepeatable-runs" aria-label="Not repeatable">
      <h2>Not repeatable</h2>
      <p>
        {formatCount(unrepeatable.length, 'run')} of {formatList(names)} differed from an earlier run with the same
        seed, scenario and build (<RunLinks runs={unrepeatable} />
        ). This is a bug in chaos, not a problem in your scenario or network. Run <code>chaos replay</code> to find the
        first difference.
      </p>
    </section>
  );
}

function ScenarioSummary({ name }: { readonly name: string }) {
  const newest = visibleRows.value[0]?.newest;
  const isWorse = newest?.state === 'pass' && selectedRegressions.value.length > 0;
  const isConfirmed = selectedRegressions.value.some((each) => each.isConfirmed);
  const description = dashboard.value.rows.find(({ scenario }) => scenario === name)?.description ?? '';
  return (
    <Header
      kind="Scenario"
      dashboardHref="#"
      title={name}
      outcome={isWorse ? 'regressed' : (newest?.state ?? '')}
      label={isWorse ? `Passes, but ${isConfirmed ? 'worse' : 'may be worse'}` : newest && STATE_LABELS[newest.state]}
      about={description}
      answer={newest && describeDashboardCell(newest)}
      notes={[
        ...(newest ? listNotes(newest) : []),
        ...(currentFilter.value.batchStart === '' ? describeUnfinishedBatch() : []),
      ]}
      facts={[newest ? formatBatchDateTime(newest.batch) : 'No run of this scenario matches the filters.']}
    >
      {newest !== undefined && <GatePageLink cell={newest} />}
      {newest !== undefined && <ProblemLinks cell={newest} />}
      <RegressionList />
    </Header>
  );
}
