import { joinFirst } from '../../../../../base/collections/lists.ts';
import { formatCount } from '../../../../../base/text/format.ts';
import { canDebug } from '../../../debug-support.ts';
import type { ReportCheck } from '../../../report.ts';
import type { PageNotReady } from '../../page-data.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';
import { SourceExcerpt } from '../sections/scenario.tsx';
import { data, pickTime } from '../state/state.ts';

const MAX_NAMED_CHECKS = 5;

/** Returns true if all that is known about a check is that the lab was not ready. */
export function isBlockedByStartup({ outcome, form, signals }: ReportCheck): boolean {
  // The other built-in checks, such as `no crashes`, can have findings from the setup.
  return data.notReady !== undefined && outcome === 'inconclusive' && (form !== 'settled' || signals.length > 0);
}

/** Shows the unmet `ready` conditions instead of the checks that could not be evaluated. */
export function NotReadyCard({ notReady }: { readonly notReady: PageNotReady }) {
  const { conditions, warnings, lines } = notReady;
  const messages = data.report.notReady?.logLines ?? [];
  const names = data.report.checks.filter(isBlockedByStartup).map(({ name }) => `“${name}”`);
  return (
    <div class="not-ready">
      <div>
        <h3>The lab did not become ready</h3>
        <ul class="net-states" aria-label="Ready conditions">
          {conditions
            .toSorted((a, b) => Number(a.isMet) - Number(b.isMet))
            .map(({ isMet, text }) => (
              <li key={text} class={isMet ? 'style-good' : 'style-bad'}>
                {withNonBreakingUnits(text)}
              </li>
            ))}
        </ul>
        <SourceExcerpt ranges={lines} />
        {names.length > 0 && (
          <p class="note">
            {formatCount(names.length, 'check')} could not be evaluated: {joinFirst(names, MAX_NAMED_CHECKS)}
          </p>
        )}
      </div>
      <div>
        {warnings.length > 0 && <h3>Problems in the configuration</h3>}
        {warnings.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {messages.length > 0 && (
          <>
            <h3>From the daemon logs</h3>
            <ul class="messages">
              {messages.map(({ atMs, text }) => (
                <li key={text}>
                  <button type="button" title="Show the events around this line" onClick={() => pickTime(atMs)}>
                    {text}
                  </button>
                </li>
              ))}
            </ul>
          </>
        )}
        {canDebug(data.report) && (
          <p class="note">
            Run <code>chaos debug</code> with this run’s directory to start the lab again and open a shell in a node.
          </p>
        )}
      </div>
    </div>
  );
}
