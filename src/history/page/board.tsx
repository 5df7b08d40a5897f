import { signal, type Signal } from '@preact/signals';
import { countText } from '../../check/words.ts';
import { groupBy } from '../../group-by.ts';
import { stateOf, type Cell } from '../board.ts';
import { filter, hrefOf } from './address.ts';
import { history, states } from './data.ts';
import { Legend } from './legend.tsx';
import { nights, rows, type ShownRow } from './shown.ts';
import { cellText, rowHref } from './summary.tsx';
import { batchName, dayOf, rowName, STATE_WORDS } from './words.ts';

/** Rows that are drawn at once; others follow when somebody asks for them. */
const ROWS_AT_ONCE = 60;
const shownRows: Signal<number> = signal(ROWS_AT_ONCE);
/** As many nights as the window has room for. */
const room: Signal<number> = signal(roomNow());
window.addEventListener('resize', () => {
  room.value = roomNow();
});

function roomNow(): number {
  const width = document.documentElement.clientWidth;
  if (width < 720) return Math.floor((width - 58) / 15);
  return Math.max(12, Math.floor((Math.min(width, 1800) - 64) * 0.4 / 15)); // prettier-ignore
}

/** Scenarios from night to night, those that fail first. */
export function Board() {
  const all = rows.value;
  const columns = nights.value.slice(-room.value);
  if (history.value.rows.length === 0) return null;
  // what it says stands above already
  const isOne = filter.value.scenario !== '' && all.length === 1;
  return (
    <section aria-labelledby="scenarios">
      <h2 id="scenarios">{isOne ? 'Batches' : 'Scenarios'}</h2>
      {all.length === 0 && <p class="lead">No scenario matches the filters.</p>}
      {all.length > 0 && <BoardLegend />}
      {all.length > 0 && (
        <div class={`board ${isOne ? 'one' : ''}`} onKeyDown={moveInBoard}>
          {columns.length > 2 && <Days columns={columns} />}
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
          Show more ({countText(all.length - shownRows.value, 'row')} hidden)
        </button>
      )}
    </section>
  );
}

function BoardLegend() {
  const items = states.value.map((state) => [`part ${state}`, STATE_WORDS[state]] as const);
  return (
    <Legend items={[...items, ['absent', 'Not in this batch']]}>
      Each bar is one batch of runs, with the newest on the right.
    </Legend>
  );
}

/** A day above each seventh night or so: the others are said by their cells. */
function Days({ columns }: { readonly columns: readonly number[] }) {
  const step = 5;
  return (
    <div class="days" aria-hidden="true">
      <div class="strip">
        {columns.map((night, i) => {
          const isSaid = (columns.length - 1 - i) % step === 0 && i >= 2;
          return (
            <span key={night} class="day">
              {isSaid && <span>{dayOf(night)}</span>}
            </span>
          );
        })}
      </div>
    </div>
  );
}

interface BoardRowProps {
  readonly row: ShownRow;
  readonly columns: readonly number[];
}

function BoardRow({ row, columns }: BoardRowProps) {
  const { newest } = row;
  const byNight = new Map(row.cells.map((cell) => [cell.night, cell]));
  const last = columns.findLast((night) => byNight.has(night));
  return (
    <li class="board-row">
      <h3>
        <a href={rowHref(row)}>{rowName(row)}</a>
      </h3>
      <div class="strip">
        {columns.map((night) => {
          const cell = byNight.get(night);
          if (cell === undefined) return <span key={night} class="cell none" />;
          return <Tile key={night} cell={cell} row={row} isFirstStop={night === last} />;
        })}
      </div>
      <p class="now">
        <span class={`badge ${newest.state}`}>{STATE_WORDS[newest.state]}</span>
        {cellText(newest)}
        {newest.night !== nights.value.at(-1) && (
          <span class="dim"> Last result: {batchName(newest.night)}.</span>
        )}
      </p>
    </li>
  );
}

interface TileProps {
  readonly cell: Cell;
  readonly row: ShownRow;
  /** Tab stops once in each row; arrows go on from there */
  readonly isFirstStop: boolean;
}

/** A night of a row: of one run its report, of several their list. */
function Tile({ cell, row, isFirstStop }: TileProps) {
  const { night, runs, notRun } = cell;
  const [only] = runs;
  const at = history.value.nights[night] ?? '';
  const { scenario, variant } = { ...filter.value, scenario: row.scenario };
  const list = hrefOf({ scenario, variant: variant === '' ? (row.variant[0] ?? '') : variant, night: at }); // prettier-ignore
  const counts = [...groupBy(runs, stateOf)].map(([state, { length }]) => [state, length] as const);
  const all = notRun.length > 0 ? [...counts, ['not-run', notRun.length] as const] : counts;
  const words = all.map(([state, n]) => {
    const word = STATE_WORDS[state].toLowerCase();
    return runs.length + notRun.length === 1 ? word : `${String(n)} ${word}`;
  });
  const said = `${batchName(night)}: ${words.join(', ')}`;
  return (
    <a
      class="cell"
      href={runs.length === 1 ? (only?.href ?? list) : list}
      title={said}
      aria-label={`${rowName(row)}, ${said}`}
      tabIndex={isFirstStop ? 0 : -1}
      data-night={night}
    >
      {all.map(([state, n]) => (
        <span key={state} class={`part ${state}`} style={{ flexGrow: n }} />
      ))}
    </a>
  );
}

const STEPS: Readonly<Record<string, readonly [rows: number, nights: number]>> = {
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
};

function moveInBoard(event: KeyboardEvent & { readonly currentTarget: HTMLElement }): void {
  const step = STEPS[event.key];
  const cell = document.activeElement?.closest<HTMLElement>('a.cell');
  const strip = cell?.closest('.board-row');
  if (step === undefined || cell == null || strip == null) return;
  event.preventDefault();
  const [down, right] = step;
  const strips = [...event.currentTarget.querySelectorAll('.board-row')];
  const next = strips[strips.indexOf(strip) + down];
  const cells = [...(next?.querySelectorAll<HTMLElement>('a.cell') ?? [])];
  const night = Number(cell.dataset['night']);
  if (right !== 0) cells[cells.indexOf(cell) + right]?.focus();
  else (cells.find((one) => Number(one.dataset['night']) >= night) ?? cells.at(-1))?.focus();
}
