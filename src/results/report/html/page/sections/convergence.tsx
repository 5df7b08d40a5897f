import { useSignal } from '@preact/signals';
import { maxOf } from '../../../../../base/collections/lists.ts';
import { formatCount } from '../../../../../base/text/format.ts';
import {
  getConvergenceNotes,
  formatConvergenceEvent,
  formatFirstRouteTime,
  formatFullConvergence,
  formatRoutingImpact,
  formatFlowLoss,
  getPhaseDurations,
  formatPhases,
  STAGE_LABELS,
} from '../../../format-convergence.ts';
import { formatMs } from '../../../format-values.ts';
import type { ReportConvergenceEvent, ReportFlow, ReportPhase, ReportTables } from '../../../report.ts';
import { CollapsedSection } from '../controls/collapsed-section.tsx';
import { isPrinting } from '../state/printing.ts';
import { ScrollingTable } from '../controls/scrolling-table.tsx';
import { data } from '../state/state.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';

/** The number of items that are shown until the reader expands the list. */
const INITIAL_EVENTS = 4;
const INITIAL_NODES = 1;

/** Shows how long flows and forwarding tables took to converge after each fault start or end, split into phases. */
export function Convergence() {
  const isExpanded = useSignal(false);
  const { convergence } = data.report;
  if (convergence === undefined) return null;
  const { events } = convergence;
  const shown = isExpanded.value || isPrinting.value ? events : events.slice(0, INITIAL_EVENTS);
  return (
    <CollapsedSection
      id="convergence"
      class="convergence"
      title="Convergence"
      summary={`rerouting times for ${formatCount(events.length, 'event')}`}
    >
      <p class="lead">
        Phases, each named after the event that ends it:{' '}
        {Object.entries(STAGE_LABELS).map(([stage, label]) => (
          <span key={stage} class="phase-key">
            <i class={`phase-${stage}`} /> {label}
          </span>
        ))}
      </p>
      {shown.map((event) => (
        <EventTable key={event.span.fromMs} {...event} />
      ))}
      {shown.length < events.length && (
        <button type="button" onClick={() => (isExpanded.value = true)}>
          Show all {events.length} events
        </button>
      )}
      {getConvergenceNotes(convergence).map((note) => (
        <p key={note} class="hint">
          {withNonBreakingUnits(note)}
        </p>
      ))}
    </CollapsedSection>
  );
}

function EventTable(event: ReportConvergenceEvent) {
  const { flows, tables } = event;
  const scaleMs = Math.max(
    maxOf(flows.map(({ fullMs }) => fullMs ?? 0)),
    maxOf(tables.map(({ nodes }) => nodes[0]?.lastMs ?? 0)),
  );
  const title = formatConvergenceEvent(event);
  const columns = [withNonBreakingUnits(title), 'Loss of connectivity', 'First route', 'Full convergence', 'Phases'];
  return (
    <ScrollingTable label={title} class="stacked" columns={columns}>
      {flows.map((flow) => (
        <FlowRow key={flow.name} flow={flow} event={event} scaleMs={scaleMs} />
      ))}
      {tables.map((routeTables) => (
        <ForwardingTableRows key={routeTables.name} tables={routeTables} event={event} scaleMs={scaleMs} />
      ))}
    </ScrollingTable>
  );
}

interface ConvergenceRowProps {
  readonly event: ReportConvergenceEvent;
  readonly scaleMs: number;
}

interface FullConvergenceCellProps {
  readonly convergence: ReportFlow | ReportTables;
  readonly event: ReportConvergenceEvent;
}

function FullConvergenceCell({ convergence, event }: FullConvergenceCellProps) {
  const isExplanation = convergence.outcome === 'no-reroute' || convergence.outcome === 'too-early';
  return (
    <td class={isExplanation ? 'explanation' : 'value'} data-label="Full convergence">
      {formatFullConvergence(convergence, event)}
    </td>
  );
}

function FlowRow({ flow, event, scaleMs }: ConvergenceRowProps & { flow: ReportFlow }) {
  const { name, loss, ways: paths, phases, fullMs } = flow;
  return (
    <tr>
      <th scope="row">{name}</th>
      <td class={loss !== null && loss.count > 0 ? 'lost' : 'dim'} data-label="Loss of connectivity">
        {withNonBreakingUnits(formatFlowLoss(flow))}
      </td>
      <td data-label="First route">{formatFirstRouteTime(flow)}</td>
      <FullConvergenceCell convergence={flow} event={event} />
      <td>
        {fullMs !== null && <PhaseBar phases={phases} endMs={fullMs} scaleMs={scaleMs} />}
        {paths !== null && paths.before !== paths.after && (
          <span class="subtext">
            Path changed from <code>{paths.before}</code> to <code>{paths.after}</code>
          </span>
        )}
      </td>
    </tr>
  );
}

function ForwardingTableRows({ tables, event, scaleMs }: ConvergenceRowProps & { tables: ReportTables }) {
  const isExpanded = useSignal(false);
  const { name, nodes } = tables;
  const shown = isExpanded.value ? nodes : nodes.slice(0, INITIAL_NODES);
  return (
    <>
      <tr>
        <th scope="row">{name}</th>
        <td data-label="Loss of connectivity">{withNonBreakingUnits(formatRoutingImpact(tables))}</td>
        <td data-label="First route">{formatFirstRouteTime(tables)}</td>
        <FullConvergenceCell convergence={tables} event={event} />
        <td class="dim">
          {formatCount(nodes.length, 'forwarding table')} changed{' '}
          {shown.length < nodes.length && (
            <button type="button" onClick={() => (isExpanded.value = true)}>
              Show all nodes, slowest first
            </button>
          )}
        </td>
      </tr>
      {shown.map((table) => (
        <tr key={table.node} class="node-row">
          <th scope="row">
            {table.node} <span class="dim">{formatCount(table.changes, 'change')}</span>
          </th>
          <td />
          <td data-label="First route">{formatFirstRouteTime(table)}</td>
          <td data-label="Full convergence">{tables.outcome === 'converged' ? formatMs(table.lastMs) : '-'}</td>
          <td>
            <PhaseBar phases={table.phases} endMs={table.lastMs} scaleMs={scaleMs} />
          </td>
        </tr>
      ))}
    </>
  );
}

interface PhaseBarProps {
  readonly phases: readonly ReportPhase[];
  readonly endMs: number;
  /** The time that corresponds to the full column width. It is the longest convergence time of the event. */
  readonly scaleMs: number;
}

function PhaseBar({ phases, endMs, scaleMs }: PhaseBarProps) {
  return (
    <>
      <div class="phase-bar" aria-hidden="true">
        {getPhaseDurations(phases, endMs).map(({ stage, lengthMs }) => (
          <i
            key={stage}
            class={`phase-${stage}`}
            style={{ width: `${(100 * lengthMs) / scaleMs}%` }}
            title={`${STAGE_LABELS[stage]}: ${formatMs(lengthMs)}`}
          />
        ))}
      </div>
      {phases.length > 0 && (
        <details class="subtext">
          <summary>{withNonBreakingUnits(formatPhases(phases, endMs))}</summary>
          <ol>
            {phases.map(({ stage, node, what, afterMs }) => (
              <li key={stage}>
                {afterMs.toFixed(3)} ms, {node}: {what}
              </li>
            ))}
          </ol>
        </details>
      )}
    </>
  );
}
