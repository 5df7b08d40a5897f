import { messageOf } from '../errors.ts';
import { windowEdgeText } from '../plan/describe/window-edge-text.ts';
import type { PlannedBudget, PlannedCheck } from '../plan/plan.ts';
import { signalsOf } from '../scenario/expression/evaluate.ts';
import { judgeAlways } from './always.ts';
import { judgeBack } from './back.ts';
import { cannotSay, type CheckContext, type Finding } from './check-context.ts';
import { conditionSubject } from './condition-subject.ts';
import { judgeEventually } from './eventually.ts';
import { withRequestFailures } from './request-failures.ts';
import type { CheckResult } from './result.ts';
import { withoutStaleLatency } from './stale-latency.ts';
import { judgeThat } from './that-at.ts';
import { countText, textOfNs, listText } from './words.ts';

/** Judges one expectation. A check that crashes is inconclusive, with its error: never a pass, never another's end. */
export function judgeCheck(check: PlannedCheck, context: CheckContext): CheckResult {
  const finding = judgeSafely(check, context);
  const known = check.known;
  // the parts of a budget may all have the same reason
  const notes = [...new Set(finding.notes)];
  if (known !== null && finding.outcome === 'fail') notes.push(`expected failure: ${known}`);
  if (known !== null && finding.outcome === 'pass') {
    notes.push(
      `this check now passes but is marked as an expected failure ("${known}"): remove its 'known' key`,
    );
  }
  return {
    name: check.name,
    ...(check.formerly !== undefined && { formerly: check.formerly }),
    form: check.form,
    ...finding,
    outcome: known !== null && finding.outcome === 'fail' ? 'known' : finding.outcome,
    expected: expectedText(check),
    notes,
    known,
    signals: signalsOf(check.expression),
  };
}

function judgeSafely(check: PlannedCheck, context: CheckContext): Finding {
  try {
    const finding = withoutStaleLatency(check, judge(check, context), context);
    return withRequestFailures(check, finding, context);
  } catch (error) {
    const message = messageOf(error);
    return cannotSay(`internal error in this check: ${message}`);
  }
}

function judge(check: PlannedCheck, context: CheckContext): Finding {
  const undeclared = signalsOf(check.expression).filter(
    (path) => context.histories.get(path)?.declared === null,
  );
  if (undeclared.length > 0) {
    return cannotSay(`the log does not record the resolution of ${listText(undeclared)}`);
  }
  switch (check.form) {
    case 'always':
    case 'never':
      return judgeAlways(check, context);
    case 'back':
      return judgeBack(check, context);
    case 'eventually':
      return judgeEventually(check, context);
    case 'that':
      return judgeThat(check, context);
    default:
      return check satisfies never;
  }
}

/** 'always gw.masters <= 1 during bursts + 10s; longest 4 s, total 20 s, 5 episodes' */
function expectedText(check: PlannedCheck): string {
  const { text, met, unmet } = conditionSubject(check);
  const isNegated = met === 'false';
  switch (check.form) {
    case 'always': {
      const always = isNegated ? `${text} to stay false` : `always ${text}`;
      return `${always} during ${check.during.text}${budgetText(check.budget, unmet)}`;
    }
    case 'never':
      return `${isNegated ? `${text} to stay true` : `never ${text}`} during ${check.during.text}`;
    case 'back':
    case 'eventually': {
      const change = check.form === 'back' ? `be ${met} again` : `become ${met}`;
      const hold = check.holdNs > 0 ? `, and to stay ${met} for ${textOfNs(check.holdNs)}` : '';
      return `${text} to ${change} within ${textOfNs(check.withinNs)} of ${windowEdgeText(check.of, textOfNs)}${hold}`;
    }
    case 'that':
      return `${check.text} at ${windowEdgeText(check.at, textOfNs)}`;
    default:
      return check satisfies never;
  }
}

function budgetText({ longestNs, totalNs, episodes }: PlannedBudget, unmet: string): string {
  const parts: string[] = [];
  if (longestNs !== undefined) parts.push(`${textOfNs(longestNs)} per episode`);
  if (totalNs !== undefined) parts.push(`${textOfNs(totalNs)} in total`);
  if (episodes !== undefined) parts.push(countText(episodes, 'episode'));
  return parts.length === 0 ? '' : `; may be ${unmet} for at most ${listText(parts)}`;
}
