import { getOrCreate } from '../../../base/collections/maps.ts';
import type { TrackedConnection } from '../../../base/net/tracked-connection.ts';
import { getConnectionPhase, TCP_STATE, type EgressSample, type ConnectionPhase } from './tracked-connection.ts';

/** The state of a TCP connection on one firewall of the pair. */
interface FirewallSessionState {
  /**
   * The phase stays 'ended' after the entry is deleted. A firewall that saw the connection end does not count as
   * missing it, even if the other firewall still has an entry.
   */
  phase: ConnectionPhase;
  present: boolean;
  /**
   * The TCP state of the entry. The phase changes only when this state changes, because table dumps keep listing old
   * entries of an earlier connection.
   */
  tcpState: number | null;
  /** The packet counters of the entry. */
  packets: readonly [number, number];
  /**
   * Whether packets from the client, and from the server, have arrived here. The kernel counts them before it applies
   * filter rules.
   */
  receivedByDirection: readonly [boolean, boolean];
  flows: readonly [string, string] | undefined;
  /** Whether packets from the client, and from the server, were seen leaving. */
  forwardedByDirection: readonly [boolean, boolean];
}

interface PairSession {
  readonly sides: readonly [FirewallSessionState, FirewallSessionState];
  hasSurvived: boolean;
}

/**
 * Compares the TCP connections of the two firewalls of a failover pair. A session is "missing" if it is established on
 * only one firewall. It has "survived" if each firewall has forwarded it in both directions.
 */
export class FirewallPairSessions {
  readonly #sessions = new Map<string, PairSession>();
  /** The time since which each session has been missing, oldest first. */
  readonly #missingSinceNsByKey = new Map<string, number>();
  /** The flows that left each firewall before the last poll. An entry can be reported after its first packets. */
  readonly #egressFlows: [Set<string>, Set<string>] = [new Set(), new Set()];
  /** For each firewall, false if the egress sample may have missed packets. */
  readonly #isEgressSampleComplete: [boolean, boolean] = [true, true];
  /**
   * Sessions that may have survived. Both firewalls received their packets, but one firewall's egress sample is
   * incomplete and did not show them.
   */
  readonly #uncertainSessions = new Set<PairSession>();
  #survivedCount = 0;

  get missingCount(): number {
    return this.#missingSinceNsByKey.size;
  }

  /** The time since which the oldest missing session has been missing. */
  get missingSinceNs(): number | undefined {
    return this.#missingSinceNsByKey.values().next().value;
  }

  /** The number of sessions that survived. Null if the egress samples may have missed one. */
  get survived(): number | null {
    return this.#uncertainSessions.size > 0 ? null : this.#survivedCount;
  }

  onEgress(firewallIndex: 0 | 1, { flows, isComplete }: EgressSample): void {
    this.#egressFlows[firewallIndex] = new Set(flows);
    this.#isEgressSampleComplete[firewallIndex] &&= isComplete;
    for (const session of this.#sessions.values()) this.#evaluate(session, firewallIndex);
  }

  onEntry(firewallIndex: 0 | 1, entry: TrackedConnection, tNs: number): void {
    const { key, tcpState, present, isCausedByPacket } = entry;
    if (tcpState === null && !this.#sessions.has(key)) return;
    const session = getOrCreate(this.#sessions, key, (): PairSession => ({
      sides: [createSide(), createSide()],
      hasSurvived: false,
    }));
    if (present && isCausedByPacket && tcpState === TCP_STATE.SYN_SENT) this.#reopen(session);
    const { sides } = session;
    updateSide(sides[firewallIndex], entry);
    this.#evaluate(session, firewallIndex);

    const phases = sides.map(({ phase }) => phase);
    if (!phases.includes('established') || !phases.includes('not-established')) this.#missingSinceNsByKey.delete(key);
    else if (!this.#missingSinceNsByKey.has(key)) this.#missingSinceNsByKey.set(key, tNs);
    // A session that disappeared when one firewall lost power may still continue on the other.
    const mayContinue =
      !phases.includes('ended') &&
      sides.some((side) => hasReceivedBothDirections(side) || hasForwardedBothDirections(side));
    if (!mayContinue && !sides.some((side) => side.present)) this.#sessions.delete(key);
  }

  /** Resets the state on both firewalls, because a new connection reuses the ports. */
  #reopen(session: PairSession): void {
    session.hasSurvived = false;
    for (const [firewallIndex, side] of session.sides.entries()) {
      for (const flow of side.flows ?? []) this.#egressFlows[firewallIndex]?.delete(flow);
      side.phase = 'not-established';
      side.receivedByDirection = [false, false];
      side.forwardedByDirection = [false, false];
    }
  }

  #evaluate(session: PairSession, firewallIndex: 0 | 1): void {
    if (session.hasSurvived) return;
    const { sides } = session;
    const side = sides[firewallIndex];
    const hasForwarded = (direction: 0 | 1): boolean =>
      side.forwardedByDirection[direction] ||
      (side.flows !== undefined && this.#egressFlows[firewallIndex].has(side.flows[direction]));
    side.forwardedByDirection = [hasForwarded(0), hasForwarded(1)];
    session.hasSurvived = sides.every(hasForwardedBothDirections);
    if (session.hasSurvived) this.#survivedCount += 1;
    const mayHaveForwarded = (each: 0 | 1): boolean =>
      hasForwardedBothDirections(sides[each]) ||
      (hasReceivedBothDirections(sides[each]) && !this.#isEgressSampleComplete[each]);
    if (session.hasSurvived) this.#uncertainSessions.delete(session);
    else if (mayHaveForwarded(0) && mayHaveForwarded(1)) this.#uncertainSessions.add(session);
  }
}

function createSide(): FirewallSessionState {
  return {
    phase: 'not-established',
    present: false,
    tcpState: null,
    packets: [0, 0],
    receivedByDirection: [false, false],
    flows: undefined,
    forwardedByDirection: [false, false],
  };
}

function hasReceivedBothDirections({ receivedByDirection }: FirewallSessionState): boolean {
  return receivedByDirection[0] && receivedByDirection[1];
}

function hasForwardedBothDirections({ forwardedByDirection }: FirewallSessionState): boolean {
  return forwardedByDirection[0] && forwardedByDirection[1];
}

function updateSide(side: FirewallSessionState, { present, tcpState, packets, flows }: TrackedConnection): void {
  side.flows = flows;
  // A TCP reset also increases the reply counter, but does not show that the session is alive.
  if (packets !== null && tcpState !== TCP_STATE.CLOSE) {
    const hasReceived = (direction: 0 | 1): boolean =>
      side.receivedByDirection[direction] || packets[direction] > side.packets[direction];
    side.receivedByDirection = [hasReceived(0), hasReceived(1)];
  }
  side.present = present;
  side.packets = present ? (packets ?? side.packets) : [0, 0];
  if (!present) {
    side.tcpState = null;
    if (side.phase === 'established') side.phase = 'not-established';
  } else if (tcpState !== null && tcpState !== side.tcpState) {
    side.tcpState = tcpState;
    side.phase = getConnectionPhase(tcpState);
  }
}
