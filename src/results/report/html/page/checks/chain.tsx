import { formatChainEvent, formatChainEventTime, formatOmittedEvents } from '../../../chain/format-chain.ts';
import type { ReportChain } from '../../../report.ts';
import { data, focusSpan } from '../state/state.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';

/** Shows the chain of events under a failed check. Each time links to the timeline. */
export function EventChain({ chain }: { readonly chain: ReportChain }) {
  return (
    <details class="chain print-open" open>
      <summary>Chain of events</summary>
      <ol>
        {chain.events.map((event, i) => (
          <li key={i} class={`chain-${event.type}`}>
            <button
              type="button"
              aria-label={`Show ${formatChainEventTime(event)} in the timeline`}
              onClick={() => focusSpan({ fromMs: event.atMs, toMs: event.atMs }, formatChainEvent(event))}
            >
              {formatChainEventTime(event)}
            </button>
            <span>{withNonBreakingUnits(formatChainEvent(event))}</span>
          </li>
        ))}
      </ol>
      <p class="chain-note">
        {chain.omitted > 0 && `${formatOmittedEvents(chain)} `}
        {data.steps.length > 1 && (
          <>
            Run <code>chaos why</code> to find the step that caused the failure.
          </>
        )}
      </p>
    </details>
  );
}
