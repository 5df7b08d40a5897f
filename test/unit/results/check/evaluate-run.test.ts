import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { upgradeEvent } from '../../../../src/results/check/log/upgrade-event.ts';
import type { RunResult } from '../../../../src/results/check/result.ts';
import type { PlannedStep } from '../../../../src/experiment/plan/plan.ts';
import type { FaultVerificationEvent, NodeFaultEvent, RunEvent } from '../../../../src/model/events/events.ts';
import { always, healthyHostEvents, makeRun, position, S, type RunSpec } from './make-run.ts';
import type { HostEvent } from '../../../../src/model/events/host-events.ts';

/** A run that passes the check `x <= 1`. */
const passingRun = { signals: { x: [[-1, 1]] } } as const satisfies RunSpec;
/** A run that fails the check for 1 s. */
const failingRun = { signals: { x: [[-1, 1], [30, 2], [31, 1]] } } as const satisfies RunSpec; // prettier-ignore
const check = always('x <= 1');

function evaluate(spec: RunSpec, host: readonly HostEvent[] = healthyHostEvents): RunResult {
  const { run, events } = makeRun({ checks: [check], ...spec });
  return evaluateRun(run, events.flatMap(upgradeEvent), host);
}

const step: PlannedStep = {
  id: 'cut',
  position,
  startNs: 20 * S,
  endNs: 60 * S,
  active: [{ fromNs: 20 * S, toNs: 60 * S }],
  faults: [
    { kind: 'drop', params: { match: {} }, target: { directions: [{ link: 'dci', direction: 'a>b' }], endpoints: [] } },
  ],
  describe: 'drop 30%',
}; // prettier-ignore

/** Describes a passing run with one measurement of the fault. By default, the fault drops 30 % of 1000 packets. */
const withMeasurement = (overrides: Partial<FaultVerificationEvent>): RunSpec => ({
  ...passingRun,
  steps: { cut: [20, 60] },
  plan: { steps: [step] },
  more: [
    {
      t: 60 * S,
      type: 'dose',
      step: 'cut',
      fault: 0,
      link: 'dci',
      direction: 'a>b',
      quantity: 'loss',
      asked: 0.3,
      measured: 0.3,
      seen: 1000,
      hit: 300,
      ...overrides,
    },
  ],
});

/** Returns a measurement that is derived from frame timestamps, with its confidence interval. */
const timedMeasurement = (quantity: string, configured: number, measured: number, halfWidth: number): Partial<FaultVerificationEvent> => ({
   quantity, asked: configured, measured, hit: 500,
  interval: [measured - halfWidth, measured + halfWidth],
}); // prettier-ignore

