import assert from 'node:assert/strict';
import { allKinds } from '../../../../src/experiment/plan/kinds.ts';
import { plan, getProblemAtMark } from './fixture.ts';

const options = { kinds: allKinds };
const head = `name: values
lab: lab.clab.yml
params: { node: { default: fw-c }, total: { default: 100% }, n: { default: 3 } }
observe:
  gw: { vrrp: { group: 51, nodes: [fw-a, fw-b] } }
  vip: { address: { address: 10.0.0.1, nodes: [fw-a, fw-b] } }
  flood: { traffic: {} }
  fib: { routes: { nodes: [fw-a, fw-b, server], prefixes: [10.0.0.1, 10.0.1.0/24] } }
  discovered: { routes: {} }
  cache: { arp: { address: 10.0.0.1, nodes: [client-a] } }
probes:
  flow: { path: { from: client-a, to: fw-b } }
  mesh: { matrix: { from: [fw-a, fw-b, server] } }
  pair: { matrix: { from: fw-a, to: server } }
  v4: { dns: { from: client-a, to: server, name: www.example.com, sites: { east: 10.0.0.7 } } }
  v6: { dns: { from: client-a, to: server, name: www.example.com, type: AAAA } }
  web: { http: { from: client-a, to: server } }
  held: { tcp: { from: client-a, to: server, session: true } }
  script: { command: { from: client-a, run: [pg_isready] } }
`;
const timeline = 'timeline:\n  - { id: cut, at: 1s, for: 1s, black-hole: { link: dci } }\n';
const withNeverCheck = (condition) => `${head}${timeline}expect:\n  - name: check\n    never: ${condition}\n`;
const VALID_PATH = 'client-a~sw-a > dci > fw-b~sw-b';

/** Each case has a condition with a marker at the impossible value, the message, and the suggestion. */
const rejected = [
  ['flow.way == ¶"client-a~sw-a > dcj > fw-b~sw-b"', /no link 'dcj'/, VALID_PATH],
  ['flow.way != ¶"client-a~sw-a>dci>fw-b~sw-b"', /joined by ' > '/, VALID_PATH],
  ['flow.way == ¶"sw-a~client-a > dci > fw-b~sw-b"', /uses the link name 'client-a~sw-a'/, VALID_PATH],
  ['flow.way == ¶"fw-b~sw-b > dci > client-a~sw-a"', /not connected to client-a/, VALID_PATH],
  ['flow.way == ¶"client-a~sw-a > dci"', /ends at sw-b/, VALID_PATH],
  ['flow.way == ¶dci', /not connected to client-a/, VALID_PATH],
  ['flow.way == ¶none', /no link 'none'/, VALID_PATH],
  ['flow.way == ¶""', /ends at client-a/, VALID_PATH],
  ['mesh.cut == ¶"fw-b > fw-a; fw-a > fw-b"', /different order/, 'fw-a > fw-b; fw-b > fw-a'],
  ['mesh.cut == ¶"fw-a > server; fw-b > server"', /grouping/, 'fw-a, fw-b > server'],
  ['mesh.cut == ¶"fw-a>server"', /spacing/, 'fw-a > server'],
  ['mesh.cut == ¶"fw-a > sever"', /no node 'sever'/, 'fw-a > server'],
  ['mesh.cut != ¶None', /needs one '>'/, 'none'],
  ['pair.cut == ¶"server > fw-a"', /does not send from server to fw-a/, undefined],
  ['v4.answer == ¶east', /not a possible answer/, '10.0.0.7'],
  ['v4.answer == ¶"10.0.0.777"', /not a possible answer/, '10.0.0.7'],
  ['v4.answer == ¶"2001:db8::1"', /not a possible answer/, undefined],
  ['v6.answer == ¶"2001:DB8:0::1"', /canonical form/, '2001:db8::1'],
  ['gw.master == ¶$node', /'fw-c' is not a state/, 'fw-a'],
  ['(¶$node != gw.master)', /'fw-c' is not a state/, 'fw-a'],
  ['(¶"fw-c" == gw.master)', /'fw-c' is not a state/, 'fw-a'],
  ['gw.master in [fw-a, ¶$node]', /'fw-c' is not a state/, 'fw-a'],
  ['(¶$node in [gw.master])', /'fw-c' is not a state/, 'fw-a'],
  ['web.loss > ¶150%', /never be 150%/, '100%'],
  ['web.loss <= ¶2 * $total', /never be 200%/, '100%'],
  ['web.loss > ¶100%', /never be above 100%/, '>= 100%'],
  ['(¶0 > web.failed)', /never be below 0/, '<= 0'],
  ['web.failed == ¶-1', /never be -1/, '0'],
  ['web.failed != ¶1.2', /never be 1.2/, '1'],
  ['web.failed in [1, ¶2.7]', /never be 2.7/, '3'],
  ['web.latency < ¶-1ms', /never be -1ms/, '0s'],
  ['mesh.unreachable == ¶7', /never be 7/, '6'],
  ['gw.masters == ¶$n', /never be 3/, '2'],
  ['vip.holders > ¶2', /never be above 2/, '>= 2'],
  ['fib.black-holes > ¶2', /never be above 2/, '>= 2'],
  ['fib.loops == ¶3', /never be 3/, '2'],
  ['fib.unreachable == ¶7', /never be 7/, '6'],
  ['cache.misled == ¶2', /never be 2/, '1'],
  ['held.session == ¶stalled', /not a state/, undefined],
  ['web.problem == ¶stalled', /not a state/, undefined],
  ['script.problem == ¶refused', /not a state/, undefined],
  ['v4.problem == ¶closed', /not a state/, undefined],
];

