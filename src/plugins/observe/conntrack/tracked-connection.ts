/**
 * Values of enum tcp_conntrack in linux/netfilter/nf_conntrack_tcp.h. The states from FIN_WAIT to CLOSE end a
 * connection.
 */
export const TCP_STATE = { SYN_SENT: 1, ESTABLISHED: 3, FIN_WAIT: 4, CLOSE: 8 } as const;

/** The TCP packets that have left a firewall since the last poll, as read by `OutgoingFlowMonitor`. */
export interface EgressSample {
  readonly flows: ReadonlySet<string>;
  /** False if packets were missed, or left the firewall encrypted or encapsulated. */
  readonly isComplete: boolean;
}

/**
 * 'not-established' means that the firewall would drop the session's packets, because its entry is missing or not established.
 */
export type ConnectionPhase = 'not-established' | 'established' | 'ended';

export function getConnectionPhase(tcpState: number): ConnectionPhase {
  if (tcpState === TCP_STATE.ESTABLISHED) return 'established';
  return tcpState >= TCP_STATE.FIN_WAIT && tcpState <= TCP_STATE.CLOSE ? 'ended' : 'not-established';
}
