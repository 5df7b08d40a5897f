import { formatCount } from '../../../../../base/text/format.ts';
import { unique } from '../../../../../base/collections/lists.ts';
import { formatResolution, formatValueOrBound } from '../../../format-values.ts';
import { buildMeasureGrid, type MeasureGrid, type MeasureRow } from '../../../batch/measure-grid.ts';
import type { ReportMeasure } from '../../../report.ts';
import { CollapsedSection } from '../controls/collapsed-section.tsx';
import { numberColumn, ScrollingTable } from '../controls/scrolling-table.tsx';
import { data } from '../state/state.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';

function distinctNotes(measures: readonly ReportMeasure[]): readonly string[] {
  return unique(measures.flatMap((measure) => measure.notes));
}

/** Shows each measure with its resolution and sample count. */
export function MeasuresSection() {
  const { measures } = data.report;
  if (measures.length === 0) return null;
  const grid = buildMeasureGrid(measures);
  const notes = distinctNotes(measures);
  return (
    <CollapsedSection id="measures" title="Measures" summary={formatCount(measures.length, 'value')}>
      <p class="lead">Below each value: its uncertainty (±) and the number of samples or episodes (n).</p>
      {grid.rows.length > 0 && <MeasuresByStep grid={grid} />}
      {grid.ungroupedMeasures.length > 0 && <OtherMeasures measures={grid.ungroupedMeasures} />}
      {notes.length > 0 && (
        <ol class="footnotes">
          {notes.map((note) => (
            <li key={note}>{note}</li>
          ))}
        </ol>
      )}
    </CollapsedSection>
  );
}

function MeasuresByStep({ grid }: { readonly grid: MeasureGrid }) {
  const columns = ['Measure by step', ...grid.steps.map(numberColumn)];
  return (
    <ScrollingTable label="Measures by step" class="stacked" columns={columns}>
      {grid.rows.map((row) => (
        <tr key={row.name}>
          <MeasureName measure={row} />
          {row.cells.map((measure, i) => (
            <td class="num" key={grid.steps[i]} data-label={grid.steps[i]}>
              {measure !== undefined && <MeasureCell measure={measure} />}
            </td>
          ))}
        </tr>
      ))}
    </ScrollingTable>
  );
}

function OtherMeasures({ measures }: { readonly measures: readonly ReportMeasure[] }) {
  return (
    <ScrollingTable label="Measured values" class="stacked" columns={['Measure', 'Window', numberColumn('Value')]}>
      {measures.map((measure) => (
        <tr key={measure.name}>
          <MeasureName measure={measure} />
          <td class="dim" data-label="Window">
            {measure.window}
          </td>
          <td class="num" data-label="Value">
            <MeasureCell measure={measure} />
          </td>
        </tr>
      ))}
    </ScrollingTable>
  );
}

function MeasureName({ measure }: { readonly measure: Pick<MeasureRow, 'name' | 'form' | 'text'> }) {
  return (
    <th scope="row">
      {measure.name}
      <span class="subtext">
        {measure.form}: {measure.text}
      </span>
    </th>
  );
}

function MeasureCell({ measure }: { readonly measure: ReportMeasure }) {
  const resolution = formatResolution(measure);
  const notes = distinctNotes(data.report.measures);
  return (
    <>
      <span class="value">{withNonBreakingUnits(formatValueOrBound(measure))}</span>
      {measure.notes.length > 0 && <sup>{measure.notes.map((note) => notes.indexOf(note) + 1).join(', ')}</sup>}
      <span class="subtext">
        {resolution !== '' && `${resolution}, `}n = {measure.n}
      </span>
    </>
  );
}
