import assert from 'node:assert/strict';
import { chaosRun } from '../run/chaos-run.ts';
import { assertMatchesReference, getEpochMs, parseEventLog, getSignalSteps, valueAt } from './signal-steps.ts';
import { crossCheckSeeds } from './cross-check-seeds.ts';

const UP_STATES = ['full', 'established', 'up'];
/** Each entry has a signal, the lines in BIRD's log file that it is compared with, and its resolution in ms. */
const REFERENCE_LOG_LINES = [
  ['ospf.state["b1","b2"]', 'ospfv2: Neighbor 10.255.0.2 .* to (\\S+)', 20],
  ['ospf.state["b1","f3"]', 'ospfv2: Neighbor 10.255.0.3 .* to (\\S+)', 20],
  ['ospf6.state["b1","b2"]', 'ospfv3: Neighbor 10.255.0.2 .* to (\\S+)', 20],
  ['bgp.state["b1","b2"]', 'b2: State changed to (\\S+)', 20],
  ['bgp.state["b1","f3"]', 'f3: State changed to (\\S+)', 20],
  ['bfd.state["b1","b2"]', 'bfd1: Session to fd00:12::2 .*?(\\S+)', 1020],
  ['bfd.state["b1","f3"]', 'bfd1: Session to 10.0.13.3 .*?(\\S+)', 1020],
];

for (const seed of crossCheckSeeds) {
  describe(`BIRD together with FRR, seed ${seed}`, function () {
    this.timeout(600_000);
    let run, events;
    const assertAt = (seconds, expected) => {
      const values = Object.keys(expected).map((signal) => [signal, valueAt(events, signal, seconds)]);
      assert.deepEqual(Object.fromEntries(values), expected, `at ${seconds} s`);
    };

    before(async () => {
      run = await chaosRun('test/lab/observe/bird/flaps.yml', '--kernel', 'embedded', '--seed', String(seed));
      assert.equal(run.code, 0, run.output);
      events = parseEventLog(run.logs[0]);
    });

    it("reports the same flaps as the daemon's log file", () => {
      for (const [signal, line, resolutionMs] of REFERENCE_LOG_LINES) {
        const lines = run.serviceLogs['b1/bird.log'].matchAll(new RegExp(`^(\\S+) <TRACE> ${line}$`, 'gm'));
        const reference = [...lines]
          .filter(([, , word]) => word !== 'reconfigured')
          .map(([, stamp, state]) => ({
            value: UP_STATES.includes(state.toLowerCase()),
            ms: stamp * 1000 - getEpochMs(events),
          }));
        const observed = getSignalSteps(events, signal).map(({ value, ms }) => ({
          value: value && UP_STATES.includes(value),
          ms,
        }));
        assertMatchesReference(observed, reference, {
          label: signal,
          untilMs: 33_000,
          resolutionMs,
        });
      }
    });

    it('counts each session once, with its prefixes, at the start and after all restarts', () => {
      for (const seconds of [0, Infinity]) {
        assertAt(seconds, {
          'ospf.neighbors': 2,
          'ospf6.neighbors': 1,
          'bgp.sessions': 2,
          'bfd.sessions': 2,
          'bfd.detection-time["b1","b2"]': 900e6,
          'bgp.received["b1","b2"]': 2,
          'bgp.sent["b1","f3"]': 1,
          'bgp.via["b1"]': 'b2',
          'bgp.as-path-length["b1"]': 1,
          'bgp.via["b2"]': 'b2',
        });
      }
    });

    it('reports why a session went down', () => {
      assertAt(3.1, {
        'bgp.reason["b1","b2"]': 'bfd',
        'bgp.reason["b1","f3"]': 'unreachable',
        'bgp.flaps["b1","b2"]': 1,
        'bgp.paths["b1"]': 0,
        'bfd.diagnostic["b1","b2"]': null,
      });
    });

    it('reports unknown for a frozen daemon, and no sessions for a dead daemon', () => {
      const allSignals = (value) => Object.fromEntries(REFERENCE_LOG_LINES.map(([signal]) => [signal, value]));
      assertAt(36.1, allSignals(null));
      assertAt(39.9, allSignals(null));
      for (const [signal] of REFERENCE_LOG_LINES)
        assertAt(46.1, { [signal]: signal.startsWith('ospf') ? 'down' : 'none' });
      assertAt(53.5, { 'bgp.state["b2","b1"]': 'none', 'bgp.established': false });
    });

    it('timestamps each SPF run like the log file, although BIRD delays the echo of these messages', () => {
      const lines = run.serviceLogs['b1/bird.log'].matchAll(
        /^(\S+) <TRACE> ospfv2: Starting routing table calculation$/gm,
      );
      const reference = [...lines]
        .map(([, stamp], value) => ({ value, ms: stamp * 1000 - getEpochMs(events) }))
        .filter(({ ms }) => ms > 1000);
      const observed = events
        .filter(
          ({ node, protocol, stage, since }) =>
            node === 'b1' && protocol === 'ospf' && stage === 'computed' && since > 1e9,
        )
        .map(({ since }, i) => ({ value: reference[i]?.value, ms: since / 1e6 }));
      assertMatchesReference(observed, reference, {
        label: 'SPF',
        untilMs: 33_000,
        resolutionMs: 20,
      });
    });

    it('logs steps and timers', () => {
      const eventsOfType = (type) => events.filter((event) => event.type === type && event.node === 'b1');
      const steps = new Set(eventsOfType('routing-step').map(({ protocol, stage }) => `${protocol} ${stage}`));
      const stages = ['ospf', 'ospf6', 'bgp'].flatMap((protocol) =>
        ['detected', 'flooded', 'computed'].map((stage) => `${protocol} ${stage}`),
      );
      assert.deepEqual(steps, new Set([...stages, 'bfd detected']));
      const timers = eventsOfType('routing-timers').flatMap(({ protocol, timers }) =>
        timers.map(({ name, valueNs }) => `${protocol} ${name} ${valueNs / 1e9}`),
      );
      for (const timer of ['ospf dead 4', 'ospf6 dead 3', 'ospf SPF tick 1', 'bgp hold 9', 'bfd detection time 0.9']) {
        assert.ok(timers.includes(timer), timers.join());
      }
    });
  });
}
