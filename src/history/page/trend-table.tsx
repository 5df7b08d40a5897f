import { useSignal } from '@preact/signals';
import { formatMeasure } from '../../report/format-values.ts';
import type { MeasureTrend } from './visible-trends.ts';
import { formatBatchName } from './labels.ts';

const COLUMNS = ['Median', 'Lowest', 'Highest', 'Runs'];

/** Shows the values of a trend chart, newest first. The rows are created only when the table is opened. */
export function TrendTable({ trend: { unit, points } }: { readonly trend: MeasureTrend }) {
  const isOpen = useSignal(false);
  return (
    <details
      class="values"
      onToggle={(event) => {
        isOpen.value = event.currentTarget.open;
      }}
    >
      <summary>Values of {points.length} batches</summary>
      {isOpen.value && (
        <table>
          <thead>
            <tr>
              <th scope="col">Batch</th>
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
                  <td key={i}>{formatMeasure({ value, unit })}</td>
                ))}
                <td>{values.length}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </details>
  );
}
