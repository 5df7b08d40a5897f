import { eventText, momentText, omittedText } from '../../chain/chain-lines.ts';
import type { ReportChain } from '../../report.ts';
import { lookAt } from './state.ts';
import { glued } from './words.ts';

/** The chain of events under a failed check; each moment leads to the timeline. */
export function Chain({
  chain,
  isOpen,
}: {
  readonly chain: ReportChain;
  readonly isOpen: boolean;
}) {
  return (
    <details class="chain print-open" open={isOpen}>
      <summary>Chain of events</summary>
      <ol>
        {chain.events.map((event, i) => (
          <li key={i} class={`chain-${event.type}`}>
            <button
              type="button"
              aria-label={`Show ${momentText(event)} in the timeline`}
              onClick={() => {
                lookAt({ fromMs: event.atMs, toMs: event.atMs }, eventText(event));
              }}
            >
              {momentText(event)}
            </button>
            <span>{glued(eventText(event))}</span>
          </li>
        ))}
      </ol>
      <p class="chain-note">
        {chain.omitted > 0 && `${omittedText(chain)} `}
        Run <code>chaos why</code> to find the step that caused the failure.
      </p>
    </details>
  );
}