const accepted = [
  `flow.way == "${VALID_PATH}"`,
  'flow.way == "client-a~sw-a > fw-a~sw-a > fw-a~sw-a > dci > fw-b~sw-b"',
  'mesh.cut in [none, "fw-a, fw-b > server; server > fw-a, fw-b"]',
  'v4.answer in [none, "192.0.2.1"] or v6.answer == "2001:db8::1"',
  'gw.master == vip.holder',
  'held.problem == stalled or held.session in [stalled, reset]',
  'gw.masters > $n / 2',
  'gw.masters >= 0 and web.loss <= 100% and web.loss == 100%',
  'web.loss > $total',
  'web.loss + v4.loss > 150%',
  'web.failed - v4.failed == -1',
  'flood.amplification == 1.5',
  'discovered.black-holes > 100 or discovered.unreachable > 1000',
];

describe('values that a signal can never have', () => {
  for (const [condition, message, near] of rejected) {
    it(`rejects ${condition.replace('¶', '')}`, () => {
      const problem = getProblemAtMark(withNeverCheck(condition), 'invalid', options);
      assert.match(problem.message, message);
      assert.equal(problem.near, near);
      assert.ok(problem.expected);
    });
  }

  for (const condition of accepted) {
    it(`accepts ${condition}`, () => {
      assert.equal(plan(withNeverCheck(condition), options).checks.length, 1);
    });
  }

  it('names the parameter that the value comes from', () => {
    const { hint } = getProblemAtMark(withNeverCheck('gw.master == ¶$node'), 'invalid', options);
    assert.equal(hint, 'the value comes from $node');
  });

  it('rejects two signals without a common state', () => {
    const text = `${head}  ssh: { tcp: { from: client-a, to: server, session: true } }\n${timeline}settled: [gw.master == ¶ssh.session]\n`;
    assert.match(getProblemAtMark(text, 'invalid', options).message, /no state in common/);
  });

  const impossibleCondition = 'flow.way == ¶dci';
  const sections = {
    ready: `${timeline}ready: { that: [${impossibleCondition}] }`,
    settled: `${timeline}settled: [${impossibleCondition}]`,
    recovery: `${timeline}recovery: { until: [${impossibleCondition}], at-most: 9s }`,
    'a trigger': `timeline:\n  - { id: cut, when: { that: ${impossibleCondition} }, for: 1s, black-hole: { link: dci } }`,
    'a measure': `${timeline}measure: { m: { count: ${impossibleCondition} } }`,
    'an answer about a state': `${timeline}measure: { m: { value: flow.way, at: run.end } }\nanswer: [{ when: m == ¶dci, say: x }]`,
    'an answer about a maximum': `${timeline}measure: { m: { max: web.loss } }\nanswer: [{ when: m > ¶101%, say: x }]`,
    'an answer about a count': `${timeline}measure: { m: { count: web.ok } }\nanswer: [{ when: m == ¶0.5, say: x }]`,
  };
  for (const [section, text] of Object.entries(sections)) {
    it(`checks ${section}`, () => {
      const { message } = getProblemAtMark(`${head}${text}\n`, 'invalid', options);
      assert.match(message, /not a possible path|can never be/);
    });
  }
});
