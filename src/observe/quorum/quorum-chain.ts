import type { ChainEvent, ChainLog } from '../chain.ts';

const ROLES: Readonly<Record<string, string>> = {
  leader: 'took itself for the leader',
  follower: 'took itself for a member of the majority',
  'no-leader': 'knew no leader or no majority',
  down: 'was down',
};

export function quorumChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('role', ({ keys: [node], to }) => `${node} ${ROLES[String(to)] ?? `was ${to}`}`),
    ...log.changes('leader', ({ to }) =>
      to === 'none' ? 'no leader had a majority' : `a majority followed ${to}`,
    ),
  ];
}
