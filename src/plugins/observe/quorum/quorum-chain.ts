import type { ChainEvent, ChainLog } from '../chain.ts';

const ROLE_DESCRIPTIONS: Readonly<Record<string, string>> = {
  leader: 'reported that it is the leader',
  follower: 'reported that it is a member of the majority',
  'no-leader': 'reported no leader or no quorum',
  down: 'was down',
};

/** Lists role and leader changes, for the chain of events in a report. */
export function quorumChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('role', ({ keys: [node], to }) => `${node} ${ROLE_DESCRIPTIONS[String(to)] ?? `was ${to}`}`),
    ...log.changes('leader', ({ to }) => (to === 'none' ? 'no leader had a majority' : `a majority followed ${to}`)),
  ];
}
