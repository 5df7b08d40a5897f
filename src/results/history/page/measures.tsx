import { signal, type Signal } from '@preact/signals';
import { formatCount, formatList } from '../../../base/text/format.ts';
import { sum } from '../../../base/collections/lists.ts';
import type { TrendChange } from '../trends.ts';
import { formatInputChange, getInputLabel } from '../compare/input-changes.ts';
import { LazyDetails, ShowMoreButton } from './controls.tsx';
import { currentFilter } from './filter-state.ts';
import { dashboard, getRowHref } from './data.ts';
import { DashboardLegend } from './legend.tsx';
import { visibleBatches, visibleRows, type VisibleRow } from './filtered-data.ts';
import { SeedSpread, TrendChart } from './trend-chart.tsx';
import { detectedChanges, getTrendKey, buildRowTrends, type MeasureTrend } from './visible-trends.ts';
import { formatBatchName, formatMeasureValue } from './labels.ts';
import { formatScenarioName } from '../compare/comparison.ts';

const COLUMNS = ['Batch', 'Median', 'Lowest', 'Highest', 'Runs'];

/** Shows the values of a trend chart, newest first. */
function TrendTable({ trend: { unit, points } }: { readonly trend: MeasureTrend }) {
  return (
    <table>
      <thead>
        <tr>
          {COLUMNS.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {points.toReversed().map(({ batch, median, min, max, values }) => (
          <tr key={batch}>
            <th scope="row">{formatBatchName(batch)}</th>
            {[median, min, max].map((value, i) => (
              <td key={i}>{formatMeasureValue(value, unit)}</td>
            ))}
            <td>{values.length}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** The number of parameter combinations whose measures are shown at a time. */
const ROWS_PER_PAGE = 3;
const rowLimit: Signal<number> = signal(ROWS_PER_PAGE);

function TrendLegend() {
  return (
    <DashboardLegend
      items={[
        ['median', 'Median of each batch'],
        ['band', 'Lowest to highest value'],
        ['step', 'Step change'],
        ['dots', 'Runs of the latest batch'],
      ]}
    />
  );
}

/**
 * Shows the trends of the selected scenario. Without a selection, shows the measures that recently had a step change.
 */
export function TrendsSection() {
  if (currentFilter.value.scenario === '') return <RecentChanges />;
  const rowsWithMeasures = visibleRows.value.filter(({ measures }) => measures.length > 0);
  if (rowsWithMeasures.length === 0) return null;
  return (
    <section aria-labelledby="measures">
      <h2 id="measures">Measures</h2>
      <TrendLegend />
      {rowsWithMeasures.slice(0, rowLimit.value).map((row) => (
        <RowMeasures key={row.index} row={row} showHeading={rowsWithMeasures.length > 1} />
      ))}
      <ShowMoreButton
        hiddenCount={rowsWithMeasures.length - rowLimit.value}
        noun="parameter combination"
        onClick={() => (rowLimit.value += ROWS_PER_PAGE)}
      />
    </section>
  );
}

const MAX_RECENT_CHANGES = 8;
/** A change counts as recent if it happened within this many batches. */
const RECENT_BATCHES = 14;

function RecentChanges() {
  const recentAfterBatch = (visibleBatches.value.at(-1) ?? 0) - RECENT_BATCHES;
  const visibleRowIndexes = new Set(visibleRows.value.map(({ index }) => index));
  const recent = [...detectedChanges.value.values()]
    .map(({ trend, changes }) => {
      const lastChangedPoint = trend.points[changes.at(-1)?.index ?? -1];
      return { trend, batch: lastChangedPoint?.batch ?? -1 };
    })
    .filter(({ trend, batch }) => batch >= 0 && batch > recentAfterBatch && visibleRowIndexes.has(trend.row.index))
    .sort((a, b) => b.batch - a.batch);
  const changeByMeasure = new Map(recent.map((item) => [`${item.trend.row.index} ${item.trend.name}`, item]));
  if (changeByMeasure.size === 0) return null;
  return (
    <section aria-labelledby="moved">
      <h2 id="moved">Measures that changed recently</h2>
      <TrendLegend />
      <ul class="measures">
        {[...changeByMeasure.values()].slice(0, MAX_RECENT_CHANGES).map(({ trend }) => (
          <TrendCard key={getTrendKey(trend)} trend={trend} showScenarioName />
        ))}
      </ul>
      {changeByMeasure.size > MAX_RECENT_CHANGES && (
        <p class="hint">
          {formatCount(changeByMeasure.size - MAX_RECENT_CHANGES, 'more measure')} changed. Choose a scenario to see all
          of its measures.
        </p>
      )}
    </section>
  );
}

function RowMeasures({ row, showHeading }: { readonly row: VisibleRow; readonly showHeading: boolean }) {
  const trends = buildRowTrends(row);
  const isConstant = ({ points }: MeasureTrend): boolean => {
    const first = points[0]?.min;
    return points.length > 1 && points.every(({ min, max }) => min === first && max === first);
  };
  const varying = trends.filter((trend) => trend.points.length > 0 && !isConstant(trend));
  const constant = trends.filter(isConstant);
  const unknown = trends.filter(({ points }) => points.length === 0);
  return (
    <>
      {showHeading && <h3>{formatScenarioName(row)}</h3>}
      {varying.length > 0 && (
        <ul class="measures">
          {varying.map((trend) => (
            <TrendCard key={trend.name} trend={trend} />
          ))}
        </ul>
      )}
      {constant.length > 0 && (
        <p class="hint">
          Same value in every run:{' '}
          {formatList(
            constant.map(({ name, unit, points }) => `${name} = ${formatMeasureValue(points[0]?.median, unit)}`),
          )}
          .
        </p>
      )}
      {unknown.length > 0 && <p class="hint">No numeric value: {formatList(unknown.map(({ name }) => name))}.</p>}
    </>
  );
}

interface TrendCardProps {
  readonly trend: MeasureTrend;
  readonly showScenarioName?: boolean;
}

/** Only the newest changes are listed. */
const MAX_CHANGES = 3;

function TrendCard({ trend, showScenarioName = false }: TrendCardProps) {
  const { row, name, unit, points } = trend;
  const changes = detectedChanges.value.get(getTrendKey(trend))?.changes ?? [];
  const [previous, newest] = [points.at(-2), points.at(-1)];
  if (newest === undefined) return null;
  const numberedChanges = changes.map((change, i) => ({ change, mark: i + 1 }));
  const format = (value: number): string => formatMeasureValue(value, unit);
  return (
    <li class="measure">
      <h3>
        {showScenarioName && (
          <a class="owner" href={getRowHref(dashboard.value.rows[row.index] ?? row)}>
            {formatScenarioName(row)}
          </a>
        )}
        {name}
      </h3>
      <p class="latest-values">
        <strong>
          <span class="dim">{newest.min === newest.max ? 'latest' : 'latest median'} </span>
          {format(newest.median)}
        </strong>
        {newest.min !== newest.max && (
          <span class="dim">
            {format(newest.min)} to {format(newest.max)}, mean {format(sum(newest.values) / newest.values.length)}
          </span>
        )}
        {previous !== undefined && <span class="dim previous">previous {format(previous.median)}</span>}
      </p>
      <TrendChart trend={trend} changes={changes} />
      <SeedSpread point={newest} points={points} />
      {numberedChanges.length > 0 && (
        <ol class="changes">
          {numberedChanges
            .slice(-MAX_CHANGES)
            .reverse()
            .map(({ change, mark }) => (
              <li key={mark}>
                <span class="mark-number">{mark}</span> {formatBatchName(points[change.index]?.batch ?? -1)}:{' '}
                {format(change.from)} → {format(change.to)}. {describeChangedInputs(change.inputs)}
              </li>
            ))}
        </ol>
      )}
      {points.length > 1 && (
        <LazyDetails class="values" summary={`Values of ${points.length} batches`}>
          <TrendTable trend={trend} />
        </LazyDetails>
      )}
    </li>
  );
}

function describeChangedInputs({ changes, unknown }: TrendChange['inputs']): string {
  const changed =
    changes.length === 0
      ? 'No recorded input changed at that time.'
      : `Changed at the same time: ${formatList(changes.map(formatInputChange))}.`;
  return unknown.length === 0 ? changed : `${changed} Not recorded: ${formatList(unknown.map(getInputLabel))}.`;
}
