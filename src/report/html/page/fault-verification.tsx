import { formatVerificationValue } from '../../../check/format-verification.ts';
import { formatCount } from '../../../check/format.ts';
import {
  relevantMeasurements,
  sampleFrameCount,
  formatMeasuredEffect,
} from '../../fault-measurements.ts';
import { formatSpanMs } from '../../format-values.ts';
import type { ReportDose, ReportFault } from '../../report.ts';
import { formatEffectName, formatVerificationResult } from '../../verification-labels.ts';
import { CollapsedSection } from './collapsed-section.tsx';
import { data, focusSpan } from './state.ts';
import { VERIFICATION_LABELS } from './labels.ts';

/** Shows the configured and the measured effect of each fault, by direction. */
export function FaultVerificationSection() {
  const { report } = data;
  if (report.faults.length === 0) return null;
  const result =
    data.isInProgress === true ? ' so far' : `: ${VERIFICATION_LABELS[report.dose.outcome]}`;
  return (
    <CollapsedSection
      id="dose"
      class="dose"
      title="Fault verification"
      summary={`${formatCount(report.faults.length, 'fault')}${result}`}
    >
      <p class="lead">
        chaos measures the effect of each fault and compares it with the configured value.
      </p>
      <div class="scroll" tabIndex={0} role="group" aria-label="Configured and measured faults">
        <table class="stacked">
          <thead>
            <tr>
              <th scope="col">Fault</th>
              <th scope="col">When</th>
              <th scope="col">Direction</th>
              <th scope="col">Effect</th>
              <th scope="col" class="num">
                Configured
              </th>
              <th scope="col" class="num">
                Measured
              </th>
              <th scope="col" class="num">
                Packets
              </th>
              <th scope="col">Result</th>
            </tr>
          </thead>
          <tbody>{report.faults.flatMap((fault) => renderFaultRows(fault))}</tbody>
        </table>
      </div>
    </CollapsedSection>
  );
}

function renderFaultRows(fault: ReportFault) {
  const counted = relevantMeasurements(fault);
  const doses = counted.length === 0 ? [undefined] : counted;
  return doses.map((dose, i) => (
    <tr key={`${fault.id} ${String(i)}`} class={i === 0 ? 'first' : ''}>
      {i === 0 && (
        <>
          <th scope="rowgroup" rowSpan={doses.length}>
            <span class="fault-id">{fault.id}</span>
            <span class="fault-kind">
              {fault.asked.startsWith(fault.kind) ? fault.asked : `${fault.kind}: ${fault.asked}`}
            </span>
          </th>
          <td rowSpan={doses.length} data-label="When">
            <FaultTime fault={fault} />
          </td>
        </>
      )}
      {dose === undefined ? (
        <td colSpan={6}>
          {/* The measured text of a node fault already names the node. */}
          {fault.measured.startsWith('not ') ? `${fault.target}: ` : ''}
          {fault.measured}
        </td>
      ) : (
        <MeasurementCells dose={dose} />
      )}
    </tr>
  ));
}

function MeasurementCells({ dose }: { readonly dose: ReportDose }) {
  return (
    <>
      <td class="direction" data-label="Direction">
        {dose.way}
      </td>
      <td data-label="Effect">{formatEffectName(dose)}</td>
      <td class="num" data-label="Configured">
        {formatVerificationValue(dose.quantity, dose.asked)}
      </td>
      <td class="num" data-label="Measured">
        {formatMeasuredEffect(dose)}
      </td>
      <td class="num" data-label="Packets">
        {sampleFrameCount(dose)}
      </td>
      <td class={`result ${dose.judged}`} data-label="Result">
        {formatVerificationResult(dose)}
      </td>
    </>
  );
}

function FaultTime({ fault }: { readonly fault: ReportFault }) {
  const { startMs, endMs } = fault;
  if (startMs === null || endMs === null) return <>not injected</>;
  const span = { fromMs: startMs, toMs: endMs };
  return (
    <button
      type="button"
      class="link"
      onClick={() => {
        focusSpan(span, `fault ${fault.id}: ${fault.asked}`);
      }}
    >
      {formatSpanMs(span)}
    </button>
  );
}
