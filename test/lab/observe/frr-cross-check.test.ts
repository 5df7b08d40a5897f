import assert from 'node:assert/strict';
import { useTempDirectory } from '../../scratch.ts';
import { assertNear, FrrScenarioRun, RESOLUTION_S } from './frr/frr-scenario.ts';
import { assertMatchesFrames } from './frr/frame-evidence.ts';
import { crossCheckSeeds } from './cross-check-seeds.ts';

const UP_STATE_BY_PROTOCOL = { ospf: 'full', ospf6: 'full', isis: 'up', bgp: 'established', bfd: 'up' };

/**
 * The lines that `log-adjacency-changes` and `log-neighbor-changes` write to a daemon's log file. No observer reads
 * these lines.
 */
const STATE_CHANGE_PATTERNS = {
  ospf: /AdjChg: Nbr 10\..* -> (\S+)/,
  ospf6: /AdjChg: Nbr 10\..* -> (\S+)/,
  isis: /%ADJCHANGE: .* changed from \w+ to (\w+)/,
  bgp: /%ADJCHANGE: .* vrf default (\w+)/,
};

/** Returns the states that differ from the previous state. `wasUp` is the state before the first entry. */
const getTransitions = (states, wasUp) => states.filter(({ isUp }, i) => isUp !== (states[i - 1]?.isUp ?? wasUp));

/** Returns the transitions in a daemon's log file, in wall-clock time. */
function readLoggedTransitions(run, node, protocol) {
  const states = run.lines(`logs/${node}/${protocol}d.log`).flatMap((line) => {
    const [, state] = STATE_CHANGE_PATTERNS[protocol].exec(line) ?? [];
    if (state === undefined) return [];
    const [, wholeSeconds, fraction] = /^(\S+ [\d:]+)(\.\d+)/.exec(line);
    return {
      at: Date.parse(`${wholeSeconds} UTC`) / 1000 + Number(fraction),
      isUp: /Full|Up/.test(state),
    };
  });
  return getTransitions(states, false);
}

/** Returns the transitions of the state that a router sends in its BFD packets. */
function readSentBfdTransitions(frames, node) {
  const outbound = frames.filter((each) => each.protocol === 'bfd' && each.end === `${node}:eth1` && !each.isInbound);
  return getTransitions(
    outbound.map(({ at, isBfdUp }) => ({ at, isUp: isBfdUp })),
    true,
  );
}

/**
 * Computes the wall-clock time at ready without using an observer. The black hole from 4 s to 14 s ends the OSPFv3
 * adjacency 4 s after the last hello.
 */
function wallClockAtReady(run, frames) {
  const hello = frames.findLast(
    ({ protocol, end, isInbound, listsNeighbor, at }) =>
      protocol === 'ospf6' && end === 'r1:eth1' && isInbound && listsNeighbor && at < 10,
  );
  return readLoggedTransitions(run, 'r1', 'ospf6').find(({ isUp }) => !isUp).at - (hello.at + 4);
}

/** Asserts that bgpd's counters grew by the number of observed transitions between two readings. */
function assertCounted(observed, run, node) {
  const [first, last] = ['first', 'last'].map((which) => {
    const { output, from, to } = run.events.find(({ type, step }) => type === 'act' && step === `${which}-${node}`);
    const [, established, dropped] = /established (\d+); dropped (\d+)/.exec(output);
    return { count: Number(established) + Number(dropped), from: from / 1e9, to: to / 1e9 };
  });
  const counted = last.count - first.count;
  const [min, max] = [last.from, last.to].map((until) => observed.filter(({ at }) => at < until).length);
  assert.ok(
    min <= counted && counted <= max,
    `bgpd on ${node} counted ${counted} transitions, expected ${min} to ${max}`,
  );
}

describe('observers of FRR 8.4 and 10.3, compared with log files, counters and decoded frames', function () {
  this.timeout(600_000);
  const { path } = useTempDirectory();

  for (const seed of crossCheckSeeds) {
    it(`report exactly the changes of a flapping link, each at the correct time (seed ${seed})`, () => {
      const run = new FrrScenarioRun('flapping.yml', seed, path());
      const frames = run.frames('ospf || isis.hello || tcp.port == 179 || bfd');
      const readyAt = wallClockAtReady(run, frames);
      // Sessions end when the lab is stopped, less than a millisecond after this event.
      const endAt = run.events.find(({ type }) => type === 'settled').at - RESOLUTION_S;
      const isInRun = ({ at }) => at > 0 && at < endAt;
      for (const [protocol, upState] of Object.entries(UP_STATE_BY_PROTOCOL)) {
        for (const [node, peer] of [
          ['r1', 'r2'],
          ['r2', 'r1'],
        ]) {
          const label = `${protocol} of ${node}`;
          const reference = (
            protocol === 'bfd'
              ? readSentBfdTransitions(frames, node)
              : readLoggedTransitions(run, node, protocol).map((transition) => ({
                  ...transition,
                  at: transition.at - readyAt,
                }))
          ).filter(isInRun);
          const history = run.history(`${protocol}.state["${node}","${peer}"]`).filter(isInRun);
          assert.ok(
            history.every(({ value }) => value !== null),
            `${label} was unknown`,
          );
          const observed = getTransitions(
            history.map(({ at, value }) => ({ at, isUp: value === upState })),
            true,
          );
          assert.ok(reference.length >= 2, label);
          for (const reported of [observed, run.steps(node, protocol, 'detected').filter(isInRun)]) {
            assert.equal(reported.length, reference.length, label);
            reported.forEach(({ at }, i) => assertNear(at, reference[i].at, RESOLUTION_S, label));
          }
          if (protocol !== 'bfd') {
            assertMatchesFrames(observed, frames, { protocol, end: `${node}:eth1`, isInRun });
          }
          if (protocol === 'bgp') assertCounted(observed, run, node);
          if (protocol.startsWith('ospf')) continue;
          const flaps = run.valueAt(`${protocol}.flaps["${node}","${peer}"]`, endAt);
          assert.equal(flaps, reference.length / 2, label);
        }
      }
    });
  }
});
