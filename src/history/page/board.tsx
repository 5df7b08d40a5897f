import { signal, type Signal } from '@preact/signals';
import { formatCount } from '../../check/format.ts';
import { groupBy } from '../../collections/group-by.ts';
import { getRunState, type BoardCell } from '../board.ts';
import { currentFilter, formatFilterHash } from './filter-state.ts';
import { dashboard, presentStates } from './data.ts';
import { DashboardLegend } from './legend.tsx';
import { visibleBatches, visibleRows, type VisibleRow } from './filtered-data.ts';
import { describeBoardCell, rowHref } from './summary.tsx';
import { formatBatchName, formatBatchDay, STATE_LABELS } from './labels.ts';
import { formatScenarioName } from '../comparison.ts';

/** The number of rows that are shown until the reader expands the list. */
const INITIAL_ROWS = 60;
const shownRows: Signal<number> = signal(INITIAL_ROWS);
/** The number of batches that fit into the window. */
const maxColumns: Signal<number> = signal(computeMaxColumns());
window.addEventListener('resize', () => {
  maxColumns.value = computeMaxColumns();
});

function computeMaxColumns(): number {
  const width = document.documentElement.clientWidth;
  if (width < 720) return Math.floor((width - 58) / 15);
  return Math.max(12, Math.floor((Math.min(width, 1800) - 64) * 0.4 / 15)); // prettier-ignore
}

/** Shows each scenario across the batches, with the failing ones first. */
export function ScenarioBoard() {
  const all = visibleRows.value;
  const columns = visibleBatches.value.slice(-maxColumns.value);
  if (dashboard.value.rows.length === 0) return null;
  // The page header already describes a single row.
  const isSingleRow = currentFilter.value.scenario !== '' && all.length === 1;
  return (
    <section aria-labelledby="scenarios">
      <h2 id="scenarios">{isSingleRow ? 'Batches' : 'Scenarios'}</h2>
      {all.length === 0 && <p class="lead">No scenario matches the filters.</p>}
      {all.length > 0 && <BoardLegend />}
      {all.length > 0 && (
        <div class={`board ${isSingleRow ? 'one' : ''}`} onKeyDown={moveFocus}>
          {columns.length > 2 && <DayLabels columns={columns} />}
          <ul>
            {all.slice(0, shownRows.value).map((row) => (
              <BoardRow key={row.index} row={row} columns={columns} />
            ))}
          </ul>
        </div>
      )}
      {all.length > shownRows.value && (
        <button
          type="button"
          class="more"
          onClick={() => {
            shownRows.value += 200;
          }}
        >
          Show more ({formatCount(all.length - shownRows.value, 'row')} hidden)
        </button>
      )}
    </section>
  );
}

function BoardLegend() {
  const items = presentStates.value.map((state) => [`part ${state}`, STATE_LABELS[state]] as const);
  return (
    <DashboardLegend items={[...items, ['absent', 'Not in this batch']]}>
      Each bar is one batch of runs, with the newest on the right.
    </DashboardLegend>
  );
}

/** Labels every fifth batch with its day. The other dates are in the tooltips of the cells. */
function DayLabels({ columns }: { readonly columns: readonly number[] }) {
  const step = 5;
  return (
    <div class="days" aria-hidden="true">
      <div class="strip">
        {columns.map((batch, i) => {
          const isLabeled = (columns.length - 1 - i) % step === 0 && i >= 2;
          return (
            <span key={batch} class="day">
              {isLabeled && <span>{formatBatchDay(batch)}</span>}
            </span>
          );
        })}
      </div>
    </div>
  );
}

interface BoardRowProps {
  readonly row: VisibleRow;
  readonly columns: readonly number[];
}

function BoardRow({ row, columns }: BoardRowProps) {
  const { newest } = row;
  const byBatch = new Map(row.cells.map((cell) => [cell.batch, cell]));
  const last = columns.findLast((batch) => byBatch.has(batch));
  return (
    <li class="board-row">
      <h3>
        <a href={rowHref(row)}>{formatScenarioName(row)}</a>
      </h3>
      <div class="strip">
        {columns.map((batch) => {
          const cell = byBatch.get(batch);
          if (cell === undefined) return <span key={batch} class="cell none" />;
          return <BatchTile key={batch} cell={cell} row={row} isFirstStop={batch === last} />;
        })}
      </div>
      <p class="now">
        <span class={`badge ${newest.state}`}>{STATE_LABELS[newest.state]}</span>
        {describeBoardCell(newest)}
        {newest.batch !== visibleBatches.value.at(-1) && (
          <span class="dim"> Last result: {formatBatchName(newest.batch)}.</span>
        )}
      </p>
    </li>
  );
}

interface BatchTileProps {
  readonly cell: BoardCell;
  readonly row: VisibleRow;
  /** Tab stops once in each row, and the arrow keys move on from there. */
  readonly isFirstStop: boolean;
}

/** Shows one batch of a row. It links to the report of a single run, or to the list of several runs. */
function BatchTile({ cell, row, isFirstStop }: BatchTileProps) {
  const { batch, runs, notRun } = cell;
  const [only] = runs;
  const at = dashboard.value.batches[batch] ?? '';
  const { scenario, variant } = { ...currentFilter.value, scenario: row.scenario };
  const list = formatFilterHash({ scenario, variant: variant === '' ? (row.variant[0] ?? '') : variant, batchStart: at }); // prettier-ignore
  const counts = [...groupBy(runs, getRunState)].map(
    ([state, { length }]) => [state, length] as const,
  );
  const all = notRun.length > 0 ? [...counts, ['not-run', notRun.length] as const] : counts;
  const labels = all.map(([state, n]) => {
    const stateLabel = STATE_LABELS[state].toLowerCase();
    return runs.length + notRun.length === 1 ? stateLabel : `${String(n)} ${stateLabel}`;
  });
  const label = `${formatBatchName(batch)}: ${labels.join(', ')}`;
  return (
    <a
      class="cell"
      href={runs.length === 1 ? (only?.href ?? list) : list}
      title={label}
      aria-label={`${formatScenarioName(row)}, ${label}`}
      tabIndex={isFirstStop ? 0 : -1}
      data-batch={batch}
    >
      {all.map(([state, n]) => (
        <span key={state} class={`part ${state}`} style={{ flexGrow: n }} />
      ))}
    </a>
  );
}

const ARROW_STEPS: Readonly<Record<string, readonly [rows: number, batches: number]>> = {
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
};

function moveFocus(event: KeyboardEvent & { readonly currentTarget: HTMLElement }): void {
  const step = ARROW_STEPS[event.key];
  const cell = document.activeElement?.closest<HTMLElement>('a.cell');
  const strip = cell?.closest('.board-row');
  if (step === undefined || cell == null || strip == null) return;
  event.preventDefault();
  const [down, right] = step;
  const strips = [...event.currentTarget.querySelectorAll('.board-row')];
  const next = strips[strips.indexOf(strip) + down];
  const cells = [...(next?.querySelectorAll<HTMLElement>('a.cell') ?? [])];
  const batch = Number(cell.dataset['batch']);
  if (right !== 0) cells[cells.indexOf(cell) + right]?.focus();
  else
    (
      cells.find((candidate) => Number(candidate.dataset['batch']) >= batch) ?? cells.at(-1)
    )?.focus();
}
