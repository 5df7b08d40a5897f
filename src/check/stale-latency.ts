import type { PlannedCheck } from '../plan/plan.ts';
import { NS_PER_S } from '../scenario/units.ts';
import { cannotSay, type CheckContext, type Finding } from './check-context.ts';
import { latencySignals } from './latency-measures.ts';
import { ownerOf, type SignalHistories } from './signal-history.ts';
import {
  expressionAt,
  spansWhere,
  stretchesOf,
  stretchesOfSignal,
  totalNs,
  type Span,
} from './truth.ts';
import { listText } from './words.ts';

/** Packets are sent one interval apart, give or take a little. */
const INTERVAL_SLACK = 1.01;

/**
 * Turns a pass into inconclusive if it rests on a latency that was not measured in the check's window. A latency signal
 * covers only answered packets and is updated once a second, so it keeps its old value for up to 2 s of a total outage.
 */
export function withoutStaleLatency(
  check: PlannedCheck,
  finding: Finding,
  context: CheckContext,
): Finding {
  const { outcome, window } = finding;
  if (outcome !== 'pass' || window === null) return finding;
  const isMoment = check.form === 'that';
  const span = isMoment ? { ...window, fromNs: window.fromNs - NS_PER_S } : window;
  const stale = latencySignals(check, context)
    .map(({ path }) => path)
    .filter((path) => wasNeverAnswered(ownerOf(path), span, context.histories));
  if (stale.length === 0) return finding;
  // The other signals may decide the condition, as in `not ping.answered or ping.rtt < 1ms`.
  const others = new Map([...context.histories].filter(([path]) => !stale.includes(path)));
  const intervalNs = Math.max(...stale.map((path) => intervalOf(ownerOf(path), context.histories)));
  if (isDecidedBy(others, check, window, intervalNs)) return finding;
  const when = isMoment ? 'in the second before this time' : 'in this window';
  return cannotSay(
    `${listText(stale)} could not be measured: no packet or request sent ${when} succeeded`,
    window,
  );
}

/** Whether the check passes on these signals alone. They may leave `slackNs` of the window undecided. */
function isDecidedBy(
  histories: SignalHistories,
  { form, expression }: PlannedCheck,
  window: Span,
  slackNs: number,
): boolean {
  if (form === 'that') return expressionAt(expression, histories, window.toNs) === true;
  const stretches = stretchesOf(expression, histories, { ...window, endNs: window.toNs });
  if (form === 'eventually') return stretches.some(({ value }) => value === true);
  const undecidedNs = totalNs(spansWhere(stretches, (value) => value === null));
  return undecidedNs <= slackNs && undecidedNs < window.toNs - window.fromNs;
}

function intervalOf(probe: string, histories: SignalHistories): number {
  return (histories.get(`${probe}.answered`)?.declared?.resolutionNs ?? 0) * INTERVAL_SLACK;
}

function wasNeverAnswered(probe: string, span: Span, histories: SignalHistories): boolean {
  const stretches = stretchesOfSignal(`${probe}.answered`, histories, span);
  // Until the first packet of the span is sent, the signal describes the previous packet.
  const firstSentNs = span.fromNs + intervalOf(probe, histories);
  return (
    stretches.some(({ value }) => value === false) &&
    stretches.every(
      ({ value, fromNs, toNs }) =>
        value !== true || (fromNs === span.fromNs && toNs <= firstSentNs),
    )
  );
}
