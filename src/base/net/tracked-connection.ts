/** A decoded conntrack message: one tracked connection, or a change to it. */
export interface TrackedConnection {
  /** The zone and the original tuple, as bytes. It is the same in every node that tracks the connection. */
  readonly key: string;
  /** The real endpoint addresses, regardless of NAT. */
  readonly client: string;
  readonly server: string;
  /**
   * The addresses and ports of the client's packets and of the server's packets when they leave this node, after NAT.
   */
  readonly flows: readonly [string, string];
  /** A value of enum tcp_conntrack. Null if the connection is not TCP or the message omits the state. */
  readonly tcpState: number | null;
  /** The packet counts from the client and from the server. Null if accounting is off or the message omits them. */
  readonly packets: readonly [number, number] | null;
  /** True if a packet caused the message, and false if a program did. */
  readonly isCausedByPacket: boolean;
  readonly present: boolean;
}
