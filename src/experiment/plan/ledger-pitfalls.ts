import { mayMissMember, MEMBER_READ_ADVICE } from '../../plugins/probe/ledger/custom/member-reads.ts';
import { getLedgerMembers, type LedgerParams } from '../../plugins/probe/ledger/ledger.ts';
import { getCheckedSignals } from './checks/measure-checks.ts';
import type { ScenarioPitfall } from './pitfalls.ts';
import type { Plan } from './plan.ts';

/** The signals that come from the final read. */
const RECORD_SIGNALS = ['lost', 'lost-span', 'recovered', 'duplicated', 'reordered'];

/** Finds checks on the records of a ledger whose `read` command may return the same copy for all members. */
export function findLedgerPitfalls({ probes, checks }: Plan): readonly ScenarioPitfall[] {
  return probes
    .filter(({ kind, params }) => kind === 'ledger' && mayMissAnyMember(params as LedgerParams))
    .flatMap(({ id }) =>
      checks
        .filter((check) => RECORD_SIGNALS.some((name) => getCheckedSignals(check).includes(`${id}.${name}`)))
        .map(({ position }) => ({
          position,
          message: `the 'read' command of ${id} names neither CHAOS_ADDRESS nor CHAOS_MEMBER, so the check is inconclusive unless its program uses one of them`,
          hint: MEMBER_READ_ADVICE,
        })),
    );
}

function mayMissAnyMember(params: LedgerParams): boolean {
  // A program has no text that shows which member it reads.
  if (typeof params.store !== 'string' && 'run' in params.store) return false;
  return getLedgerMembers(params).some((member) =>
    mayMissMember(params, member, params.from.includes(member) ? member : undefined),
  );
}