describe('the combined outcome of a run', () => {
  const hostDelay = (maxMs: number): HostEvent => ({ wall: 1500, type: 'late', count: 3, maxMs });
  const stall: HostEvent = { wall: 1500, type: 'stall', wallMs: 9000, culprit: 'mariadbd' };
  const setupFailure = (message: string, key = 'exec'): RunEvent => ({
    t: -S,
    type: 'notice',
    node: 'r1',
    key,
    message,
  });
  const ignoredConfig: RunEvent = {
    t: 0,
    type: 'notice',
    node: 'r1',
    key: 'configuration',
    otherLab: true,
    message: 'keepalived: Disabling track script up since not found/accessible',
  };
  const leftover: HostEvent = { wall: 2001, type: 'left-behind', what: ['veth w1a'] };
  const faultWithoutEffect = withMeasurement({ measured: 0, hit: 0 });
  const way = { link: 'dci', direction: 'a>b' } as const;
  const stormStop: RunEvent = {
    t: 60 * S, type: 'storm-aborted', step: 'cut', fault: 0, ...way, segment: way, amplification: 35.4, most: 10,
  }; // prettier-ignore

  const cases: readonly [name: string, spec: RunSpec, host: readonly HostEvent[], outcome: RunResult['outcome'], reason: RegExp][] = [
    ['a passed check', passingRun, healthyHostEvents, 'pass', /1 check passed/],
    ['a failed check', failingRun, healthyHostEvents, 'fail', /^Failed: "it"\. x <= 1 was false for 1 s in 1 episode/],
    ['a failed check when the fault had no effect', { ...faultWithoutEffect, ...failingRun }, healthyHostEvents, 'inconclusive', /configured effect.*measured loss 0 %, configured 30 %/],
    ['a storm that was stopped', { ...faultWithoutEffect, more: [...faultWithoutEffect.more, stormStop] }, healthyHostEvents, 'inconclusive', /found a loop.*35\.4 times \(limit 10\).*'abort-above'/],
    ['a passed check when the measured delay was wrong', withMeasurement(timedMeasurement('delay', 20e6, 23e6, 0.5e6)), healthyHostEvents, 'inconclusive', /measured delay 23 ms, configured 20 ms/],
    ['a failed check when lab time stalled', failingRun, [...healthyHostEvents, stall], 'fail', /was false/],
    ['a failed check when frames may have bypassed the fault', { ...withMeasurement({ bypassed: 3 }), ...failingRun }, healthyHostEvents, 'fail', /was false/],
    ['a passed check when frames may have bypassed the fault', withMeasurement({ bypassed: 3 }), healthyHostEvents, 'inconclusive', /may have bypassed/],
    ['a failed check when frames were routed across a partition', { ...withMeasurement({ routed: 3 }), ...failingRun }, healthyHostEvents, 'inconclusive', /were routed across/],
    ['a failed check when the logs of the host are missing', failingRun, [], 'fail', /was false/],
    ['a stall', passingRun, [...healthyHostEvents, stall], 'inconclusive', /^lab time stalled.*mariadbd/],
    ['a stall while a program computes', passingRun, [...healthyHostEvents, { ...stall, culprit: 'comm=spin in wait_stub_done_seccomp' }], 'inconclusive', /a program computes without system calls.*--clock real/],
    ['a failed check with a failed cleanup', failingRun, [...healthyHostEvents, leftover], 'not-clean', /veth w1a/],
    ['a passed check with a failed cleanup', passingRun, [...healthyHostEvents, leftover], 'not-clean', /veth w1a/],
    ['a signal without a value', { signals: {} }, healthyHostEvents, 'inconclusive', /had no value/],
    ['a host delay far below every limit', passingRun, [...healthyHostEvents, hostDelay(300)], 'pass', /passed/],
    ['a host delay long enough to cause an outage', passingRun, [...healthyHostEvents, hostDelay(1500)], 'inconclusive', /3 packets were sent late/],
    ['a host delay with the warp clock', { ...passingRun, clock: 'warp' }, [...healthyHostEvents, hostDelay(1500)], 'pass', /passed/],
    ['a host delay above the margin of a check', { ...failingRun, checks: [always('x <= 1', { longest: 1.2 })] }, [...healthyHostEvents, hostDelay(300)], 'inconclusive', /exceeds the margin of "it"/],
    ['a host delay longer than the violation of a check without a budget', { signals: { x: [[-1, 1], [30, 2], [30.2, 1]] } }, [...healthyHostEvents, hostDelay(300)], 'inconclusive', /exceeds the margin of "it"/],
    ['a host delay shorter than the violation of a check without a budget', failingRun, [...healthyHostEvents, hostDelay(300)], 'fail', /was false/],
    ['a killed run', passingRun, [...healthyHostEvents, { wall: 1, type: 'killed', reason: 'wall limit' }], 'inconclusive', /wall limit/],
    ['an interrupted run', { ...passingRun, reason: 'interrupted' }, healthyHostEvents, 'inconclusive', /interrupted/],
    ['a run that was interrupted after a violation', { ...failingRun, reason: 'interrupted' }, healthyHostEvents, 'fail', /was false/],
    ['a truncated log', { ...passingRun, reason: 'truncated' }, healthyHostEvents, 'inconclusive', /killed/],
    ['a lab that could not be started', { ...passingRun, ready: false, reason: 'lab-failed' }, healthyHostEvents, 'inconclusive', /could not be started/],
    ['a failed setup command', { ...passingRun, more: [setupFailure('ip link add x type gre: exit code 2: no key')] }, healthyHostEvents, 'inconclusive', /the lab setup was incomplete.*r1: ip link add x/],
    ['a missing sysctl from the lab file', { ...passingRun, more: [setupFailure('net.ipv4.ip_foward = 1: the kernel has no such sysctl', 'sysctl')] }, healthyHostEvents, 'inconclusive', /the lab setup was incomplete: r1: net.ipv4.ip_foward/],
    ['a missing sysctl from an image', { ...passingRun, more: [setupFailure('net.ipv6.conf.all.forwarding = 1: none', 'sysctls')] }, healthyHostEvents, 'pass', /passed/],
    ['a removal command whose target does not exist', { ...passingRun, more: [setupFailure('ip route del default: exit code 2: No such process')] }, healthyHostEvents, 'pass', /passed/],
    ['a failed command whose error text contains a removal keyword', { ...passingRun, more: [setupFailure('ip route add 10.9.0.0/16 dev eth1: exit code 2: RTNETLINK answers: Network is down')] }, healthyHostEvents, 'inconclusive', /r1: ip route add/],
    ['one failed command in a batch', { ...passingRun, more: [setupFailure('RTNETLINK answers: File exists\nip addr add 10.0.0.1/24 dev eth1\nError: Nexthop has invalid gateway.\nip route add 10.9.0.0/16 via 10.0.9.1\nCannot find device "eth9"\nip link del eth9')] }, healthyHostEvents, 'inconclusive', /setup was incomplete: r1: Error: Nexthop has invalid gateway.; ip route add/],
    ['a failed removal that skipped the rest of a shell line', { ...passingRun, more: [setupFailure("sh -c ip link del br0 && ip link add br0 type bridge: exit code 1: Cannot find device \"br0\"")] }, healthyHostEvents, 'inconclusive', /sh -c/],
    ['a removal that was not permitted', { ...passingRun, more: [setupFailure('ip link del eth1: exit code 2: RTNETLINK answers: Operation not permitted')] }, healthyHostEvents, 'inconclusive', /ip link del/],
    ['a batch with only harmless failures', { ...passingRun, more: [setupFailure('RTNETLINK answers: File exists\nip addr add 10.0.0.1/24 dev eth1\nCannot find device "eth9"\nip link set eth9 down')] }, healthyHostEvents, 'pass', /passed/],
    ['a daemon that ignored part of its configuration', { ...passingRun, more: [ignoredConfig] }, healthyHostEvents, 'inconclusive', /setup was incomplete: r1: keepalived: Disabling/],
    ['a failed check when a daemon ignored part of its configuration', { ...failingRun, more: [ignoredConfig] }, healthyHostEvents, 'inconclusive', /setup was incomplete: r1: keepalived: Disabling/],
    ['a failed check after a failed setup command', { ...failingRun, more: [setupFailure('ip link add x type gre: exit code 2: no key')] }, healthyHostEvents, 'inconclusive', /setup was incomplete: r1: ip link add/],
    ['a daemon that ignored part of its configuration in a later boot', { ...passingRun, more: [{ ...ignoredConfig, t: S }] }, healthyHostEvents, 'inconclusive', /r1 \(after a restart\): keepalived/],
    ['a setup command that failed in a later boot', { ...passingRun, more: [{ ...setupFailure('mkdir /data/x: exit code 1: File exists'), t: S }] }, healthyHostEvents, 'inconclusive', /r1 \(after a restart\): mkdir/],
    ['a configuration warning that is not specific to this lab', { ...passingRun, more: [setupFailure('nginx: conflicting server name', 'configuration')] }, healthyHostEvents, 'pass', /passed/],
    ['a lab that never became ready after a daemon ignored part of its configuration', { ...passingRun, ready: false, reason: 'never-ready', more: [ignoredConfig] }, healthyHostEvents, 'inconclusive', /; the lab setup was incomplete: r1: keepalived/],
    ['a scenario without checks', { ...passingRun, checks: [] }, healthyHostEvents, 'pass', /has no checks/],
    ['an expected failure', { ...failingRun, checks: [always('x <= 1', {}, undefined, 'bug 7')] }, healthyHostEvents, 'pass', /^0 of 1 check passed, 1 expected failure: "it"$/],
  ]; // prettier-ignore

  for (const [name, spec, host, outcome, reason] of cases) {
    it(`returns ${outcome} for ${name}`, () => {
      const result = evaluate(spec, host);
      assert.equal(result.outcome, outcome, result.reason);
      assert.match(result.reason, reason);
    });
  }

  it('explains whether a fault was ignored or had no receiver', () => {
    const rogue = { ...step, faults: [{ ...step.faults[0]!, kind: 'rogue-vrrp' }] };
    const getReason = (routerCount: number): string => {
      const spec = withMeasurement({ quantity: 'heeded', asked: 1, measured: 0, seen: routerCount, hit: 0 });
      return evaluate({ ...spec, plan: { steps: [rogue] } }).reason;
    };
    assert.match(getReason(1), /the VRRP master did not step down/);
    assert.match(getReason(0), /no VRRP router with this VRID was seen on the LAN/);
  });

  it("lets 'may-be-idle' excuse frames that were ignored, but not frames without a receiver", () => {
    const rogue = { ...step, faults: [{ ...step.faults[0]!, kind: 'rogue-vrrp' }] };
    const run = (seen, mayBeIdle) => {
      const spec = withMeasurement({ quantity: 'heeded', asked: 1, measured: 0, seen, hit: 0 });
      return evaluate({ ...spec, plan: { steps: [{ ...rogue, mayBeIdle }] } });
    };
    assert.match(run(1, undefined).reason, /add 'may-be-idle: true'/);
    assert.deepEqual([run(1, true).outcome, run(0, true).outcome], ['pass', 'inconclusive']);
    assert.match(run(1, true).reason, /a fault was idle in 'cut'/);
  });

  it('reports each axis separately', () => {
    const result = evaluate(failingRun, [...healthyHostEvents, leftover]);
    assert.equal(result.verdict.outcome, 'fail');
    assert.equal(result.host.outcome, 'valid');
    assert.equal(result.clean.outcome, 'not-clean');
  });

  it('names each condition and its last value when the lab never became ready', () => {
    const neverReady: RunEvent = {
      t: 99 * S,
      type: 'never-ready',
      conditions: [
        { text: 'gw.masters == 1', value: false, signals: { 'gw.masters': 2 } },
        { text: 'users.ok', value: null, signals: { 'users.ok': null } },
        { text: 'tree.roots == 1', value: true, signals: { 'tree.roots': 1 } },
      ],
    };
    const result = evaluate({ ...passingRun, ready: false, reason: 'never-ready', more: [neverReady] });
    assert.equal(result.outcome, 'inconclusive');
    assert.equal(
      result.reason,
      'the lab never became ready: gw.masters == 1 is false (gw.masters = 2); users.ok is unknown',
    );
  });

  it('fails cleanup when the fingerprint differs, and is unknown when the final one is missing', () => {
    const changedFingerprint = healthyHostEvents.map((event) =>
      event.type === 'fingerprint' && event.when === 'after' ? { ...event, digest: 'b' } : event,
    );
    assert.equal(evaluate(passingRun, changedFingerprint).clean.outcome, 'not-clean');
    assert.equal(evaluate(passingRun, healthyHostEvents.slice(0, 2)).clean.outcome, 'unknown');
    assert.equal(evaluate(passingRun, []).host.outcome, 'unknown');
  });
});

