import assert from 'node:assert/strict';

/** The evidence about a neighbor in the frames at a router's interface. All values are times in seconds. */
interface Evidence {
  /** The only times at which the neighbor can come up, or go down. */
  readonly mayRise: number[];
  readonly mayFall: number[];
  /** The times at which the neighbor is certainly up, or down. */
  readonly up: number[];
  readonly down: number[];
}

const OSPF = { hello: 1, description: 2, request: 3, update: 4 };
const DESCRIPTION = { more: 2, init: 4 };
const BGP = { open: 1, notification: 3, keepalive: 4 };
const THREE_WAY = { up: 0, down: 2 };

/** In seconds, as configured in r1.conf and r2.conf. */
const HOLD = { ospf: 4, isis: 3, bgp: 9 };

/**
 * The time in seconds that a daemon may take to react to a frame. bgpd has taken 11 ms. The comparison with the log
 * files checks the exact resolution.
 */
const REACTION = 0.05;

const times = (frames) => frames.map(({ at }) => at);
const received = (frames) => frames.filter(({ isInbound }) => isInbound);
const sent = (frames) => frames.filter(({ isInbound }) => !isInbound);
const filterByType = (frames, ...wantedTypes) =>
  frames.filter(({ types }) => types.some((type) => wantedTypes.includes(type)));

/**
 * Returns the expiry times of a timer that each frame restarts. `slack` decides the cases in which a frame arrives just
 * at the expiry.
 */
function getExpiries(frames, hold, slack) {
  return times(frames)
    .map((at) => at + hold)
    .filter((at, i) => at + slack < (frames[i + 1]?.at ?? Infinity));
}

/** A neighbor is Full once both databases are described and the last request is answered (RFC 2328 10.3). */
function getExchangeEnd(frames): number[] {
  const last = filterByType(frames, OSPF.description).filter(
    ({ descriptionFlags }) => !(descriptionFlags & DESCRIPTION.more),
  );
  const ends = [sent(last)[0], received(last)[0]];
  const request = filterByType(sent(frames), OSPF.request).at(-1);
  if (request !== undefined) {
    ends.push(filterByType(received(frames), OSPF.update).find(({ at }) => at >= request.at));
  }
  return ends.includes(undefined) ? [] : [Math.max(...times(ends))];
}

function getOspfEvidence(frames): Evidence {
  const hellos = filterByType(frames, OSPF.hello);
  const oneWay = hellos.filter(({ listsNeighbor }) => !listsNeighbor);
  const starts = times(
    frames.filter(({ descriptionFlags }) => descriptionFlags & DESCRIPTION.init),
  );
  const up = starts.flatMap((start, i) =>
    getExchangeEnd(frames.filter(({ at }) => at >= start && at < (starts[i + 1] ?? Infinity))),
  );
  // In ospfd, packets other than hellos also restart the dead timer.
  const silences = [hellos, frames].flatMap((alive) =>
    getExpiries(received(alive), HOLD.ospf, -REACTION),
  );
  return {
    mayRise: up,
    mayFall: [...silences, ...times(received(oneWay)), ...starts],
    up,
    down: [...getExpiries(received(frames), HOLD.ospf, REACTION), ...times(oneWay), ...starts],
  };
}

/**
 * Each hello carries its sender's adjacency state (RFC 5303). Initializing proves nothing, because isisd may stay up
 * during it.
 */
function getIsisEvidence(frames): Evidence {
  const [outbound, inbound] = [sent(frames), received(frames)];
  return {
    mayRise: times(inbound.filter(({ threeWay }) => threeWay !== THREE_WAY.down)),
    mayFall: getExpiries(inbound, HOLD.isis, -REACTION),
    up: times(outbound.filter(({ threeWay }) => threeWay === THREE_WAY.up)),
    down: [
      ...getExpiries(inbound, HOLD.isis, REACTION),
      ...times(outbound.filter(({ threeWay }) => threeWay === THREE_WAY.down)),
    ],
  };
}

/**
 * The frames do not show which of two colliding connections was briefly Established, so the session is never certainly
 * up.
 */
function getBgpEvidence(frames): Evidence {
  const messages = received(frames).filter(({ types }) => types.length > 0);
  const connections = [...new Set(messages.map(({ stream }) => stream))].map((id) =>
    messages.filter(({ stream }) => stream === id).filter(hasNewBytes),
  );
  const opened = connections.filter((each) => filterByType(each, BGP.open).length > 0);
  return {
    mayRise: opened.flatMap((each) => times(filterByType(each, BGP.keepalive).slice(0, 1))),
    mayFall: [
      ...connections.flatMap((each) => getExpiries(each, HOLD.bgp, -REACTION)),
      ...times(filterByType(frames, BGP.notification)),
      ...times(received(frames).filter(({ closes }) => closes)),
    ],
    up: [],
    down: getExpiries(messages, HOLD.bgp, REACTION),
  };
}

function hasNewBytes(segment, i, segments) {
  return segments.findIndex(({ nextSequence }) => nextSequence === segment.nextSequence) === i;
}

const EVIDENCE = {
  ospf: getOspfEvidence,
  ospf6: getOspfEvidence,
  isis: getIsisEvidence,
  bgp: getBgpEvidence,
};

/**
 * Asserts that each transition of an initially up neighbor has a cause in the frames, and that no frame contradicts
 * them.
 */
export function assertMatchesFrames(transitions, frames, { protocol, end, isInRun }): void {
  const { mayRise, mayFall, up, down } = EVIDENCE[protocol](
    frames.filter((frame) => frame.protocol === protocol && frame.end === end),
  );
  const isNear = (a, b) => Math.abs(a - b) <= REACTION;
  const text = (isUp, at) => `${protocol} at ${end}: ${isUp ? 'up' : 'down'} at ${at} s`;
  for (const { at, isUp } of transitions) {
    const hasCause = (isUp ? mayRise : mayFall).some((cause) => isNear(cause, at));
    assert.ok(hasCause, `${text(isUp, at)} has no cause in the frames`);
  }
  const certain = [
    ...up.map((at) => ({ at, isUp: true })),
    ...down.map((at) => ({ at, isUp: false })),
  ];
  for (const { at, isUp } of certain.filter(isInRun)) {
    const observed = transitions.findLast((transition) => transition.at <= at)?.isUp ?? true;
    const isChanging = transitions.some((transition) => isNear(transition.at, at));
    assert.ok(observed === isUp || isChanging, `${text(isUp, at)} was not observed`);
  }
}
