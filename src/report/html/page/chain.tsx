import { eventText, momentText, omittedText } from '../../chain/chain-lines.ts';
import type { ReportChain } from '../../report.ts';
import { lookAt } from './state.ts';
import { glued } from './words.ts';

/** The chain of events under a failed check; each moment leads to the timeline. */
export function Chain({ chain }: { readonly chain: ReportChain }) {
  return (
    <div class="chain">
      <p class="chain-note">
        What happened, in order of time. <code>chaos why</code> finds the step that caused it.
      </p>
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
      {chain.omitted > 0 && <p class="chain-note">{omittedText(chain)}</p>}
    </div>
  );
}