describe('a step with an end condition', () => {
  /** Evaluates a step from 20 s to 21 s whose end condition has been true since `sinceS`. */
  const evaluateUntil = (sinceS: number, holdS = 0): RunResult => {
    const ends = { type: 'condition', conditions: [], holdNs: holdS * S, leftoverNs: S } as const;
    const trigger = { type: 'triggered', step: 'cut', edge: 'end', text: 'x == 1' } as const;
    return evaluate({
      ...passingRun,
      steps: { cut: [20, 21] },
      plan: { steps: [{ ...step, ends }] },
      more: [...(withMeasurement({}).more ?? []), { t: 21 * S, ...trigger, since: sinceS * S }],
    });
  };

  it('is inconclusive when the condition was already true at the start and ended the step at once', () => {
    assert.equal(evaluateUntil(20).outcome, 'inconclusive');
    assert.match(
      evaluateUntil(20).reason,
      /'cut' lasted only 1 s: its end condition x == 1 was already true when it started/,
    );
    assert.equal(evaluateUntil(20.5).outcome, 'pass');
    assert.equal(evaluateUntil(20, 2).outcome, 'pass');
  });
});

describe('a rate limit that the traffic never reached', () => {
  it('is mentioned in the reason of a pass', () => {
    const rate = { quantity: 'rate', asked: 4e6, measured: null, hit: 0 } as const;
    const { outcome, reason } = evaluate(withMeasurement(rate));
    assert.equal(outcome, 'pass');
    assert.match(reason, /; traffic stayed below the rate limit in 'cut'$/);
  });
});

