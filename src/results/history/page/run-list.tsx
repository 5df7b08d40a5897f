import { signal, useSignal, type Signal } from '@preact/signals';
import { formatCount } from '../../../base/text/format.ts';
import { joinFirst, maxOf, minOf, sumBy } from '../../../base/collections/lists.ts';
import { formatMs } from '../../report/format-values.ts';
import { numberColumn, ScrollingTable } from '../../report/html/page/controls/scrolling-table.tsx';
import { getRunState } from '../board.ts';
import type { DashboardRun } from '../packed-history.ts';
import { groupRuns, type RunGroup } from '../run-groups.ts';
import { findTableHref } from './causes.tsx';
import { LazyDetails, ShowMoreButton } from './controls.tsx';
import { currentFilter } from './filter-state.ts';
import { dashboard, dashboardRuns } from './data.ts';
import { visibleBatches, visibleRuns } from './filtered-data.ts';
import { describeDashboardRun } from './summary.tsx';
import { formatBatchName, formatShortDateTime, STATE_LABELS } from './labels.ts';
import { formatScenarioName } from '../compare/comparison.ts';

const INITIAL_ROWS = 40;
const rowLimit: Signal<number> = signal(INITIAL_ROWS);
const INITIAL_SEEDS = 12;
const COLUMNS = ['Result', 'Scenario and seeds', 'Summary', numberColumn('Started'), numberColumn('Lab time')];

/** Lists the runs that match the filter, with links to their reports. */
export function RunList() {
  const runs = visibleRuns.value;
  if (dashboardRuns.value.length === 0) return null;
  const groups = groupRuns(runs);
  const hiddenRunCount = sumBy(groups.slice(rowLimit.value), (group) => group.length);
  return (
    <section aria-labelledby="runs">
      <h2 id="runs">
        Runs <span class="count">{runs.length.toLocaleString('en-GB')}</span>
      </h2>
      <RunTableLink />
      {runs.length > 0 && (
        <ScrollingTable label="List of runs" class="runs" columns={COLUMNS}>
          {groups.slice(0, rowLimit.value).map((group) => (
            <RunGroupRow key={group[0].index} group={group} />
          ))}
        </ScrollingTable>
      )}
      <ShowMoreButton hiddenCount={hiddenRunCount} noun="run" onClick={() => (rowLimit.value += 200)} />
      {dashboard.value.omittedRunCount > 0 && (
        <p class="hint">This page leaves out {formatCount(dashboard.value.omittedRunCount, 'older run')}.</p>
      )}
    </section>
  );
}

interface RunGroupProps {
  readonly group: RunGroup;
}

function RunGroupRow({ group }: RunGroupProps) {
  const [first] = group;
  const row = dashboard.value.rows[first.row];
  const state = getRunState(first);
  return (
    <tr>
      <td>
        <span class={`badge ${state}`}>{STATE_LABELS[state]}</span>
      </td>
      <th scope="row">
        <SeedLinks group={group} name={row === undefined ? '' : formatScenarioName(row)} />
      </th>
      <td>
        <GroupSummary group={group} />
        {first.differsFrom >= 0 && <UnrepeatableNote index={first.differsFrom} />}
      </td>
      <td class="num">{formatShortDateTime(minOf(group.map(({ startedMs }) => startedMs)))}</td>
      <td class="num lab-time">{first.outcome === 'unfinished' ? '' : formatLabTime(group)}</td>
    </tr>
  );
}

function formatLabTime(group: RunGroup): string {
  const durations = group.map(({ durationMs }) => durationMs);
  const [shortest, longest] = [formatMs(minOf(durations)), formatMs(maxOf(durations))];
  return shortest === longest ? longest : `up to ${longest}`;
}

function SeedLinks({ group, name }: RunGroupProps & { readonly name: string }) {
  const isExpanded = useSignal(false);
  const removed = group.filter(isRemoved);
  const kept = group.filter((run) => !isRemoved(run));
  const listed = isExpanded.value ? kept : kept.slice(0, INITIAL_SEEDS);
  return (
    <>
      {name}{' '}
      <span class="seeds">
        {listed.map((run) => (
          <SeedLink key={run.index} run={run} name={name} />
        ))}
        {listed.length < kept.length && (
          <button type="button" onClick={() => (isExpanded.value = true)}>
            Show {kept.length - listed.length} more
          </button>
        )}
        {removed.length > 0 && <span class="dim removed">{describeRemovedRuns(removed)}</span>}
      </span>
    </>
  );
}

function isRemoved({ href, outcome }: DashboardRun): boolean {
  return href === null && outcome !== 'unfinished';
}

function describeRemovedRuns(runs: readonly DashboardRun[]): string {
  return `${runs.length === 1 ? 'seed' : 'seeds'} ${joinFirst(runs.map(formatSeed), INITIAL_SEEDS)} (removed)`;
}

function formatSeed({ seed, index }: DashboardRun): string {
  return `${seed}${dashboard.value.replays.includes(index) ? ' (replay)' : ''}`;
}

function SeedLink({ run, name }: { readonly run: DashboardRun; readonly name: string }) {
  const seed = `seed ${formatSeed(run)}`;
  if (run.href === null) return <span class="dim">{seed}</span>;
  return (
    <a href={run.href} aria-label={`${name}, ${seed}`}>
      {seed}
    </a>
  );
}

/**
 * Shows the result summary of the first seed in a group. Different summaries of other seeds are in a collapsed list.
 */
function GroupSummary({ group }: RunGroupProps) {
  const [first = '', ...others] = [...Map.groupBy(group, describeDashboardRun)].map(([text, matching]) => {
    if (matching.length === group.length) return text;
    return `${matching.length === 1 ? 'Seed' : 'Seeds'} ${matching.map(({ seed }) => seed).join(', ')}: ${text}`;
  });
  return (
    <>
      {first}
      {others.length > 0 && (
        <LazyDetails summary={formatCount(others.length, 'more summary', 'more summaries')}>
          {others.map((text) => (
            <p key={text}>{text}</p>
          ))}
        </LazyDetails>
      )}
    </>
  );
}

function UnrepeatableNote({ index }: { readonly index: number }) {
  const original = dashboardRuns.value[index];
  if (original === undefined) return null;
  const batchName = formatBatchName(original.batch);
  return (
    <span class="differs">
      This run differs from the run of {original.href === null ? batchName : <a href={original.href}>{batchName}</a>},
      which had the same seed and build. This is a bug in chaos.
    </span>
  );
}

/** Links to the table that compares the runs of the newest visible batch. */
function RunTableLink() {
  const { scenario } = currentFilter.value;
  if (scenario === '') return null;
  const newestBatch = visibleBatches.value.at(-1);
  const href = findTableHref(
    dashboardRuns.value.filter(({ batch }) => batch === newestBatch),
    scenario,
  );
  if (href === undefined) return null;
  return (
    <p class="lead">
      <a href={href}>Compare these runs side by side</a>
    </p>
  );
}
