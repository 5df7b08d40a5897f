import assert from 'node:assert/strict';

/** The neighbor states that the frames at a router's interface prove or allow. All values are times in seconds. */
interface NeighborFrameEvidence {
  /** The only times at which the neighbor can come up, or go down. */
  readonly mayGoUp: number[];
  readonly mayGoDown: number[];
  /** The times at which the neighbor is certainly up, or down. */
  readonly up: number[];
  readonly down: number[];
}

const OSPF_PACKET_TYPE = { hello: 1, description: 2, request: 3, update: 4 };
const DB_DESCRIPTION_FLAG = { more: 2, init: 4 };
const BGP_MESSAGE_TYPE = { open: 1, notification: 3, keepalive: 4 };
const ISIS_THREE_WAY_STATE = { up: 0, down: 2 };

/** In seconds, as configured in r1.conf and r2.conf. */
const HOLD_TIME_S = { ospf: 4, isis: 3, bgp: 9 };

/**
 * The time in seconds that a daemon may take to react to a frame. bgpd has taken 11 ms. The comparison with the log
 * files checks the exact resolution.
 */
const MAX_REACTION_S = 0.05;

const getTimes = (frames) => frames.map(({ at }) => at);
const filterReceived = (frames) => frames.filter(({ isInbound }) => isInbound);
const filterSent = (frames) => frames.filter(({ isInbound }) => !isInbound);
const filterByType = (frames, ...wantedTypes) =>
  frames.filter(({ types }) => types.some((type) => wantedTypes.includes(type)));

/**
 * Returns the times at which a hold timer expires, if each frame restarts it. `slack` decides whether a frame that
 * arrives almost exactly at the expiry counts as in time.
 */
function getExpiries(frames, hold, slack) {
  return getTimes(frames)
    .map((at) => at + hold)
    .filter((at, i) => at + slack < (frames[i + 1]?.at ?? Infinity));
}

/**
 * Returns when the OSPF database exchange ended, or an empty list if it did not. A neighbor is Full once both databases
 * are described and the last request is answered (RFC 2328 10.3).
 */
function getExchangeEnd(frames): number[] {
  const last = filterByType(frames, OSPF_PACKET_TYPE.description).filter(
    ({ descriptionFlags }) => !(descriptionFlags & DB_DESCRIPTION_FLAG.more),
  );
  const ends = [filterSent(last)[0], filterReceived(last)[0]];
  const request = filterByType(filterSent(frames), OSPF_PACKET_TYPE.request).at(-1);
  if (request !== undefined) {
    ends.push(filterByType(filterReceived(frames), OSPF_PACKET_TYPE.update).find(({ at }) => at >= request.at));
  }
  return ends.includes(undefined) ? [] : [Math.max(...getTimes(ends))];
}

function getOspfEvidence(frames): NeighborFrameEvidence {
  const hellos = filterByType(frames, OSPF_PACKET_TYPE.hello);
  const oneWay = hellos.filter(({ listsNeighbor }) => !listsNeighbor);
  const starts = getTimes(frames.filter(({ descriptionFlags }) => descriptionFlags & DB_DESCRIPTION_FLAG.init));
  const up = starts.flatMap((start, i) =>
    getExchangeEnd(frames.filter(({ at }) => at >= start && at < (starts[i + 1] ?? Infinity))),
  );
  // In ospfd, packets other than hellos also restart the dead timer.
  const silences = [hellos, frames].flatMap((keepalives) =>
    getExpiries(filterReceived(keepalives), HOLD_TIME_S.ospf, -MAX_REACTION_S),
  );
  return {
    mayGoUp: up,
    mayGoDown: [...silences, ...getTimes(filterReceived(oneWay)), ...starts],
    up,
    down: [...getExpiries(filterReceived(frames), HOLD_TIME_S.ospf, MAX_REACTION_S), ...getTimes(oneWay), ...starts],
  };
}

