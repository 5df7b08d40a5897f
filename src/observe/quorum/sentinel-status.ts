import type { QuorumMemberStatus } from './quorum-reducer.ts';

/** What a sentinel says of the master that it watches, and of itself. */
export interface SentinelReplies {
  /** of the master: host and port */
  readonly address: readonly [string, string];
  /** which configuration of masters and replicas it knows: each failover makes a new one */
  readonly epoch: string;
  /** the other sentinels, each as names and values in turn */
  readonly others: readonly (readonly string[])[];
  /** null: it has no such command (Redis before 6.2) */
  readonly id: string | null;
  /** enough sentinels see each other */
  readonly isQuorate: boolean;
}

export function toSentinelStatus(
  node: string,
  { address, epoch, others, id, isQuorate }: SentinelReplies,
): QuorumMemberStatus {
  const master = address.join(':');
  const reachable = others.filter(
    (other) => !readSentinelField(other, 'flags').split(',').includes('s_down'),
  );
  return {
    id: `sentinel of ${node}`,
    leader: isQuorate ? master : null,
    leaderAddress: address[0],
    term: Number(epoch),
    // one that has not heard of a failover yet is on its way to those who have, if they hear it
    view: {
      name: `${master} ${epoch}`,
      members: [
        ...(id === null ? [] : [id]),
        ...reachable.map((other) => readSentinelField(other, 'runid')),
      ],
      ...(id !== null && { self: id }),
    },
  };
}

/** Of names and values in turn. */
export function readSentinelField(reply: readonly string[], name: string): string {
  const position = reply.findIndex((each, index) => index % 2 === 0 && each === name);
  return position === -1 ? '' : (reply[position + 1] ?? '');
}
