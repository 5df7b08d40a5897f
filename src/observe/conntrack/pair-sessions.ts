import {
  getConnectionPhase,
  TCP_STATE,
  type TrackedConnection,
  type EgressSample,
  type ConnectionPhase,
} from './tracked-connection.ts';

/** The state of a TCP connection on one firewall of the pair. */
interface FirewallSessionState {
  /**
   * 'ended' is kept after the entry is deleted. A firewall that saw the end is not missing the entry that the other one
   * still has.
   */
  phase: ConnectionPhase;
  present: boolean;
  /**
   * The TCP state of the entry. The phase changes only when this does, because dumps repeat the leftovers of an earlier
   * connection.
   */
  tcpState: number | null;
  /** The packet counters of the entry. */
  packets: readonly [number, number];
  /**
   * Whether packets from the client, and from the server, have arrived here. The kernel counts them before it applies
   * filter rules.
   */
  counted: readonly [boolean, boolean];
  flows: readonly [string, string] | undefined;
  /** Whether packets from the client, and from the server, were seen leaving. */
  passed: readonly [boolean, boolean];
}

interface PairSession {
  readonly sides: readonly [FirewallSessionState, FirewallSessionState];
  hasSurvived: boolean;
}

/** Compares the TCP connections of two firewalls. */
export class PairSessions {
  readonly #sessions = new Map<string, PairSession>();
  /** The time since which each session has been missing, oldest first. */
  readonly #missing = new Map<string, number>();
  /** The flows that left each firewall before the last poll. An entry can be reported after its first packets. */
  readonly #egressFlows: [Set<string>, Set<string>] = [new Set(), new Set()];
  /** False if packets may have left this firewall unseen. */
  readonly #isComplete: [boolean, boolean] = [true, true];
  /**
   * Sessions that both firewalls have counted, but that were not seen leaving a firewall whose sample is incomplete.
   */
  readonly #uncertain = new Set<PairSession>();
  #survived = 0;

  get missing(): number {
    return this.#missing.size;
  }

  /** The time since which the oldest missing session has been missing. */
  get missingSinceNs(): number | undefined {
    return this.#missing.values().next().value;
  }

  /** Null if a session may have passed both firewalls unseen. */
  get survived(): number | null {
    return this.#uncertain.size > 0 ? null : this.#survived;
  }

  onEgress(member: 0 | 1, { flows, isComplete }: EgressSample): void {
    this.#egressFlows[member] = new Set(flows);
    this.#isComplete[member] &&= isComplete;
    for (const session of this.#sessions.values()) this.#evaluate(session, member);
  }

  onEntry(member: 0 | 1, entry: TrackedConnection, tNs: number): void {
    const { key, tcpState, present, isByPacket } = entry;
    if (tcpState === null && !this.#sessions.has(key)) return;
    const session = this.#sessions.get(key) ?? {
      sides: [createSide(), createSide()],
      hasSurvived: false,
    };
    this.#sessions.set(key, session);
    if (present && isByPacket && tcpState === TCP_STATE.SYN_SENT) this.#reopen(session);
    const { sides } = session;
    updateSide(sides[member], entry);
    this.#evaluate(session, member);

    const phases = sides.map(({ phase }) => phase);
    if (!phases.includes('established') || !phases.includes('lacking')) this.#missing.delete(key);
    else if (!this.#missing.has(key)) this.#missing.set(key, tNs);
    // A session that disappeared when one firewall lost power may still continue on the other.
    const mayContinue =
      !phases.includes('ended') && sides.some((side) => hasCounted(side) || hasPassed(side));
    if (!mayContinue && !sides.some((side) => side.present)) this.#sessions.delete(key);
  }

  /** Resets both sides, because a new connection reuses the ports. */
  #reopen(session: PairSession): void {
    session.hasSurvived = false;
    for (const [member, side] of session.sides.entries()) {
      for (const flow of side.flows ?? []) this.#egressFlows[member]?.delete(flow);
      side.phase = 'lacking';
      side.counted = [false, false];
      side.passed = [false, false];
    }
  }

  #evaluate(session: PairSession, member: 0 | 1): void {
    if (session.hasSurvived) return;
    const { sides } = session;
    const side = sides[member];
    const has = (direction: 0 | 1): boolean =>
      side.passed[direction] ||
      (side.flows !== undefined && this.#egressFlows[member].has(side.flows[direction]));
    side.passed = [has(0), has(1)];
    session.hasSurvived = sides.every(hasPassed);
    if (session.hasSurvived) this.#survived += 1;
    const mayHavePassed = (each: 0 | 1): boolean =>
      hasPassed(sides[each]) || (hasCounted(sides[each]) && !this.#isComplete[each]);
    if (session.hasSurvived) this.#uncertain.delete(session);
    else if (mayHavePassed(0) && mayHavePassed(1)) this.#uncertain.add(session);
  }
}

function createSide(): FirewallSessionState {
  return {
    phase: 'lacking',
    present: false,
    tcpState: null,
    packets: [0, 0],
    counted: [false, false],
    flows: undefined,
    passed: [false, false],
  };
}

function hasCounted({ counted }: FirewallSessionState): boolean {
  return counted[0] && counted[1];
}

function hasPassed({ passed }: FirewallSessionState): boolean {
  return passed[0] && passed[1];
}

function updateSide(
  side: FirewallSessionState,
  { present, tcpState, packets, flows }: TrackedConnection,
): void {
  side.flows = flows;
  // A reset also counts as a reply packet, but does not show that the session is alive.
  if (packets !== null && tcpState !== TCP_STATE.CLOSE) {
    const has = (direction: 0 | 1): boolean =>
      side.counted[direction] || packets[direction] > side.packets[direction];
    side.counted = [has(0), has(1)];
  }
  side.present = present;
  side.packets = present ? (packets ?? side.packets) : [0, 0];
  if (!present) {
    side.tcpState = null;
    if (side.phase === 'established') side.phase = 'lacking';
  } else if (tcpState !== null && tcpState !== side.tcpState) {
    side.tcpState = tcpState;
    side.phase = getConnectionPhase(tcpState);
  }
}
