import type { RunClaim } from './claims.ts';
import { decide, type Decision, type Ruling } from './decide.ts';
import { formatCount, formatList } from '../../base/text/format.ts';
import type { Cause, CheckResult, ClaimResult, RunResult } from './result.ts';
import type { RunFinding } from './run-findings.ts';

type RunRuling = Ruling<RunClaim, Cause>;

/** These claims have their own axes in a result. All others belong to the axis `verdict`. */
const SEPARATE_AXES: readonly RunClaim['about'][] = ['host', 'log', 'fault', 'cleanup'];

/** Decides the claims of a run, and describes the decision. */
export function decideRun(
  claims: readonly RunClaim[],
  findings: readonly RunFinding[],
  checks: readonly CheckResult[],
  passNotes: readonly string[],
): Pick<RunResult, 'outcome' | 'reason' | 'passNotes' | 'verdict' | 'claims'> {
  const decision = decide(claims, findings);
  const axisClaims = claims.filter(({ about }) => !SEPARATE_AXES.includes(about));
  const axisIds = new Set(axisClaims.map(({ id }) => id));
  const axis = decide(
    axisClaims,
    findings.filter(({ claim }) => axisIds.has(claim)),
  );
  const passReason = formatPassReason(checks);
  // A failed cleanup is reported before everything else, because it affects later runs.
  const failedCleanup = decision.rulings.find(({ claim, verdict }) => claim.about === 'cleanup' && verdict === 'fail');
  const decisive = failedCleanup ?? decision.decisive;
  const problem = failedCleanup === undefined ? explainDecision(decision) : explainRuling(failedCleanup);
  const lacksOnlyEvidence = axis.verdict === 'pass' && decisive?.finding?.verdict === 'inconclusive';
  return {
    outcome: failedCleanup === undefined ? decision.verdict : 'not-clean',
    reason: lacksOnlyEvidence
      ? `${passReason}, but ${problem ?? ''}`
      : (problem ?? [passReason, ...passNotes].join('; ')),
    ...(problem === undefined && passNotes.length > 0 && { passNotes }),
    verdict: { outcome: axis.verdict, reason: explainDecision(axis) ?? passReason },
    claims: decision.rulings.map((ruling) => toClaimResult(ruling, ruling === decisive)),
  };
}

function toClaimResult(ruling: RunRuling, isDecisive: boolean): ClaimResult {
  const { claim, verdict, finding } = ruling;
  const { isPrecondition, needs: _, ...description } = claim;
  return {
    ...description,
    outcome: isPrecondition === true && finding?.verdict === 'fail' ? 'invalid' : verdict,
    cause: finding?.cause.type ?? 'no-evidence',
    ...(finding?.verdict !== 'pass' && { reason: explainRuling(ruling) }),
    ...(isDecisive && { isDecisive }),
  };
}

function explainRuling({ claim: { about, name, definition }, finding }: RunRuling): string {
  return (
    finding?.cause.text ?? `the logs do not show that ${definition}${name === undefined ? '' : ` (${about} '${name}')`}`
  );
}

/** Returns undefined for a pass. */
function explainDecision({ verdict, rulings, decisive }: Decision<RunClaim, Cause>): string | undefined {
  if (decisive === undefined) return undefined;
  if (verdict !== 'fail') return explainRuling(decisive);
  const more = rulings.filter((ruling) => ruling.verdict === 'fail').length - 1;
  const lab = rulings.find((ruling) => ruling.claim.about === 'lab' && ruling.verdict !== 'pass');
  return [
    explainRuling(decisive),
    ...(more === 0 ? [] : [`${formatCount(more, 'more check')} failed`]),
    ...(lab === undefined ? [] : [`Also, ${explainRuling(lab)}`]),
  ].join('. ');
}

function formatPassReason(checks: readonly CheckResult[]): string {
  if (checks.length === 0) return 'the scenario has no checks';
  const expectedFailures = checks.filter((check) => check.outcome === 'known');
  const total = formatCount(checks.length, 'check');
  if (expectedFailures.length === 0) return `${[total, 'both checks'][checks.length - 1] ?? `all ${total}`} passed`;
  const passed = `${checks.length - expectedFailures.length} of ${total} passed`;
  return `${passed}, ${formatCount(expectedFailures.length, 'expected failure')}${formatExpectedFailures(expectedFailures)}`;
}

/** Formats the part of a passing result that names its expected failures: `: "a" and "b"`. */
export function formatExpectedFailures(checks: readonly Pick<CheckResult, 'name' | 'outcome'>[]): string {
  const names = checks.filter(({ outcome }) => outcome === 'known').map(({ name }) => `"${name}"`);
  return names.length === 0 ? '' : `: ${formatList(names)}`;
}
