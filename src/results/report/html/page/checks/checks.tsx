import { useState } from 'preact/hooks';
import { formatCount } from '../../../../../base/text/format.ts';
import type { ReportCheck } from '../../../report.ts';
import { CheckRow } from './check-row.tsx';
import { isBlockedByStartup, NotReadyCard } from './not-ready-card.tsx';
import { isPrinting } from '../state/printing.ts';
import { data } from '../state/state.ts';

const OUTCOME_ORDER = ['fail', 'inconclusive', 'known', 'pass'] as const;

/** These numbers of rows leave room for the timeline on the first screen. An open row needs the space of the difference. */
const MAX_ROWS = 10;
const MAX_PROBLEM_ROWS = 8;
const MIN_ROWS = 4;

/** Lists the checks with their values and limits. Problems come first, and the first one is open. */
export function ChecksSection() {
  const [isExpanded, setExpanded] = useState(false);
  const { report, notReady } = data;
  if (report.checks.length === 0 && notReady === undefined) return null;
  const listed = report.checks.filter((check) => !isBlockedByStartup(check));
  const checks = OUTCOME_ORDER.flatMap((outcome) => listed.filter((check) => check.outcome === outcome));
  const problemCount = checks.filter(isProblem).length;
  const rowCount = problemCount === 0 ? MAX_ROWS : Math.max(MIN_ROWS, Math.min(problemCount, MAX_PROBLEM_ROWS));
  // The button takes a row itself.
  const folded = checks.length > rowCount + 1 ? checks.slice(rowCount) : [];
  const shown = isExpanded || isPrinting.value ? checks : checks.slice(0, checks.length - folded.length);
  return (
    <section aria-labelledby="checks" class="checks-section">
      <div class="section-head">
        <h2 id="checks">Checks</h2>
        <p class="dim">{formatOutcomeCounts(report.checks)}</p>
      </div>
      {notReady !== undefined && <NotReadyCard notReady={notReady} />}
      {checks.length > 0 && (
        <ul
          class={`checks ${isExpanded ? '' : 'compact'}`}
          style={{ '--rows': shown.length + Math.sign(folded.length) }}
        >
          {shown.map((check, i) => (
            <CheckRow
              key={check.name}
              check={check}
              isOpenAtFirst={isProblem(check) && (i === 0 || (isPrinting.value && i >= rowCount))}
            />
          ))}
          {folded.length > 0 && (
            <li class="more">
              <button type="button" class="link" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
                {isExpanded
                  ? 'Show fewer checks'
                  : `Show ${formatCount(folded.length, 'more check')} (${formatOutcomeCounts(folded)})`}
              </button>
            </li>
          )}
        </ul>
      )}
    </section>
  );
}

function isProblem({ outcome }: ReportCheck): boolean {
  return outcome === 'fail' || (outcome === 'inconclusive' && data.isInProgress !== true);
}

function formatOutcomeCounts(checks: readonly ReportCheck[]): string {
  const count = (outcome: string): number => checks.filter((check) => check.outcome === outcome).length;
  const texts = {
    fail: `${count('fail')} failed`,
    inconclusive: `${count('inconclusive')} ${data.isInProgress === true ? 'pending' : 'inconclusive'}`,
    known: formatCount(count('known'), 'expected failure'),
    pass: `${count('pass')} passed`,
  };
  return Object.entries(texts)
    .flatMap(([outcome, text]) => (count(outcome) > 0 ? text : []))
    .join(', ');
}
