import assert from 'node:assert/strict';
import { createCheckContext, evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { PacketOrderTracker } from '../../../../src/plugins/probe/packets/packet-order.ts';
import { getConvergenceNotes, getConvergenceRows } from '../../../../src/results/report/format-convergence.ts';
import { buildConvergenceReport } from '../../../../src/results/report/sections/convergence.ts';
import { makeConvergingRun, routeChange, routingStep } from './converging-run.ts';
import { healthyHostEvents, S } from './make-run.ts';

/** Evaluates a run from `makeConvergingRun`. `flow` and `tables` are the results for the start of the cut. */
function analyze(spec) {
  const { run, events } = makeConvergingRun(spec);
  const convergence = buildConvergenceReport(run.plan, events, createCheckContext(run, events));
  // The convergence times in seconds: [flow at cut.start, flow at cut.end, tables at cut.start, tables at cut.end].
  const values = evaluateRun(run, events, healthyHostEvents).measures.map(({ value }) => value);
  const [{ flows: [flow], tables: [tables] }] = convergence.events; // prettier-ignore
  return { convergence, values, flow, tables };
}

// prettier-ignore
describe('convergence', () => {
  it("reports loss and convergence time separately, for the failure and for the healing", () => {
    const { convergence, values } = analyze();
    assert.deepEqual(values, [4, 2, 3.75, 1.5]);
    assert.deepEqual(getConvergenceRows({ convergence }).filter(([, source]) => source === 'users'), [
      ['cut starts at 10 s', 'users', '4 s', '4 s', '4 s ± 10 ms', 'detected 3 s, computed +250 ms, in the forwarding table +500 ms, traffic restored +250 ms'],
      ['cut is cleared at 30 s', 'users', 'none', '2 s', '2 s ± 10 ms', 'in the forwarding table 1.5 s, traffic restored +500 ms'],
    ]);
  });

  it("counts a prefix that all routers withdrew as lost if it returns, and names it otherwise", () => {
    const getLosses = (untilS) => {
      const { convergence } = analyze({ signals: { 'fib.unreachable': [[-1, 0]], 'fib.complete': [[-1, true], [10, false], [untilS, true]] } });
      return getConvergenceRows({ convergence }).filter(([, source]) => source === 'fib').map((row) => row[2]);
    };
    assert.deepEqual(getLosses(12), ['2 s', 'none']);
    assert.deepEqual(getLosses(31.5), ['prefixes missing 20 s', 'prefixes missing 1.5 s']);
  });

  it("does not take an observer with a derived signal named 'way' for a probe", () => {
    assert.deepEqual(analyze({ signals: { 'fib.way': [[-1, 'core']] } }).values, [4, 2, 3.75, 1.5]);
  });

  it("measures full convergence from the last loss, even after a long good period", () => {
    const { flow } = analyze({ signals: { 'users.answered': [[-1, true], [10, false], [14, true], [21, false], [22, true]] } });
    assert.deepEqual([flow.firstMs, flow.fullMs], [4000, 12_000]);
    assert.deepEqual(flow.loss, { count: 2, totalMs: 5000, longestMs: 4000 });
  });

  it("counts duplicated and reordered packets as impaired, not as lost", () => {
    const batch = { receivedSequence: [0, 2, 1, 3, 3, 4], receivedNs: [14, 15, 16, 17, 18, 19].map((s) => s * S) };
    const disorder = new PacketOrderTracker().add(batch);
    assert.deepEqual(disorder, { count: 2, from: 16 * S, to: 18 * S });
    const { flow } = analyze({ more: [{ t: 19 * S, type: 'flow-disordered', probe: 'users', ...disorder }] });
    assert.deepEqual([flow.fullMs, flow.loss.totalMs], [8000, 4000]);
  });

  it("has no value without five stable seconds before the next event or the end", () => {
    assert.deepEqual(analyze({ steps: { cut: [10, 30], other: [18, 20] } }).values, [null, 2, null, 1.5]);
    assert.deepEqual(analyze({ endS: 36 }).values, [4, null, 3.75, null]);
    assert.equal(analyze({ reason: 'interrupted' }).values[1], null);
  });

  it("does not count the end of a fault as a convergence", () => {
    const { flow, tables } = analyze({ signals: {
      'users.answered': [[-1, true], [10, false], [30, true]], 'users.way': [[-1, 'core']],
      'fib.unreachable': [[-1, 0], [10, 1], [30, 0]],
    } });
    assert.deepEqual([flow.outcome, flow.firstMs, flow.fullMs, tables.outcome], ['unsettled', null, null, 'unsettled']);
  });

  describe('without a route change', () => {
    /** Analyzes a run in which `users` loses packets in these [from, to] periods, in seconds. The path never changes. */
    function analyzeWithLoss(periods, { signals = {}, ...rest } = {}) {
      const answered = [[-1, true], ...periods.flatMap(([from, to]) => [[from, false], [to, true]])];
      return analyze({ reroutes: false, ...rest, signals: {
        'users.answered': answered, 'users.way': [[-1, 'core']], 'fib.unreachable': [[-1, 0]], ...signals,
      } });
    }
    const scattered = [[11, 11.01], [17, 17.02], [28, 28.01]];

    it("reports \"no reroute\" for scattered loss, with no first route and no convergence time", () => {
      const { convergence, values } = analyzeWithLoss(scattered);
      assert.deepEqual(getConvergenceRows({ convergence })[0].slice(3), ['-', 'no reroute', '']);
      assert.equal(values[0], null);
      for (const periods of [scattered.slice(0, 2), [[28, 28.01]], [...scattered, [29.98, 30]], [[12, 14], [26, 28]]]) {
        assert.equal(analyzeWithLoss(periods).flow.outcome, 'no-reroute', JSON.stringify(periods));
      }
    });

    it("reports \"not converged\" for a flow that is down at the end or most of the time", () => {
      for (const periods of [
        [[10, 30]], [[29.5, 30]], [...scattered, [29.5, 30]], [[12, 16], [27, 30]], [[10, 20], [20.01, 29.99]],
        [[10, 14], [14.1, 18], [18.1, 22], [22.1, 26], [26.1, 29.9]], [[10, 29.2]],
      ]) {
        assert.equal(analyzeWithLoss(periods).flow.outcome, 'unsettled', JSON.stringify(periods));
      }
    });

    it('keeps the time of an outage that ended on the same route', () => {
      assert.deepEqual([[[10, 10.25]], [[10, 13], [14, 16]]].map((periods) => analyzeWithLoss(periods).values[0]), [0.25, 6]);
    });

    it('claims "no reroute" only with evidence', () => {
      const withoutPath = { 'users.way': undefined };
      assert.equal(analyzeWithLoss(scattered, { signals: withoutPath }).flow.outcome, 'no-reroute');
      for (const change of [
        { more: [routeChange(17, 'r1')] },
        { signals: { 'users.way': [[-1, 'core'], [17, 'spare']] } },
        { signals: withoutPath, more: [routeChange(17, 'r2', '10.0.9.0/24')] },
        { signals: { ...withoutPath, 'fib.changes': [[-1, 0], [20, null]] } },
      ]) {
        assert.notEqual(analyzeWithLoss(scattered, change).flow.outcome, 'no-reroute', JSON.stringify(change));
      }
    });
  });

  it("reports that the run ended too early, and how to fix that", () => {
    const { convergence } = analyze({ endS: 34 });
    assert.deepEqual(getConvergenceRows({ convergence }).slice(2).map((row) => row[4]), Array(2).fill('the run ended too early'));
    assert.match(getConvergenceNotes(convergence).join(), /^The run ended too early.*Extend "recovery"/);
    assert.deepEqual(getConvergenceNotes(analyze({ endS: 34, reason: 'interrupted' }).convergence), []);
  });

  it("reports that the next event came too early", () => {
    const { convergence } = analyze({ steps: { cut: [10, 30], other: [18, 20] } });
    assert.deepEqual(getConvergenceRows({ convergence }).slice(0, 2).map((row) => row[4]), Array(2).fill('the next event came too early'));
  });

  it('takes a recovery just before the next event as real, unless its packets may have been queued', () => {
    const getOutcome = (delayMaxNs, ...earlier) => analyze({
      signals: { 'users.answered': [[-1, true], [10, false], ...earlier, [29.2, true]] },
      more: [{ t: 31 * S, type: 'probe', probe: 'users', since: 29 * S, sent: 100, received: 80, late: 0, delayMinNs: 1e6, delayMeanNs: 1e6, delayMaxNs }],
    }).flow.outcome;
    assert.deepEqual([getOutcome(1e6), getOutcome(0.8 * S), getOutcome(1e6, [27, true], [28, false])], ['too-early', 'unsettled', 'unsettled']);
  });

  it('does not blame the end of the run for a network that is broken or oscillates', () => {
    const getLastOutcomes = (spec) => {
      const { flows, tables } = analyze(spec).convergence.events.at(-1);
      return [flows[0].outcome, tables[0].outcome];
    };
    assert.deepEqual(getLastOutcomes({ endS: 34, signals: {
      'users.answered': [[-1, true], [33, false]], 'fib.unreachable': [[-1, 0], [33, 1]],
    } }), ['unsettled', 'unsettled']);
    const flapsS = [32, 36, 40, 44, 48];
    assert.deepEqual(getLastOutcomes({
      more: flapsS.map((atS) => routeChange(atS, 'r1')),
      signals: { 'users.way': [[-1, 'core'], ...flapsS.map((atS, i) => [atS, i % 2 ? 'core' : 'spare'])] },
    }), ['unsettled', 'unsettled']);
  });

  it("takes the phases from BIRD's messages that arrive just after the route change", () => {
    const getStages = (more) => analyze({ reroutes: false, more: [routeChange(18, 'r1'), ...more] }).tables.nodes[0].phases
      .map(({ stage, afterMs }) => `${stage} ${afterMs}`);
    assert.deepEqual(
      getStages([routingStep(15, 'r2', 'detected'), routingStep(18.0001, 'r1', 'detected'), routingStep(18.0002, 'r1', 'computed')]),
      ['detected 8000', 'computed 8000', 'in-fib 8000'],
    );
    assert.deepEqual(getStages([routingStep(18.0001, 'r2', 'detected'), routingStep(18.5, 'r1', 'computed')]), ['in-fib 8000']);
    // FRR timestamps its messages itself, so a later step is not the cause.
    assert.deepEqual(getStages([routingStep(17.5, 'r1', 'in-zebra'), routingStep(18.0001, 'r1', 'computed')]), ['in-zebra 7500', 'in-fib 8000']);
  });

  it("does not count tables as healed if they lack routes from before the fault", () => {
    assert.deepEqual(analyze({ signals: { 'fib.complete': [[-1, true], [10, false]] } }).values.slice(2), [3.75, null]);
  });

  it("attributes the end of an outage to the fault", () => {
    const { convergence } = analyze({ signals: {
      'users.delay-max': [[-1, 0.25 * S]], 'users.answered': [[-1, true], [10, false], [30, true]],
    } });
    assert.deepEqual(convergence.events.map(({ flows }) => flows[0].loss.totalMs), [20_000, 0]);
  });

  it("does not count a non-forwarding route as the first route", () => {
    assert.equal(analyze({ more: [routeChange(11, 'r2', '0.0.0.0/0', 'throw')] }).tables.firstMs, 3750);
  });

  it("detects no reordering when several receivers got their packets in order", () => {
    assert.equal(new PacketOrderTracker().add({ receivedSequence: [2, 3, 0, 1], receivedNs: [12, 13, 10, 11] }), undefined);
  });

  it("does not report 0 s for a flow that has not returned to its path", () => {
    assert.equal(analyze({ signals: { 'users.way': [[-1, 'core'], [14, 'spare']] } }).values[1], null);
  });

  describe('after an event that changes nothing', () => {
    const signals = { 'users.answered': [[-1, true]], 'users.way': [[-1, 'core']], 'fib.unreachable': [[-1, 0]] };
    const deadTimer = (valueS) => ({ t: -S, type: 'routing-timers', node: 'r1', protocol: 'ospf', timers: [{ name: 'dead', valueNs: valueS * S }] });
    function measure(spec, plan = {}) {
      const { run, events } = makeConvergingRun({ reroutes: false, signals, ...spec });
      return evaluateRun({ ...run, plan: { ...run.plan, ...plan } }, events, healthyHostEvents).measures;
    }

    it('is 0 s, to within one packet, once the dead interval has passed', () => {
      assert.deepEqual(measure({ more: [deadTimer(4)] }).map(({ value, bounds }) => [value, bounds]), Array(4).fill([0, [0, 0.01]]));
    });

    it('asks for a step that outlasts the dead interval', () => {
      const more = [deadTimer(40)];
      assert.match(measure({ more })[0].notes[0], /only after 45 s. Make the step/);
      assert.equal(measure({ more, steps: { cut: [10, 56] }, endS: 60 })[0].value, 0);
    });

    it('asks for an observer if the timers of the routers are unknown', () => {
      assert.match(measure({}, { observers: [] })[0].notes[0], /Add a 'routes' observer/);
    });

    it('has a value for a flow over static routes, but not for their tables', () => {
      assert.deepEqual(measure({}).map(({ value }) => value), [0, 0, null, null]);
    });

    it('has no value for tables that still have the routes of the fault', () => {
      assert.match(measure({ more: [deadTimer(4), routeChange(14, 'r1')] })[3].notes[0], /may still return/);
    });
  });

  it("has no value when records were lost", () => {
    const withGap = (source) => ({ more: [{ t: 21 * S, type: 'gap', source, lost: 1, since: 20 * S }] });
    assert.deepEqual(analyze(withGap('netlink')).values, [4, 2, null, 1.5]);
    assert.equal(analyze(withGap('users')).flow.loss, null);
    assert.equal(analyze({ signals: { 'users.way': [[-1, 'core'], [14, null], [15, 'spare']] } }).flow.outcome, 'unknown');
  });

  it("attributes packets in flight to the event that hits them", () => {
    const { values, convergence } = analyze({ signals: {
      'users.delay-max': [[-1, 0.25 * S]],
      'users.answered': [[-1, true], [10, false], [14, true], [29.75, false], [30, true]],
    } });
    assert.deepEqual([values[0], convergence.events[1].flows[0].loss.totalMs], [4, 250]);
  });

  it("takes phases only from the flow's routes on its path, and from no step before the event", () => {
    const more = [routeChange(13.8, 'fw-a'), routeChange(13.9, 'r2', '10.0.3.0/24'), routingStep(13.5, 'r2', 'in-zebra'), routingStep(9, 'r1', 'flooded')];
    const { flow, tables } = analyze({ more });
    assert.deepEqual(flow.phases, analyze().flow.phases);
    assert.deepEqual(tables.nodes.map(({ node }) => node), ['r2', 'fw-a', 'r1']);
  });

  it("gives a lower bound for a flow whose path is not visible", () => {
    assert.equal(getConvergenceRows(analyze({ signals: { 'users.way': undefined } }))[0][4], 'at least 4 s');
  });

  it("lists the active timers, and the nodes on which they differ", () => {
    const deadTimerEvent = (atS, node, valueS) => ({ t: atS * S, type: 'routing-timers', node, protocol: 'ospf', timers: [{ name: 'dead', valueNs: valueS * S }] });
    const { convergence } = analyze({ more: [deadTimerEvent(-1, 'r1', 40), deadTimerEvent(-0.5, 'r1', 4), deadTimerEvent(-1, 'r2', 8)] });
    assert.deepEqual(getConvergenceNotes(convergence), ['OSPF timers: dead 4 s (r1), dead 8 s (r2)']);
  });

  it('keeps the longest events of a flap, and counts the rest', () => {
    const steps = Object.fromEntries(Array.from({ length: 70 }, (_, i) => [`s${i}`, [i / 4, i / 4 + 0.125]]));
    const { events, leftOut } = analyze({ steps }).convergence;
    assert.deepEqual([events.length, leftOut, events.at(-1).causes], [100, 40, [{ step: 's69', kind: 'healing' }]]);
  });
});
