import assert from 'node:assert/strict';

/** What the frames at a router's interface say of its neighbour. All are times, in seconds. */
interface Evidence {
  /** it can come up, or go down, only at one of these */
  readonly mayRise: number[];
  readonly mayFall: number[];
  /** it is certain to be up, or down, at each of these */
  readonly up: number[];
  readonly down: number[];
}

const OSPF = { hello: 1, description: 2, request: 3, update: 4 };
const DESCRIPTION = { more: 2, init: 4 };
const BGP = { open: 1, notification: 3, keepalive: 4 };
const THREE_WAY = { up: 0, down: 2 };

/** Seconds, as in r1.conf and r2.conf. */
const HOLD = { ospf: 4, isis: 3, bgp: 9 };

/** Seconds that a daemon may take to act on a frame: bgpd has taken 11 ms. The log files hold the times to the resolution. */
const REACTION = 0.05;

const times = (frames) => frames.map(({ at }) => at);
const received = (frames) => frames.filter(({ isInbound }) => isInbound);
const sent = (frames) => frames.filter(({ isInbound }) => !isInbound);
const filterByType = (frames, ...wantedTypes) =>
  frames.filter(({ types }) => types.some((type) => wantedTypes.includes(type)));

/** When a timer runs out that each of the frames restarts. `slack` decides those that come just then. */
function getExpiries(frames, hold, slack) {
  return times(frames)
    .map((at) => at + hold)
    .filter((at, i) => at + slack < (frames[i + 1]?.at ?? Infinity));
}

/** RFC 2328 10.3: Full once both databases are described and the last request is answered. */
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
  // ospfd restarts the dead timer on more packets than hellos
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

/** RFC 5303: each hello carries its sender's state of the adjacency. Initializing proves nothing: isisd may stay up through it. */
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

/** Frames don't tell which of two colliding connections was Established for a moment, so none is certain to be up. */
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

/** Each of the `edges` of a neighbour that is up at first has its cause in the frames, and no frame contradicts them. */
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
