import { formatMargin } from '../../../format-values.ts';
import type { ReportCheck } from '../../../report.ts';
import { BudgetMeter } from './budget-meter.tsx';
import { EventChain } from './chain.tsx';
import { ViolationButtons, WindowStrip } from './check-window.tsx';
import { withNonBreakingUnits } from '../controls/labels.ts';
import { SourceExcerpt } from '../sections/scenario.tsx';
import { data } from '../state/state.ts';

const OUTCOME_LABELS = {
  fail: 'Failed',
  inconclusive: 'Inconclusive',
  known: 'Expected failure',
  pass: 'Passed',
  pending: 'Pending',
} as const;

interface CheckRowProps {
  readonly check: ReportCheck;
  readonly isOpenAtFirst: boolean;
}

/** Shows a check on one line, which opens to its source and its events. */
export function CheckRow({ check, isOpenAtFirst }: CheckRowProps) {
  const { condition = '', lines = [], limit } = data.checkSources[data.report.checks.indexOf(check)] ?? {};
  const outcome = data.isInProgress === true && check.outcome === 'inconclusive' ? 'pending' : check.outcome;
  return (
    <li class={`check ${outcome}`}>
      <details class={outcome === 'pass' ? undefined : 'print-open'} open={isOpenAtFirst}>
        <summary>
          <span class={`badge ${outcome}`}>{OUTCOME_LABELS[outcome]}</span>
          <span class="check-title">
            <span class="check-name">{check.name}</span> {condition !== '' && <code>{condition}</code>}
          </span>
          <span class="check-values">
            {check.budget.map((use) => (
              <BudgetMeter key={use.of} use={use} outcome={outcome} />
            ))}
            {check.budget.length === 0 && (
              <span class="check-observed">
                {withNonBreakingUnits(`${check.observed}${limit === undefined ? '' : ` (limit ${limit})`}`)}
              </span>
            )}
          </span>
        </summary>
        <div class="check-body">
          <div>
            <CheckText check={check} />
            {check.chain !== undefined && <SourceExcerpt ranges={lines} />}
          </div>
          <div>
            {check.chain === undefined ? <SourceExcerpt ranges={lines} /> : <EventChain chain={check.chain} />}
            <PacketExcerpt check={check} />
          </div>
        </div>
      </details>
    </li>
  );
}

function CheckText({ check }: { readonly check: ReportCheck }) {
  // The margin of an inconclusive check would suggest a result.
  const margin = check.outcome === 'inconclusive' ? '' : formatMargin(check.margin);
  return (
    <>
      <p class="expected">
        <span class="dim">Expected:</span> {withNonBreakingUnits(check.expected)}
      </p>
      <p class="observed">
        <span class="dim">Observed:</span> {withNonBreakingUnits(check.observed)}{' '}
        {margin !== '' && <span class="margin">(margin: {withNonBreakingUnits(margin)})</span>}
      </p>
      {check.notes.map((note) => (
        <p class="note" key={note}>
          {withNonBreakingUnits(note)}
        </p>
      ))}
      <div class="check-times">
        <WindowStrip check={check} />
        <ViolationButtons check={check} />
      </div>
    </>
  );
}

function PacketExcerpt({ check: { excerpt, excerptMarks: marks } }: { readonly check: ReportCheck }) {
  if (marks === undefined) return null;
  return (
    <details class="excerpt">
      <summary>Packets and signals around the violation</summary>
      <pre>
        {excerpt.map((line, i) => (
          <span key={i} class={i === marks.violation ? 'violation-start' : marks.lost.includes(i) ? 'lost' : ''}>
            {`${line}\n`}
          </span>
        ))}
      </pre>
    </details>
  );
}