/**
 * Each hello carries its sender's adjacency state (RFC 5303). Initializing proves nothing, because isisd may stay up
 * during it.
 */
function getIsisEvidence(frames): NeighborFrameEvidence {
  const [outbound, inbound] = [filterSent(frames), filterReceived(frames)];
  return {
    mayGoUp: getTimes(inbound.filter(({ threeWay }) => threeWay !== ISIS_THREE_WAY_STATE.down)),
    mayGoDown: getExpiries(inbound, HOLD_TIME_S.isis, -MAX_REACTION_S),
    up: getTimes(outbound.filter(({ threeWay }) => threeWay === ISIS_THREE_WAY_STATE.up)),
    down: [
      ...getExpiries(inbound, HOLD_TIME_S.isis, MAX_REACTION_S),
      ...getTimes(outbound.filter(({ threeWay }) => threeWay === ISIS_THREE_WAY_STATE.down)),
    ],
  };
}

/**
 * The frames do not show which of two colliding connections was briefly Established, so the session is never certainly
 * up.
 */
function getBgpEvidence(frames): NeighborFrameEvidence {
  const messages = filterReceived(frames).filter(({ types }) => types.length > 0);
  const connections = [...new Set(messages.map(({ stream }) => stream))].map((id) =>
    messages.filter(({ stream }) => stream === id).filter(hasNewBytes),
  );
  const opened = connections.filter((each) => filterByType(each, BGP_MESSAGE_TYPE.open).length > 0);
  return {
    mayGoUp: opened.flatMap((each) => getTimes(filterByType(each, BGP_MESSAGE_TYPE.keepalive).slice(0, 1))),
    mayGoDown: [
      ...connections.flatMap((each) => getExpiries(each, HOLD_TIME_S.bgp, -MAX_REACTION_S)),
      ...getTimes(filterByType(frames, BGP_MESSAGE_TYPE.notification)),
      ...getTimes(filterReceived(frames).filter(({ closes }) => closes)),
    ],
    up: [],
    down: getExpiries(messages, HOLD_TIME_S.bgp, MAX_REACTION_S),
  };
}

/** Returns false for a TCP retransmission. */
function hasNewBytes(segment, i, segments) {
  return segments.findIndex(({ nextSequence }) => nextSequence === segment.nextSequence) === i;
}

const EVIDENCE_READERS = {
  ospf: getOspfEvidence,
  ospf6: getOspfEvidence,
  isis: getIsisEvidence,
  bgp: getBgpEvidence,
};

/**
 * Asserts that each observed state change of a neighbor has a cause in the frames, and that no frame contradicts the
 * observed states. The neighbor must be up at the start.
 */
export function assertMatchesFrames(transitions, frames, { protocol, end, isInRun }): void {
  const { mayGoUp, mayGoDown, up, down } = EVIDENCE_READERS[protocol](
    frames.filter((frame) => frame.protocol === protocol && frame.end === end),
  );
  const isNear = (a, b) => Math.abs(a - b) <= MAX_REACTION_S;
  const formatState = (isUp, at) => `${protocol} at ${end}: ${isUp ? 'up' : 'down'} at ${at} s`;
  for (const { at, isUp } of transitions) {
    const hasCause = (isUp ? mayGoUp : mayGoDown).some((cause) => isNear(cause, at));
    assert.ok(hasCause, `${formatState(isUp, at)} has no cause in the frames`);
  }
  const certain = [...up.map((at) => ({ at, isUp: true })), ...down.map((at) => ({ at, isUp: false }))];
  for (const { at, isUp } of certain.filter(isInRun)) {
    const observed = transitions.findLast((transition) => transition.at <= at)?.isUp ?? true;
    const isChanging = transitions.some((transition) => isNear(transition.at, at));
    assert.ok(observed === isUp || isChanging, `${formatState(isUp, at)} was not observed`);
  }
}
