import assert from 'node:assert/strict';
import { findProbeKind } from '../../../../../src/plugins/probe/registry.ts';
import { formatChainLines } from '../../../../../src/results/report/chain/format-chain.ts';
import { evaluateLogs } from '../../../../../src/results/report/render-reports.ts';
import {
  always,
  back,
  during,
  edge,
  eventually,
  makeMeasure,
  makeRun,
  onMeasures,
  S,
  that,
} from '../../check/make-run.ts';
import { makeProbeRun } from '../../check/probe-run.ts';

const linkDirection = { link: 'dci', direction: 'a>b' };
const target = { directions: [linkDirection], endpoints: [] };
const step = {
  id: 'cut',
  describe: 'black-hole dci',
  position: { file: 's.yml', line: 1, column: 1 },
  active: [],
  faults: [{ kind: 'black-hole', params: {}, target }],
};

/** Converts values that are keyed by second to a signal's value list. */
function toSignalValues(bySecond) {
  return Object.entries(bySecond).map(([seconds, value]) => [Number(seconds), value]);
}

/** Builds the chain for a run in which `cut` is active from 10 s to 30 s, and `x.n` is 2 from 14 s to 31 s. */
function chainFor({ kind = 'vrrp', params = { group: 51 }, signals = {}, isProbe = false, ...spec } = {}) {
  const watched = [{ id: 'x', kind, params, ok: { lossBelow: 1, windowNs: 0 } }];
  const all = Object.entries({ n: { 0: 1, 14: 2, 31: 1 }, ...signals });
  const { run, events } = makeRun({
    steps: { cut: [10, 30] },
    checks: [always('x.n == 1')],
    signals: Object.fromEntries(all.map(([path, values]) => [`x.${path}`, toSignalValues(values)])),
    plan: { steps: [step], observers: isProbe ? [] : watched, probes: isProbe ? watched : [] },
    ...spec,
  });
  return evaluateLogs({ run, events, digest: '', host: undefined }).report.checks[0].chain;
}

/** Returns the texts of the chain events that the observer or probe `x` contributes. */
function observedTexts(spec) {
  return chainFor(spec)
    .events.filter(({ by }) => by === 'x')
    .map(({ text }) => text);
}

function frameEvents(stage, seconds, summary = 'VRRPv2 vrid 51 prio 150 from 10.0.0.2', protocol = 'vrrp') {
  return seconds.map((atS) => ({
    t: atS * S,
    type: 'frame',
    protocol,
    ...linkDirection,
    stage,
    summary,
  }));
}

function verificationEvent(quantity) {
  return {
    t: 30 * S,
    type: 'dose',
    step: 'cut',
    fault: 0,
    ...linkDirection,
    quantity,
    asked: 1,
    measured: 1,
    seen: 9,
    hit: 9,
  };
}

