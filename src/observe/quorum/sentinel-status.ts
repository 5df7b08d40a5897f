import type { QuorumMemberStatus } from './quorum-reducer.ts';

/** A sentinel's replies about itself and the master that it monitors. */
export interface SentinelReplies {
  /** The master's host and port. */
  readonly address: readonly [string, string];
  /** The configuration epoch. Each failover creates a new one. */
  readonly epoch: string;
  /** The other sentinels, each as a list of alternating names and values. */
  readonly others: readonly (readonly string[])[];
  /** Null if the command is not supported (before Redis 6.2). */
  readonly id: string | null;
  /** Whether enough sentinels can reach each other. */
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
    // A sentinel that has not learned of a failover yet will join those that have, if they can reach it.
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

/** Returns a field from a list of alternating names and values. */
export function readSentinelField(reply: readonly string[], name: string): string {
  const position = reply.findIndex((each, index) => index % 2 === 0 && each === name);
  return position === -1 ? '' : (reply[position + 1] ?? '');
}
