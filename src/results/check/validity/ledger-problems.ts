import type { PlannedCheck } from '../../../experiment/plan/plan.ts';
import { getCheckedSignals } from '../../../experiment/plan/checks/measure-checks.ts';
import type { CheckContext, CheckFinding } from '../check-context.ts';
import { formatList } from '../../../base/text/format.ts';
import { getSignalOwner } from '../log/signal-history.ts';

/** Returns the reason if a signal has no known resolution, or describes a broken ledger client instead of the store. */
export function findUnreliableSignal(
  paths: readonly string[],
  { histories, probes }: CheckContext,
): string | undefined {
  const undeclared = paths.filter((path) => histories.get(path)?.declared === null);
  if (undeclared.length > 0) return `the log does not record the resolution of ${formatList(undeclared)}`;
  const owners = paths.map(getSignalOwner);
  return probes.ledgerProblems.find(({ ledger, scope }) => scope === 'run' && owners.includes(ledger))?.message;
}

/** Explains an inconclusive check with the problems of the ledger clients that it depends on. */
export function withLedgerProblems(check: PlannedCheck, finding: CheckFinding, { probes }: CheckContext): CheckFinding {
  const owners = getCheckedSignals(check).map(getSignalOwner);
  const problems = probes.ledgerProblems.filter(({ ledger }) => owners.includes(ledger));
  if (finding.outcome !== 'inconclusive' || problems.length === 0) return finding;
  return {
    ...finding,
    margin: null,
    violations: [],
    notes: [...problems.map(({ message }) => message), ...finding.notes],
  };
}
