import type { PlannedCheck } from '../../plan/plan.ts';
import { getCheckedSignals } from '../../plan/checks/measure-checks.ts';
import type { CheckContext, CheckFinding } from '../check-context.ts';
import { getSignalOwner } from '../log/signal-history.ts';

/**
 * Explains an inconclusive check with the problems of the ledger clients that it depends on. If such a client has
 * misbehaved, the check is inconclusive whatever its signals say, because they describe the client and not the store.
 */
export function withLedgerProblems(check: PlannedCheck, finding: CheckFinding, { probes }: CheckContext): CheckFinding {
  const owners = getCheckedSignals(check).map(getSignalOwner);
  const problems = probes.ledgerProblems.filter(
    ({ ledger, scope }) => owners.includes(ledger) && (scope === 'run' || finding.outcome === 'inconclusive'),
  );
  if (problems.length === 0) return finding;
  const notes = [...problems.map(({ message }) => message), ...finding.notes];
  return { ...finding, outcome: 'inconclusive', margin: null, violations: [], notes };
}
