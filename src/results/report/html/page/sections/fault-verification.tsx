import { formatCount } from '../../../../../base/text/format.ts';
import {
  getRelevantMeasurements,
  getSampleFrameCount,
  formatConfiguredEffect,
  formatMeasuredEffect,
} from '../../../sections/fault-measurements.ts';
import { formatSpanMs } from '../../../format-values.ts';
import type { ReportDose, ReportFault } from '../../../report.ts';
import { formatEffectName, formatVerificationResult } from '../../../verification-labels.ts';
import { CollapsedSection } from '../controls/collapsed-section.tsx';
import { numberColumn, ScrollingTable } from '../controls/scrolling-table.tsx';
import { data, focusSpan } from '../state/state.ts';
import { VERIFICATION_LABELS } from '../controls/labels.ts';

const NUMBER_COLUMNS = ['Configured', 'Measured', 'Packets'].map(numberColumn);
const COLUMNS = ['Fault', 'When', 'Direction', 'Effect', ...NUMBER_COLUMNS, 'Result'];

/** Shows the configured and the measured effect of each fault, by direction. */
export function FaultVerificationSection() {
  const { report } = data;
  if (report.faults.length === 0) return null;
  const result = data.isInProgress === true ? ' so far' : `: ${VERIFICATION_LABELS[report.dose.outcome]}`;
  return (
    <CollapsedSection
      id="dose"
      class="fault-verification"
      title="Fault verification"
      summary={`${formatCount(report.faults.length, 'fault')}${result}`}
    >
      <p class="lead">chaos measures the effect of each fault and compares it with the configured value.</p>
      <ScrollingTable label="Configured and measured faults" class="stacked" columns={COLUMNS}>
        {report.faults.flatMap(renderFaultRows)}
      </ScrollingTable>
    </CollapsedSection>
  );
}

function renderFaultRows(fault: ReportFault) {
  const measurements = getRelevantMeasurements(fault);
  const rows = measurements.length === 0 ? [undefined] : measurements;
  return rows.map((measurement, i) => (
    <tr key={`${fault.id} ${i}`} class={i === 0 ? 'first' : ''}>
      {i === 0 && (
        <>
          <th scope="rowgroup" rowSpan={rows.length}>
            <span class="fault-id">{fault.id}</span>
            <span class="subtext">
              {fault.asked.startsWith(fault.kind) ? fault.asked : `${fault.kind}: ${fault.asked}`}
            </span>
          </th>
          <td rowSpan={rows.length} data-label="When">
            <FaultTime fault={fault} />
          </td>
        </>
      )}
      {measurement === undefined ? (
        <td colSpan={6}>
          {/* The text of an injected fault already names its node. */}
          {fault.startMs === null ? `${fault.target}: ` : ''}
          {fault.measured}
        </td>
      ) : (
        <MeasurementCells measurement={measurement} fault={fault} />
      )}
    </tr>
  ));
}

function MeasurementCells({ measurement, fault }: { readonly measurement: ReportDose; readonly fault: ReportFault }) {
  return (
    <>
      <td class="direction" data-label="Direction">
        {measurement.way}
      </td>
      <td data-label="Effect">{formatEffectName(measurement)}</td>
      <td class="num" data-label="Configured">
        {formatConfiguredEffect(measurement, fault)}
      </td>
      <td class="num" data-label="Measured">
        {formatMeasuredEffect(measurement)}
      </td>
      <td class="num" data-label="Packets">
        {getSampleFrameCount(measurement)}
      </td>
      <td class={`result ${measurement.judged}`} data-label="Result">
        {formatVerificationResult(measurement)}
      </td>
    </>
  );
}

function FaultTime({ fault }: { readonly fault: ReportFault }) {
  const { startMs, endMs } = fault;
  if (startMs === null || endMs === null) return <>not injected</>;
  const span = { fromMs: startMs, toMs: endMs };
  return (
    <button type="button" class="link" onClick={() => focusSpan(span, `fault ${fault.id}: ${fault.asked}`)}>
      {formatSpanMs(span)}
    </button>
  );
}
