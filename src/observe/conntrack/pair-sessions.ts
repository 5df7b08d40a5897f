import { phaseOf, TCP_STATE, type ConnectionSeen, type Phase } from './connection-seen.ts';

/** A TCP connection as one of the pair has it. */
interface Side {
  /** 'ended' outlasts the entry: who saw the end does not miss what the other one still has */
  phase: Phase;
  present: boolean;
  /** of its entry; only a change of it changes the phase, since dumps repeat what is left of an earlier connection */
  tcpState: number | null;
  /** the counters of its entry */
  packets: readonly [number, number];
  /** packets from the client, and from the server, have passed here */
  carried: readonly [boolean, boolean];
}

interface Session {
  readonly sides: readonly [Side, Side];
  hasSurvived: boolean;
}

/** The TCP connections of two firewalls, held against each other. */
export class PairSessions {
  readonly #sessions = new Map<string, Session>();
  /** since when, the oldest first */
  readonly #missing = new Map<string, number>();
  #survived = 0;

  get missing(): number {
    return this.#missing.size;
  }

  /** Of the session that has been missing longest. */
  get missingSinceNs(): number | undefined {
    return this.#missing.values().next().value;
  }

  get survived(): number {
    return this.#survived;
  }

  onEntry(member: 0 | 1, entry: ConnectionSeen, tNs: number): void {
    const { key, tcpState, present, isByPacket } = entry;
    if (tcpState === null && !this.#sessions.has(key)) return;
    const session = this.#sessions.get(key) ?? {
      sides: [newSide(), newSide()],
      hasSurvived: false,
    };
    this.#sessions.set(key, session);
    if (present && isByPacket && tcpState === TCP_STATE.SYN_SENT) reopen(session);
    const { sides } = session;
    update(sides[member], entry);

    if (!session.hasSurvived && sides.every(hasCarried)) {
      session.hasSurvived = true;
      this.#survived += 1;
    }
    const phases = sides.map(({ phase }) => phase);
    if (!phases.includes('established') || !phases.includes('lacking')) this.#missing.delete(key);
    else if (!this.#missing.has(key)) this.#missing.set(key, tNs);
    // one that went with a firewall's power may yet be taken up by the other
    const mayGoOn = !phases.includes('ended') && sides.some(hasCarried);
    if (!mayGoOn && !sides.some((side) => side.present)) this.#sessions.delete(key);
  }
}

function newSide(): Side {
  return {
    phase: 'lacking',
    present: false,
    tcpState: null,
    packets: [0, 0],
    carried: [false, false],
  };
}

function hasCarried({ carried }: Side): boolean {
  return carried[0] && carried[1];
}

/** The ports are used again: what either has is of the connection before. */
function reopen(session: Session): void {
  session.hasSurvived = false;
  for (const side of session.sides) {
    side.phase = 'lacking';
    side.carried = [false, false];
  }
}

function update(side: Side, { present, tcpState, packets }: ConnectionSeen): void {
  // a reset is an answer too, and no sign of life
  if (packets !== null && tcpState !== TCP_STATE.CLOSE) {
    const has = (way: 0 | 1): boolean => side.carried[way] || packets[way] > side.packets[way];
    side.carried = [has(0), has(1)];
  }
  side.present = present;
  side.packets = present ? (packets ?? side.packets) : [0, 0];
  if (!present) {
    side.tcpState = null;
    if (side.phase === 'established') side.phase = 'lacking';
  } else if (tcpState !== null && tcpState !== side.tcpState) {
    side.tcpState = tcpState;
    side.phase = phaseOf(tcpState);
  }
}
