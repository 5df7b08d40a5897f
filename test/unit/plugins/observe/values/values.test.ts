import assert from 'node:assert/strict';
import { values } from '../../../../../src/plugins/observe/values/values.ts';
import { allKinds } from '../../../../../src/experiment/plan/kinds.ts';
import { getSignalDirection } from '../../../../../src/experiment/plan/checks/measure-direction.ts';
import { getProblemAtMark, plan, topology } from '../../../experiment/plan/fixture.ts';

const options = { kinds: allKinds };
const scenario = (params, rest = '') => `name: x
lab: lab.clab.yml
observe:
  app:
    values: { nodes: role=firewall, ${params} }
recovery: 10s
${rest}`;
const withSignal = (signal) => `run: [x], signals: { s: ${signal} }`;

describe('the values observer in a scenario', () => {
  const planned = plan(
    scenario(
      `tcp: { port: 1 }, signals: {
        role: { match: 'role (.+)', states: [leader, follower, lost], lead: leader, bad: lost },
        lag: { match: 'lag (.+)', type: duration, unit: ms, better: lower } }`,
      'expect: [{ name: fast, always: app.fw-a.lag < 1s and app.fw-b.responds }]',
    ),
    options,
  );
  const { params } = planned.observers[0];

  it('resolves a selector to nodes', () => assert.deepEqual(params.nodes, ['fw-a', 'fw-b']));

  it('has the declared preferences', () => {
    const preferences = ['lag', 'role', 'responds'].map((name) => getSignalDirection(`app.fw-a.${name}`, planned));
    assert.deepEqual(preferences, ['lower', { bad: ['lost'] }, 'higher']);
  });

  it('draws the leader as an exclusive role', () => {
    const { as, sole } = values
      .getDiagramSignals('app', params, topology)
      .find(({ signal }) => signal === 'app.fw-b.role');
    assert.deepEqual([as.leader.look, as.follower.look, as.lost.look, sole], ['lead', 'good', 'bad', 'app.role']);
  });

  it('lists changes in the chain of events, except for numbers that change all the time', () => {
    const changes = {
      'fw-a.responds': [[true, false]],
      'fw-a.lag': [[1e6, 2e6]],
      'fw-b.role': [['follower', 'leader']],
      'fw-b.lag': [1, 2, 3, 4].map((i) => [i, i + 1]),
    };
    const log = { changes: (name, describe) => (changes[name] ?? []).map(([from, to]) => describe({ from, to })) };
    assert.deepEqual(values.buildChain(log, params), [
      'fw-a stopped responding',
      'fw-a: lag changed from 1 ms to 2 ms',
      'fw-b: role changed from follower to leader',
    ]);
  });

  for (const [params, expected] of [
    ['run: [x], tcp: ¶{ port: 1 }, signals: {}', /'tcp' cannot be combined with 'run'/],
    ['tcp: { port: 1, address: ¶eth9 }, signals: {}', /neither an IP address nor an interface of fw-a/],
    ['tcp: { port: 1 }, down: ¶[1], signals: {}', /needs run, http or metrics/],
    ['run: [x], down: [¶503], signals: {}', /503 is not an exit code/],
    ['run: [x], accept: [3], down: [¶3], signals: {}', /also listed/],
    ['log: {}, signals: { s: ¶{ pointer: /a, type: text } }', /needs 'match', 'matches' or 'count'/],
    ['metrics: { port: 1 }, signals: { s: ¶{ type: count } }', /'metric' is missing/],
    ['run: [x], signals: { responds: ¶{ type: boolean } }', /built-in signal/],
    [withSignal('{ count: ¶"\\berror\\b" }'), /backspace/],
    [withSignal("{ count: ¶'a\\nb' }"), /one line at a time/],
    ['log: {}, signals: { s: { matches: ¶"a\\n" } }', /one line at a time/],
    ["log: {}, signals: { s: { count: ¶'\\x1b.31m' } }", /removes terminal codes/],
    [withSignal('¶{ pointer: /a }'), /'type' is missing/],
    [withSignal('¶{ type: duration }'), /needs 'unit'/],
    [withSignal('¶{ type: state }'), /at least two states/],
    [withSignal('{ type: size, unit: ¶ms }'), /not a unit of the type size/],
    [withSignal('{ type: number, unit: ¶ms }'), /not a unit of the type number/],
    [withSignal('{ type: count, states: ¶[a, b] }'), /does not apply/],
    [withSignal('{ states: [a, b], lead: ¶c }'), /'c' is not a state/],
    [withSignal('{ type: count, missing: ¶none }'), /"none" is not a number/],
    [withSignal('{ matches: a, missing: ¶true }'), /has no effect/],
    [withSignal('{ type: count, match: ¶a }'), /no group/],
    [withSignal('{ type: count, match: ¶(a)(b) }'), /2 groups/],
    [withSignal('{ type: count, match: ¶(a }'), /regular expression/],
    [withSignal('{ type: count, match: ¶(?<=a)(b) }'), /lookarounds/],
    [withSignal('{ type: count, pointer: ¶a.b }'), /JSON pointer/],
    [withSignal('{ type: count, metric: ¶rate(a) }'), /expected a metric/],
    [withSignal('{ type: count, pointer: /a, sum: ¶true }'), /needs 'metric'/],
    [withSignal('{ type: count, pointer: /a, metric: ¶a }'), /cannot be combined/],
  ]) {
    it(`rejects ${params.replace('¶', '')}`, () => {
      assert.match(getProblemAtMark(scenario(params), 'invalid', options).message, expected);
    });
  }

  it('accepts a newline where it can match, or where it is excluded', () => {
    for (const signal of ["{ matches: 'a\\nb' }", "{ count: '\\ba[^\\n]b\\\\n' }"])
      assert.doesNotThrow(() => plan(scenario(withSignal(signal)), options), signal);
  });

  it('rejects a comparison with an undeclared state', () => {
    const text = scenario(withSignal('{ states: [a, b] }'), 'expect: [{ name: x, never: app.fw-a.s == ¶c }]');
    assert.match(getProblemAtMark(text, 'invalid', options).message, /not a state/);
  });

  it('rejects the output of a program in an existing lab', () => {
    const rejection = values.validate(values.schema.parse({ nodes: 'fw-a', log: {}, signals: {} }), {
      ...topology,
      attached: {},
    });
    assert.match(rejection.message, /existing lab/);
  });
});