describe('the chain of events for a check', () => {
  const lost = frameEvents('in', [11, 12, 13]);

  for (const [kind, protocol, params, up] of [
    ['ospf', 'ospf', { version: 2 }, 'full'],
    ['ospf', 'ospf6', { version: 3 }, 'full'],
    ['isis', 'isis', {}, 'up'],
    ['bgp', 'bgp', {}, 'established'],
    ['bfd', 'bfd', {}, 'up'],
  ]) {
    it(`names the ${protocol} session that went down while a parallel session stayed up`, () => {
      const message = (atS, node, what, other = {}) => {
        return { t: atS * S, since: atS * S, type: 'routing-step', stage: 'detected', node, protocol, what, ...other };
      };
      const events = [
        message(12, 'r1', 'neighbor on eth2 went down'),
        message(12, 'r1', 'of another protocol', { protocol: 'zebra' }),
        message(12, 'r9', 'of a router that is not observed'),
        message(20, 'r1', 'neighbor on eth1 went down'),
      ];
      const texts = observedTexts({
        kind,
        params,
        more: events,
        signals: { 'state["r1","r2"]': { 0: up, 20: 'down' } },
      });
      assert.match(texts.join('\n'), /^r1: neighbor on eth2 went down\nr1 lost its [\w -]+ with r2$/);
    });
  }

  it('shows the loss of the second in which the violation begins, not that of the second before', () => {
    const getRttMs = (sentS) => (sentS >= 3 && sentS < 5 ? null : 1);
    const { run, events } = makeProbeRun({ getRttMs, steps: { cut: [3, 5] }, checks: [always('ping.loss < 1%')] });
    const { chain } = evaluateLogs({ run, events, digest: '', host: undefined }).report.checks[0];
    assert.match(chain.events.find(({ type }) => type === 'check').text, /ping\.loss = 100 ?%/u);
  });

  it('shows a latency that meets the condition when a late check is finally met', () => {
    const getRttMs = (sentS) => (sentS >= 2 && sentS < 7 ? 50 : 1);
    const checks = [eventually('ping.rtt-max < 5ms', edge('cut', 'start', 1), 1)];
    const { run, events } = makeProbeRun({ getRttMs, steps: { cut: [2, 7] }, checks });
    const { chain } = evaluateLogs({ run, events, digest: '', host: undefined }).report.checks[0];
    assert.equal(chain.events.at(-1).text, 'the condition is met: ping.rtt-max = 1 ms');
  });

  it('does not call the start of the window of a measure a violation', () => {
    const { at: _, ...check } = that('m > 1', edge('run', 'end'));
    const checks = [{ ...check, measures: { m: makeMeasure('min', 'x.n', during('cut')) } }];
    assert.match(formatChainLines(chainFor({ checks })).join('\n'), /10\.000 s {2}the window of .* begins\n/u);
  });

  it('runs from the fault to the end of the violation', () => {
    const signals = { 'holds["fw-b"]': { 0: false, 14: true, 31: false, 50: true } };
    assert.deepEqual(formatChainLines(chainFor({ signals, more: lost })), [
      '10.000 s  step cut: black-hole dci (sw-a → sw-b)',
      '11.000 s  x: 3 consecutive VRRP advertisements from 10.0.0.2 for VRID 51 lost on dci toward sw-b, until 13 s',
      '14.000 s  x: fw-b became master for VRID 51',
      '14.000 s  the violation begins: x.n = 2',
      '30.000 s  step cut: cleared',
      '31.000 s  x: fw-b released the virtual address for VRID 51',
      '31.000 s  the violation ends: x.n = 1',
    ]);
  });

  it('exists for an expected failure, but not for a check within its budget', () => {
    assert.ok(chainFor({ checks: [always('x.n == 1', {}, during('run'), 'known')] }));
    assert.equal(chainFor({ checks: [always('x.n == 1', { total: 60 })] }), undefined);
  });

  it('covers the longest violation of a budget, without the events of the previous one', () => {
    const spec = {
      checks: [always('x.n == 1', { longest: 2 })],
      signals: { n: { 0: 1, 14: 2, 15: 1, 20: 2, 25: 1 } },
      more: lost,
    };
    assert.deepEqual(
      chainFor(spec).events.map(({ atMs }) => atMs),
      [10_000, 20_000, 25_000],
    );
  });

  describe('with violations of 1 s, 1 s, 5 s and 1 s', () => {
    const signals = { n: { 0: 1, 11: 2, 12: 1, 14: 2, 15: 1, 20: 2, 25: 1, 27: 2, 28: 1 } };
    const limit = (form, condition, measured = 'x.n == 2') => {
      const { at: _, ...check } = that(condition, edge('run', 'end'));
      return { ...check, measures: { m: makeMeasure(form, measured, during('run')) } };
    };
    for (const [title, check, startS] of [
      ['the first one without a budget', always('x.n == 1'), 11],
      ['the first one too many for a budget', always('x.n == 1', { episodes: 1 }), 14],
      ['the first one too many for a count', limit('count', 'm <= 3'), 27],
      ['the longest one for a limit on a measure', limit('longest', 'm < 2s'), 20],
    ]) {
      it(`covers ${title}`, () => {
        const { events, violation } = chainFor({ signals, checks: [check] });
        assert.equal(violation.fromMs, startS * 1000);
        assert.equal(events.find(({ text }) => text.startsWith('the violation begins')).atMs, startS * 1000);
      });
    }

    it('names the term that began the violation, and the term that ended it', () => {
      const terms = { a: { 0: 1 }, b: { 0: 1, 14: 2, 16: 1 }, c: { 0: 1, 15: 2, 18: 1 } };
      const condition = 'x.a == 1 and x.b == 1 and x.c == 1';
      for (const check of [always(condition), limit('longest', 'm < 2s', `not (${condition})`)]) {
        const { events } = chainFor({ signals: terms, checks: [check] });
        assert.deepEqual(
          events.filter(({ type }) => type === 'check').map(({ text }) => text),
          ['the violation begins: x.b = 2', 'the violation ends: x.c = 1'],
        );
      }
    });
  });

  it('includes events before the window, and marks the deadline', () => {
    const text = formatChainLines(chainFor({ checks: [back('x.n == 1', edge('cut', 'end'), 0.5)], more: lost })).join(
      '\n',
    );
    assert.match(text, /3 consecutive VRRP advertisements[^]*30\.500 s {2}the time limit \(500 ms\) expires/);
  });

  it('does not report the end of the window or of the known data as the end of the violation', () => {
    for (const spec of [
      { checks: [always('x.n == 1', {}, during('cut'))] },
      { signals: { n: { 0: 1, 14: 2, 20: null } } },
    ]) {
      assert.doesNotMatch(formatChainLines(chainFor(spec)).join('\n'), /violation ends/);
    }
  });

  it('lists no step in a control run', () => {
    const { run, events } = makeRun({
      checks: [always('x.n == 1')],
      signals: { 'x.n': toSignalValues({ 0: 1, 14: 2 }) },
      plan: { steps: [{ ...step, startNs: 10 * S, endNs: 30 * S }] },
    });
    const { report } = evaluateLogs({ run: { ...run, noFaults: true }, events, digest: '' });
    assert.deepEqual(
      report.checks[0].chain.events.map(({ type }) => type),
      ['check'],
    );
  });

  it('does not count losses across a delivered frame, or from another group or VLAN', () => {
    assert.deepEqual(observedTexts({ more: [...lost, ...frameEvents('out', [12.001])] }), []);
    assert.deepEqual(observedTexts({ more: lost, params: { group: 5 } }), []);
    const tagged = frameEvents('in', [12], `VLAN 7: ${lost[0].summary}`);
    assert.deepEqual(observedTexts({ more: [lost[0], ...tagged] }), []);
  });

  for (const gap of [
    { type: 'gap', source: 'capture', lost: 9 },
    { type: 'frames-left-out', ...linkDirection, stage: 'out', count: 9 },
  ]) {
    it(`does not infer a loss from a ${gap.type}, or count a streak across it`, () => {
      const more = [...lost, { ...gap, since: 12.4 * S, t: 12.6 * S }];
      assert.deepEqual(observedTexts({ more }), []);
      assert.match(
        observedTexts({ more: [...more, verificationEvent('cut')] }).join(),
        /^2 consecutive VRRP advertisements .* until 12 s$/,
      );
    });
  }

  it('counts the hellos of one OSPF version as a streak, regardless of the neighbors that they list', () => {
    const hello = 'OSPFv3 hello of 1.1.1.1 area 0.0.0.0 from fe80::1, hears';
    const more = [
      ...frameEvents('in', [11], `${hello} 2.2.2.2`, 'ospf'),
      ...frameEvents('in', [12], `${hello} nobody`, 'ospf'),
    ];
    assert.match(
      observedTexts({ kind: 'ospf', params: { version: 3 }, more })[0],
      /^2 consecutive OSPFv3 hellos from router ID 1/,
    );
    assert.deepEqual(observedTexts({ kind: 'ospf', params: { version: 2 }, more }), []);
  });

  it('reports frames as lost or delayed if a fault may have delayed them', () => {
    assert.match(observedTexts({ more: [...lost, verificationEvent('delay')] })[0], /lost or delayed/);
  });

  it('does not invent a change or its time while a signal was unknown', () => {
    const signals = {
      'holds["a"]': { 0: true, 11: null, 13: true },
      'holds["b"]': { 0: false, 11: null, 13: true },
      'holds["c"]': { 13: true },
    };
    assert.deepEqual(observedTexts({ signals }), ['b became master for VRID 51 after a gap in the data']);
    assert.equal(chainFor({ signals }).events.find(({ by }) => by === 'x').earliestMs, 11_000);
  });

  it('dates a polled change between two samples', () => {
    const describe = (spec) =>
      formatChainLines(chainFor({ signals: { 'holds["a"]': { 0: false, 13.5: true } }, resolutionMs: 3000, ...spec }))
        .map((line) => line.trim())
        .filter((line) => /master|begins/u.test(line));
    assert.deepEqual(describe(), [
      '≤ 13.500 s  x: a became master for VRID 51 (between 10.5 s and 13.5 s)',
      '≤ 14.000 s  the violation begins: x.n = 2 (between 11 s and 14 s)',
    ]);
    assert.equal(describe({ resolutionMs: 10 })[0], '13.500 s  x: a became master for VRID 51');
    assert.match(
      describe({ more: [{ t: 12.001 * S, type: 'polled', source: 'x', since: 12 * S }] })[0],
      /between 12 s/u,
    );
  });

  it('says that a service may have started before it was found ready', () => {
    const { events } = chainFor({ more: [{ t: 12 * S, type: 'service-started', node: 'r1', service: 'cmd' }] });
    assert.equal(events.find(({ atMs }) => atMs === 12_000).text, 'cmd on r1 had started');
  });

  it('limits its length and counts the omitted events', () => {
    const signals = Object.fromEntries(
      Array.from({ length: 50 }, (_, i) => [`holds["r${i}"]`, { 0: false, [i === 49 ? 14 : 20]: true }]),
    );
    assert.equal(chainFor({ signals }).omitted, 43);
    assert.match(observedTexts({ signals })[0], /^r49 became master/);
  });

  it('is built even if this version does not know the kind of an observer', () => {
    assert.deepEqual(observedTexts({ kind: 'unknown-kind' }), []);
  });

  for (const [kind, up, name, reason, lost, parallel] of [
    [
      'bgp',
      'established',
      'reason',
      'bfd',
      'a lost its BGP session with b (reason: bfd)',
      "a's session with b went down (reason: bfd)",
    ],
    [
      'bfd',
      'up',
      'diagnostic',
      'path-down',
      'a lost its BFD session with b (diagnostic: path-down)',
      'a reported BFD diagnostic path-down for b',
    ],
  ]) {
    it(`reports a lost ${kind} session once, with its ${name}`, () => {
      const describe = (state) =>
        observedTexts({
          kind,
          params: {},
          signals: { 'state["a","b"]': state, [`${name}["a","b"]`]: { 0: 'none', 12: reason } },
        });
      assert.deepEqual(describe({ 0: up, 12: 'down' }), [lost]);
      assert.deepEqual(describe({ 0: up }), [parallel]);
    });
  }

  const END = edge('run', 'end');
  const twoSteps = { steps: [step, { ...step, id: 'later' }], observers: [], probes: [] };
  const listSteps = ({ events }) => events.filter(({ type }) => type === 'step').map(({ atMs }) => atMs / 1000);

  for (const [name, check, firstStepS] of [
    ['a counter that must stay 0', that('x.n == 0', END), 10],
    ['a counter that may reach 1', that('x.n <= 1', END), 50],
    [
      'a measure of a counter',
      onMeasures('m == 0', { m: makeMeasure('value', 'x.n', { text: '', from: END, to: END }) }),
      10,
    ],
  ]) {
    it(`starts at the step that broke the limit of ${name}`, () => {
      const signals = { n: { 0: 0, 12: 1, 52: 2, 55: 3 } };
      const steps = { cut: [10, 30], later: [50, 60] };
      assert.equal(listSteps(chainFor({ signals, steps, checks: [check], plan: twoSteps }))[0], firstStepS);
    });
  }

  it('starts at the fault that began during the first bad average', () => {
    const { run, events } = makeProbeRun({
      getRttMs: (sentS) => (sentS >= 6 && sentS < 8 ? 50 : 1),
      rate: 5,
      phaseS: 0.1,
      steps: { cut: [1, 2], later: [6, 8] },
      checks: [onMeasures('m < 15ms', { m: makeMeasure('p99', 'ping.rtt') })],
      plan: { steps: twoSteps.steps },
    });
    const [{ chain }] = evaluateLogs({ run, events, digest: '', host: undefined }).report.checks;
    const [first, second] = formatChainLines(chain);
    assert.match(first, /^6.000 s +step later/u);
    assert.match(second, /^6.000 s +the violation begins: .*\(counted from 5.900 s, the start of the period/u);
  });

  const rules = [
    ['address', 'holds["a"]', false, true, 'a acquired 2001:db8::1'],
    ['link', 'up["dci"]', true, false, 'link dci went down'],
    ['stp', 'state["s","e1"]', 'blocking', 'listening', 'port s:e1 changed from blocking to listening'],
    ['stp', 'root', 's', 'several', 'the bridges disagreed on the STP root'],
    ['quorum', 'leader', 'a', 'b', 'a majority followed b'],
    ['replication', 'role["b"]', 'replica', 'primary', 'b changed from replica to primary'],
    ['traffic', 'overflow["dci"]', 0, 40, 'dci started to drop frames (queue full)'],
    ['ospf', 'state["a","b"]', 'full', 'init', 'a lost its OSPF adjacency with b'],
    ['isis', 'state["a","b"]', 'initializing', 'up', 'a established its IS-IS adjacency with b'],
    ['bgp', 'state["a","b"]', 'established', 'idle', 'a lost its BGP session with b'],
    ['routes', 'via["a","::/0"]', 'b', 'c', 'a now has the next hop c for ::/0'],
    ['arp', 'owner["h"]', 'a', 'b', 'h resolved 2001:db8::1 to b'],
    ['conntrack', 'survived', 0, 2, 'a session continued through the other firewall'],
    ['path', 'way', 'ab', 'ac > cb', 'packets took the path ac > cb'],
    ['dns', 'answer', '::1', '::2', 'a DNS lookup returned ::2'],
    ['matrix', 'cut', 'none', 'a > b', 'unreachable (sender > receiver): a > b'],
    ['http', 'problem', 'none', 'refused', 'a request failed: refused'],
    ['command', 'problem', 'none', 'exit', 'a request failed: the command had an unexpected exit code'],
    ['ledger', 'told["c"]', 'acked', 'failed', 'a request from c failed'],
  ];
  for (const [kind, path, from, to, text] of rules) {
    it(`describes a ${kind} change as: ${text}`, () => {
      const signals = { [path]: { 0: from, 12: to } };
      const isProbe = findProbeKind(kind) !== undefined;
      assert.deepEqual(observedTexts({ kind, isProbe, params: { address: '2001:db8::1' }, signals }), [text]);
    });
  }
});
