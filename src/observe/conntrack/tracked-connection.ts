import type { TableEntry } from '../tables/table-mirror.ts';

/** Of enum tcp_conntrack, linux/netfilter/nf_conntrack_tcp.h. Those from FIN_WAIT to CLOSE end a connection. */
export const TCP_STATE = { SYN_SENT: 1, ESTABLISHED: 3, FIN_WAIT: 4, CLOSE: 8 } as const;

/** A tracked connection, as `ConnectionMessage` of host/ctnetlink.ts describes it. */
export interface TrackedConnection extends TableEntry {
  readonly client: string;
  readonly server: string;
  readonly flows: readonly [string, string];
  readonly tcpState: number | null;
  readonly packets: readonly [number, number] | null;
  readonly isByPacket: boolean;
}

/** The TCP packets that have left a firewall since the last look, as `LeavingPackets` of host/leaving-packets.ts reads them. */
export interface EgressSample {
  readonly flows: ReadonlySet<string>;
  /** false: packets were missed, or left encrypted or encapsulated */
  readonly isComplete: boolean;
}

/** 'lacking': a firewall with such an entry, or with none, would not let the session's packets pass. */
export type ConnectionPhase = 'lacking' | 'established' | 'ended';

export function getConnectionPhase(tcpState: number): ConnectionPhase {
  if (tcpState === TCP_STATE.ESTABLISHED) return 'established';
  return tcpState >= TCP_STATE.FIN_WAIT && tcpState <= TCP_STATE.CLOSE ? 'ended' : 'lacking';
}