describe('a fault with a frame filter', () => {
  const [fault] = step.faults;
  const filteredStep = { ...step, faults: [{ ...fault, params: { match: { protocol: 'vrrp' } } }] };
  const evaluateFiltered = (overrides: Partial<FaultVerificationEvent>): RunResult =>
    evaluate({ ...withMeasurement(overrides), plan: { steps: [filteredStep as PlannedStep] } });

  it('names the filter and the link when no frame matched', () => {
    const steps = [{ ...filteredStep, describe: 'drop dci (r1 ↔ r2): drop vrrp' } as PlannedStep];
    const { reason } = evaluate({ ...withMeasurement({ measured: null, seen: 0, hit: 0 }), plan: { steps } });
    assert.match(
      reason,
      /the filter of step 'cut' \(drop vrrp on dci[^:]*(?::eth\d[^:]*)*\); if .*'may-be-idle: true'/,
    );
  });

  it('is inconclusive when no frame matched', () => {
    const { outcome, reason } = evaluateFiltered({ measured: null, seen: 0, hit: 0 });
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, /^1 check passed, but no packet matched the filter of step 'cut'/);
    assert.equal(evaluateFiltered({}).outcome, 'pass');
  });

  it('passes with may-be-idle when no frame matched, but not with a wrong effect', () => {
    const plan = { steps: [{ ...filteredStep, mayBeIdle: true }] };
    const idle = evaluate({ ...withMeasurement({ measured: null, seen: 0, hit: 0 }), plan });
    assert.deepEqual([idle.outcome, idle.reason], ['pass', "1 check passed; no traffic hit the fault in 'cut'"]);
    for (const wrong of [
      { measured: 0, hit: 0 },
      { measured: null, seen: 0, hit: 0, undecided: 1 },
    ]) {
      assert.equal(evaluate({ ...withMeasurement(wrong), plan }).outcome, 'inconclusive');
    }
  });

  it('passes with a size filter when senders switch to smaller frames', () => {
    const noMatch = { measured: null, seen: 0, hit: 0 };
    const sizeFilteredStep = { ...step, faults: [{ ...fault, params: { match: { largerThanBytes: 1460 } } }] };
    const evaluateSizeFiltered = (overrides: Partial<FaultVerificationEvent>): RunResult =>
      evaluate({ ...withMeasurement(overrides), plan: { steps: [sizeFilteredStep as PlannedStep] } });
    const { outcome, reason } = evaluateSizeFiltered({ ...noMatch, near: 900 });
    assert.equal(outcome, 'pass');
    assert.match(reason, /; no traffic hit the fault in 'cut'$/);
    // No sender came close to the size limit.
    assert.equal(evaluateSizeFiltered({ ...noMatch, near: 0 }).outcome, 'inconclusive');
  });

  it('passes and is reported as idle when the filter matches all frames', () => {
    const idle = evaluate(withMeasurement({ measured: null, seen: 0, hit: 0 }));
    assert.equal(idle.outcome, 'pass');
    assert.match(idle.reason, /; no traffic hit the fault in 'cut'$/);
  });
});

