import { signal, type Signal } from '@preact/signals';
import { countText, listText } from '../../check/words.ts';
import { measureText } from '../../report/figures.ts';
import type { TrendChange } from '../trends.ts';
import { changeText, inputLabel } from '../what-changed.ts';
import { filter } from './address.ts';
import { history } from './data.ts';
import { Legend } from './legend.tsx';
import { nights, rows, type ShownRow } from './shown.ts';
import { rowHref } from './summary.tsx';
import { Spread, TrendPicture } from './trend-picture.tsx';
import { TrendTable } from './trend-table.tsx';
import { found, keyOf, trendsOf, type MeasureTrend } from './trends-shown.ts';
import { batchName, rowName } from './words.ts';

/** Sets of parameters whose figures are drawn at once. */
const ROWS_AT_ONCE = 3;
const shownRows: Signal<number> = signal(ROWS_AT_ONCE);

function TrendLegend() {
  return (
    <Legend
      items={[
        ['median', 'Median of each batch'],
        ['band', 'Lowest to highest value'],
        ['step', 'Step change'],
        ['dots', 'Runs of the latest batch'],
      ]}
    />
  );
}

/** How the figures of a scenario went; of all of them, those that took another level lately. */
export function Measures() {
  if (filter.value.scenario === '') return <Moved />;
  const own = rows.value.filter(({ measures }) => measures.length > 0);
  if (own.length === 0) return null;
  return (
    <section aria-labelledby="measures">
      <h2 id="measures">Measures</h2>
      <TrendLegend />
      {own.slice(0, shownRows.value).map((row) => (
        <RowMeasures key={row.index} row={row} isNamed={own.length > 1} />
      ))}
      {own.length > shownRows.value && (
        <button
          type="button"
          class="more"
          onClick={() => {
            shownRows.value += ROWS_AT_ONCE;
          }}
        >
          Show more ({countText(own.length - shownRows.value, 'parameter combination')} hidden)
        </button>
      )}
    </section>
  );
}

const MOST_MOVED = 8;
/** What is older has been seen on other mornings. */
const LATELY_NIGHTS = 14;

function Moved() {
  const since = (nights.value.at(-1) ?? 0) - LATELY_NIGHTS;
  const shown = new Set(rows.value.map(({ index }) => index));
  const moved = [...found.value.values()]
    .map(({ trend, changes }) => {
      return { trend, night: trend.points[changes.at(-1)?.index ?? -1]?.night ?? -1 };
    })
    .filter(({ trend, night }) => night >= 0 && night > since && shown.has(trend.row.index))
    .sort((a, b) => b.night - a.night);
  const last = new Map(
    moved.map((one) => [`${String(one.trend.row.index)} ${one.trend.name}`, one]),
  );
  if (last.size === 0) return null;
  return (
    <section aria-labelledby="moved">
      <h2 id="moved">Measures that changed recently</h2>
      <TrendLegend />
      <ul class="measures">
        {[...last.values()].slice(0, MOST_MOVED).map(({ trend }) => (
          <Measure key={keyOf(trend)} trend={trend} isNamed />
        ))}
      </ul>
      {last.size > MOST_MOVED && (
        <p class="hint">
          {countText(last.size - MOST_MOVED, 'more measure')} changed. Choose a scenario to see all
          of its measures.
        </p>
      )}
    </section>
  );
}

function RowMeasures({ row, isNamed }: { readonly row: ShownRow; readonly isNamed: boolean }) {
  const all = trendsOf(row);
  const isStill = ({ points }: MeasureTrend): boolean => {
    const first = points[0]?.min;
    return points.length > 1 && points.every(({ min, max }) => min === first && max === first);
  };
  const moving = all.filter((trend) => trend.points.length > 0 && !isStill(trend));
  const still = all.filter(isStill);
  const unknown = all.filter(({ points }) => points.length === 0);
  return (
    <>
      {isNamed && <h3>{rowName(row)}</h3>}
      {moving.length > 0 && (
        <ul class="measures">
          {moving.map((trend) => (
            <Measure key={trend.name} trend={trend} />
          ))}
        </ul>
      )}
      {still.length > 0 && (
        <p class="hint">
          Same value in every run:{' '}
          {listText(
            still.map(({ name, unit, points }) => `${name} = ${figure(points[0]?.median, unit)}`),
          )}
          .
        </p>
      )}
      {unknown.length > 0 && (
        <p class="hint">No numeric value: {listText(unknown.map(({ name }) => name))}.</p>
      )}
    </>
  );
}

function figure(value: number | undefined, unit: string): string {
  return measureText({ value: value ?? null, unit });
}

interface MeasureProps {
  readonly trend: MeasureTrend;
  /** with its scenario */
  readonly isNamed?: boolean;
}

/** Older ones have been read. */
const MOST_CHANGES = 3;

function Measure({ trend, isNamed = false }: MeasureProps) {
  const { row, name, unit, points } = trend;
  const changes = found.value.get(keyOf(trend))?.changes ?? [];
  const [previous, newest] = [points.at(-2), points.at(-1)];
  if (newest === undefined) return null;
  const marked = changes.map((change, i) => ({ change, mark: i + 1 }));
  return (
    <li class="measure">
      <h3>
        {isNamed && (
          <a class="owner" href={rowHref(history.value.rows[row.index] ?? row)}>
            {rowName(row)}
          </a>
        )}
        {name}
      </h3>
      <p class="figures">
        <strong>
          <span class="dim">latest </span>
          {figure(newest.median, unit)}
        </strong>
        {newest.min !== newest.max && (
          <span class="dim">
            {figure(newest.min, unit)} to {figure(newest.max, unit)}
          </span>
        )}
        {previous !== undefined && (
          <span class="dim previous">previous {figure(previous.median, unit)}</span>
        )}
      </p>
      <TrendPicture trend={trend} changes={changes} />
      <Spread point={newest} points={points} />
      {marked.length > 0 && (
        <ol class="changes">
          {marked
            .slice(-MOST_CHANGES)
            .reverse()
            .map(({ change, mark }) => (
              <li key={mark}>
                <span class="mark-number">{mark}</span>{' '}
                {batchName(points[change.index]?.night ?? -1)}: {figure(change.from, unit)} →{' '}
                {figure(change.to, unit)}. {changedText(change.what)}
              </li>
            ))}
        </ol>
      )}
      {points.length > 1 && <TrendTable trend={trend} />}
    </li>
  );
}

function changedText({ changes, unknown }: TrendChange['what']): string {
  const changed =
    changes.length === 0
      ? 'No recorded input changed at that time.'
      : `Changed at the same time: ${listText(changes.map(changeText))}.`;
  return unknown.length === 0
    ? changed
    : `${changed} Not recorded: ${listText(unknown.map(inputLabel))}.`;
}