describe('fault verification', () => {
  const cases: readonly [name: string, measurement: Partial<FaultVerificationEvent>, outcome: RunResult['dose']['outcome'], measurementResult: string][] = [
    ['the configured loss', {}, 'delivered', 'as-asked'],
    ['a loss within the sampling error', { measured: 0.34, hit: 340 }, 'delivered', 'as-asked'],
    ['a loss outside the sampling error', { measured: 0.42, hit: 420 }, 'not-delivered', 'off'],
    ['a large deviation in a small sample', { measured: 0.5, seen: 10, hit: 5 }, 'delivered', 'as-asked'],
    ['a cut that lets frames through', { quantity: 'cut', asked: 1, measured: 0.9, hit: 900 }, 'not-delivered', 'off'],
    ['a complete cut', { quantity: 'cut', asked: 1, measured: 1, hit: 1000 }, 'delivered', 'as-asked'],
    ['a link without traffic', { measured: null, seen: 0, hit: 0 }, 'delivered', 'nothing-met-it'],
    ['the configured delay', timedMeasurement('delay', 20e6, 20.1e6, 0.1e6), 'delivered', 'as-asked'],
    ['a significantly different delay', timedMeasurement('delay', 20e6, 23e6, 0.5e6), 'not-delivered', 'off'],
    ['a different delay with a wide confidence interval', timedMeasurement('delay', 20e6, 23e6, 3e6), 'delivered', 'as-asked'],
    ['a different jitter', timedMeasurement('jitter', 5e6, 2e6, 0.3e6), 'not-delivered', 'off'],
    ['the configured rate', timedMeasurement('rate', 4e6, 4.05e6, 1e3), 'delivered', 'as-asked'],
    ['a different rate', timedMeasurement('rate', 4e6, 6e6, 1e3), 'not-delivered', 'off'],
    ['a rate limit that the traffic never reached', { quantity: 'rate', asked: 4e6, measured: null, hit: 0 }, 'delivered', 'not-reached'],
    ['a carrier fault', { quantity: 'carrier', asked: null, measured: null, seen: 0, hit: 0 }, 'delivered', 'not-counted'],
    ['a delay without traffic', { quantity: 'delay', asked: 20e6, measured: null, seen: 0, hit: 0 }, 'delivered', 'nothing-met-it'],
    ['a delay that could not be measured', { quantity: 'delay', asked: 20e6, measured: null, hit: 0 }, 'delivered', 'not-counted'],
    ['a quantity without a configured value', { asked: null, measured: null }, 'delivered', 'not-counted'],
  ]; // prettier-ignore

  for (const [name, overrides, outcome, measurementResult] of cases) {
    it(`returns ${measurementResult} for ${name}`, () => {
      const result = evaluate(withMeasurement(overrides));
      assert.equal(result.dose.outcome, outcome, result.dose.problems.join());
      assert.equal(result.dose.faults[0]?.doses[0]?.judged, measurementResult);
    });
  }

  it('notes a rate limit that the traffic never reached, unless its queue dropped frames', () => {
    const rate = withMeasurement({ quantity: 'rate', asked: 4e6, measured: null, hit: 0 });
    const getReason = (hit: number): string => {
      const counter = withMeasurement({ quantity: 'impair', asked: null, measured: hit / 1000, hit });
      return evaluate({ ...rate, more: [...(counter.more ?? []), ...(rate.more ?? [])] }).reason;
    };
    assert.equal(getReason(0), "1 check passed; traffic stayed below the rate limit in 'cut'");
    assert.equal(getReason(5), '1 check passed');
  });

  it("notes that 'only' has excluded every fault", () => {
    const { reason } = evaluate({ ...passingRun, plan: { isEmptiedByOnly: true } });
    assert.equal(reason, "1 check passed; no fault was injected, because 'only' excludes every fault");
  });

  it('is not delivered when a step was not injected', () => {
    const result = evaluate({ ...passingRun, plan: { steps: [step] } });
    assert.equal(result.dose.outcome, 'not-delivered');
    assert.deepEqual(result.dose.problems, ["step 'cut' was not injected"]);
  });

  it('does not apply to a control run', () => {
    const { run, events } = makeRun({ ...passingRun, plan: { steps: [step] } });
    const result = evaluateRun({ ...run, noFaults: true }, events, healthyHostEvents);
    assert.equal(result.dose.outcome, 'not-asked');
    assert.equal(result.dose.faults[0]?.window, null);
  });

  it('describes each fault of a step separately', () => {
    const stepWithTwoFaults = { ...step, faults: [...step.faults, ...step.faults], describeEach: ['a', 'b'] };
    const { faults } = evaluate({ ...passingRun, plan: { steps: [stepWithTwoFaults] } }).dose;
    assert.deepEqual(
      faults.map(({ describe }) => describe),
      ['a', 'b'],
    );
  });

  it('names the direction by its endpoints', () => {
    const [fault] = evaluate(withMeasurement({})).dose.faults;
    assert.equal(fault?.target, 'dci (sw-a:eth3 -> sw-b:eth3)');
    assert.equal(fault.doses[0]?.way, 'sw-a:eth3 -> sw-b:eth3');
  });
});

describe('settled', () => {
  const conditions = makeRun({}).run.plan.ready.that;
  /** Describes a run whose final condition has this value. Null means unknown. */
  const withFinalCondition = (value: boolean | null): RunSpec => ({
    ...passingRun,
    signals: { ...passingRun.signals, 'users-a.ok': [[-1, true]], 'gw.masters': [[-1, value === null ? null : value ? 1 : 2]] }, // prettier-ignore
    plan: { settled: conditions, recovery: { type: 'until', conditions, holdNs: 0, atMostNs: 9e9 } },
    more: [
      {
        t: 100 * S,
        type: 'settled',
        holds: value === true,
        conditions: [{ text: 'gw.masters == 1', value, signals: { 'gw.masters': value === null ? null : 2 } }],
      },
    ],
  });
  const getSettledCheck = (spec: RunSpec) => evaluate(spec).checks.find(({ name }) => name === 'settled');

  it('fails and reports the condition with its values', () => {
    const result = getSettledCheck(withFinalCondition(false));
    assert.equal(result?.outcome, 'fail');
    assert.equal(result.observed, 'gw.masters == 1 is false (gw.masters = 2)');
    assert.match(result.notes.join(), /did not recover within 9 s/);
  });

  it('passes when all conditions are true', () => {
    assert.equal(getSettledCheck(withFinalCondition(true))?.outcome, 'pass');
  });

  it('is inconclusive when a condition is unknown', () => {
    assert.equal(getSettledCheck(withFinalCondition(null))?.outcome, 'inconclusive');
  });

  it('is inconclusive while its signals may still lag behind the last fault', () => {
    const evaluateWithFaultEnd = (endS: number) =>
      getSettledCheck({ ...withFinalCondition(true), steps: { cut: [20, endS] }, resolutionMs: 500 });
    assert.equal(evaluateWithFaultEnd(99.8)?.outcome, 'inconclusive');
    assert.match(evaluateWithFaultEnd(99.8)?.notes.join() ?? '', /200 ms after the last fault/);
    assert.equal(evaluateWithFaultEnd(99)?.outcome, 'pass');
  });

  it('is inconclusive when the run ended early', () => {
    const spec = { ...passingRun, reason: 'interrupted', plan: { settled: conditions } } as const;
    assert.equal(getSettledCheck(spec)?.outcome, 'inconclusive');
  });

  it('is absent when there are no final conditions', () => {
    assert.equal(getSettledCheck(passingRun), undefined);
  });
});

describe('node faults', () => {
  const killStep: PlannedStep = {
    ...step,
    faults: [{ kind: 'kill', params: {}, target: { directions: [], endpoints: [], nodes: ['r1'] } }],
  };
  const evaluateNodeFault = (overrides: Partial<NodeFaultEvent>, ...more: readonly RunEvent[]): RunResult => {
    const t = 20 * S;
    const event: RunEvent = {
      t,
      type: 'node-fault',
      step: 'cut',
      fault: 0,
      edge: 'on',
      scheduled: t,
      from: t,
      to: t,
      readBack: 'r1: zebra exited',
      problems: [],
      ...overrides,
    };
    const plan = { steps: [killStep] };
    return evaluate({ ...passingRun, steps: { cut: [20, 60] }, plan, more: [event, ...more] });
  };

  it('allows only an idle fault with may-be-idle, and names that key only if it helps', () => {
    const evaluatePeriods = (mayBeIdle, ...periods) => {
      const t = 60 * S;
      const end = { t, type: 'node-fault', step: 'cut', fault: 0, edge: 'off', scheduled: t, from: t, to: t };
      const more = periods.map((period) => ({ ...end, readBack: '', problems: [], ...period }));
      return evaluate({ ...passingRun, steps: { cut: [20, 60] }, plan: { steps: [{ ...killStep, mayBeIdle }] }, more });
    };
    const idle = { unheeded: ['no query'], idle: ['no query'] };
    const lost = { unheeded: ['lost messages'] };
    assert.match(evaluatePeriods(undefined, idle).reason, /had no effect: no query; .* add 'may-be-idle: true'/);
    assert.equal(evaluatePeriods(true, idle).reason, "1 check passed; a fault was idle in 'cut'");
    assert.equal(evaluatePeriods(undefined, idle, {}).outcome, 'pass');
    for (const periods of [[lost], [idle, lost], [{ ...idle, problems: ['failed'] }]]) {
      assert.equal(evaluatePeriods(true, ...periods).outcome, 'inconclusive');
    }
    assert.match(evaluatePeriods(undefined, idle, lost).reason, /had no effect: lost messages$/);
  });

  it('reports the state that was read back from the nodes', () => {
    const { outcome, dose } = evaluateNodeFault({});
    assert.equal(outcome, 'pass');
    assert.deepEqual(dose.faults[0]?.acted, ['r1: zebra exited']);
    assert.equal(dose.faults[0].target, 'r1');
  });

  it('is inconclusive when the fault could not be applied', () => {
    const { outcome, reason } = evaluateNodeFault({
      readBack: '',
      problems: ['r1: zebra is not running'],
    });
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, /^step 'cut' could not be injected.*: zebra is not running\. Correct the fault/);
  });

  it('advises to install a program that a fault needs, unless the scenario names that program', () => {
    const evaluateProblem = (kind, problem) => {
      const t = 20 * S;
      const event = { t, type: 'node-fault', step: 'cut', fault: 0, edge: 'on', scheduled: t, from: t, to: t };
      const steps = [
        {
          ...killStep,
          faults: [{ ...killStep.faults[0], kind, params: { path: '/run', free: 0, argv: ['mount'], undo: [] } }],
        },
      ];
      const more = [{ ...event, readBack: '', problems: [`mount -o remount /run: ${problem}`] }];
      return evaluate({ ...passingRun, steps: { cut: [20, 60] }, plan: { steps }, more }).reason;
    };
    const missing = "'mount' was not found in the node";
    for (const problem of [missing, 'exec: "mount": executable file not found in $PATH']) {
      assert.match(
        evaluateProblem('disk-full', problem),
        /\. Install mount in the node's image, because disk-full needs it$/,
      );
    }
    assert.match(evaluateProblem('exec', missing), /\. Correct the fault's settings/);
  });

  it('reports a failed undo once, and not as a missing effect', () => {
    const problems = ['fw-a: remove the rules: exit code 1'];
    const retry: RunEvent = { t: 99 * S, type: 'not-undone', what: problems };
    const { outcome, reason, dose } = evaluateNodeFault({ edge: 'off', problems }, retry);
    assert.equal(outcome, 'inconclusive');
    assert.equal(
      reason,
      "step 'cut' could not be undone on fw-a: remove the rules: exit code 1. Correct the fault's settings or its target",
    );
    assert.deepEqual(dose.problems, [reason.split('. ')[0]]);
  });

  it('is inconclusive when the fault could not be undone', () => {
    const what = ['remove the DNS rules: nft: Permission denied'];
    const { outcome, reason, clean } = evaluateNodeFault({}, { t: 99 * S, type: 'not-undone', what });
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, /^the fault could not be undone: remove the DNS rules/);
    assert.equal(clean.outcome, 'clean');
  });

  const restartProblem = 'r1: zebra was restarted, but is no longer running';
  const restartFailure: RunEvent = { t: 99 * S, type: 'not-back', what: [restartProblem] };

  it('fails when a program does not restart, even if the other checks pass', () => {
    const { outcome, reason, clean, checks } = evaluateNodeFault({}, restartFailure);
    assert.equal(outcome, 'fail');
    assert.match(reason, /^Failed: "stopped programs restart"\. r1: zebra was restarted/);
    assert.deepEqual(
      checks.map(({ name, outcome }) => [name, outcome]),
      [['it', 'pass'], ['stopped programs restart', 'fail']],
    ); // prettier-ignore
    assert.equal(clean.outcome, 'clean');
  });

  it('leaves a crash after a successful restart to the check for crashes', () => {
    const listFailed = (restartS, exitS, code = 3, ...others) => {
      const zebra = { node: 'r1', program: 'zebra' };
      const exit = { t: exitS * S, type: 'program-exited', ...zebra, role: 'service', code, signal: null, output: [] };
      const more = [
        exit,
        ...others,
        { ...restartFailure, restart: { ...zebra, sinceRestartMs: (99 - restartS) * 1000 } },
      ];
      const plan = { allowedExits: [{ nodes: ['r1'], program: 'zebra', code: 3 }] };
      const { checks } = evaluate({ ...passingRun, steps: { pressure: [20, 60] }, plan, more });
      return checks.filter(({ outcome }) => outcome !== 'pass').map(({ name }) => name);
    };
    assert.deepEqual(listFailed(18, 21), []);
    assert.deepEqual(listFailed(2, 15), []);
    assert.deepEqual(listFailed(18, 21, 4), ['no crashes']);
    const started = { t: 22 * S, type: 'service-started', node: 'r1', service: 'zebra' };
    for (const failed of [listFailed(2, 5), listFailed(30, 21), listFailed(18, 21, 3, started)]) {
      assert.deepEqual(failed, ['stopped programs restart']);
    }
  });

  it('counts a failed restart as a leftover in an existing lab', () => {
    const { run, events } = makeRun({ ...passingRun, checks: [check], more: [restartFailure] });
    const result = evaluateRun({ ...run, driver: 'attach' }, events, healthyHostEvents);
    assert.equal(result.outcome, 'not-clean');
    assert.deepEqual(result.clean, { outcome: 'not-clean', left: [restartProblem] });
  });
});

describe('a size limit next to burst loss', () => {
  /** 40 large packets stayed just below the limit of step `cut`, while netem lost packets in step `bursts`. */
  function evaluateWithLoss(lost: number, burstTimes = [10, 70], overrides = {}) {
    const spec = withMeasurement({ asked: 1, measured: null, seen: 0, hit: 0, near: 40, ...overrides });
    const [dose] = spec.more;
    const loss = { ...dose, step: 'bursts', quantity: 'impair', asked: null, seen: 100, hit: lost, near: undefined };
    return evaluate({ ...spec, steps: { ...spec.steps, bursts: burstTimes }, more: [dose, loss] });
  }

  it('is not verified if netem may have lost all large packets', () => {
    const { outcome, reason } = evaluateWithLoss(40);
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, /step 'cut'.*another fault on the link may have lost all large packets/);
  });

  it('is verified if a large packet got through or was dropped by the limit', () => {
    assert.equal(evaluateWithLoss(39).outcome, 'pass');
    assert.equal(evaluateWithLoss(100, [62, 70]).outcome, 'pass');
    assert.equal(evaluateWithLoss(100, [10, 70], { seen: 5, hit: 5, measured: 1 }).outcome, 'pass');
  });
});
