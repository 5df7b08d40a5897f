import assert from 'node:assert/strict';
import { ChaosError, formatProblem } from '../../../../src/base/errors/chaos-error.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { makePlan } from '../../../../src/experiment/plan/make-plan.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';

const LAB = `name: l
topology:
  defaults: {kind: linux, image: alpine}
  nodes: {a: , b: }
  links: [{endpoints: ['a:eth1', 'b:eth1']}]
`;

const SCENARIO = `name: typos
about: common typing mistakes
lab: l.clab.yml
probes: { p: { icmp: { from: a, to: b, rate: 20/s } } }
ready: { within: 20s, that: [p.ok] }
timeline:
  - { id: hole, at: 2s, for: 2s, black-hole: { link: a~b } }
recovery: { until: ready, at-most: 9s }
expect:
  - { name: back, eventually: p.ok, of: hole.end, within: 2s }
`;

/** Returns all error messages after replacing the first `from` with `to`. */
function getMessages(from: string, to: string): readonly string[] {
  assert(SCENARIO.includes(from));
  const lab = readTopology(LAB, 'l.clab.yml', { environment: {}, directory: '/' });
  try {
    makePlan(readScenario(SCENARIO.replace(from, to), 's.yml'), lab, { seed: 1 });
  } catch (error) {
    assert(error instanceof ChaosError);
    return error.problems.map(formatProblem);
  }
  return [];
}

describe('typos in a scenario', () => {
  for (const [from, to, position, hint] of [
    ['for: 2s', 'for: 2 s', '7:30', /write 2s$/],
    ['for: 2s', 'for: 2 seconds', '7:30', /write 2s$/],
    ['for: 2s', 'for: 1m 30s', '7:30', /write 1m30s$/],
    ['for: 2s', 'for: 2,5s', '7:30', /write 2\.5s$/],
    ['for: 2s', "for: '2,5s'", '7:31', /write 2\.5s$/],
    ['for: 2s', 'for: .5s', '7:30', /write 0\.5s$/],
    ['for: 2s', 'for: “2s”', '7:30', /straight quotes/],
    ['at: 2s,', 'at: 2s', '7:24', /add a comma/],
    ['name: typos', 'name:typos', '1:1', /write name: typos$/],
    ['{ within: 20s, that: [p.ok] }', '[p.ok]', '5:8', /ready: \{that: …, .*\}$/],
    ['{ within: 20s, that: [p.ok] }', 'p.ok', '5:8', /ready: \{that: …, .*\}$/],
    ['[p.ok]', '[p.okk]', '5:30', /did you mean: p\.ok\?$/],
    ['[p.ok]', '[p.ok AND p.answered]', '5:35', /write 'and'$/],
    ['hole.end', 'hole end', '10:41', /write hole\.end$/],
    ['{ until: ready, at-most: 9s }', 'ready', '8:11', /until: ready, at-most/],
    ['20/s', '20 pps', '4:46', /write 20\/s$/],
  ] as const) {
    it(`reports one error with the correct spelling: ${to}`, () => {
      const messages = getMessages(from, to);
      assert.equal(messages.length, 1, messages.join('\n'));
      assert(messages[0]?.startsWith(`s.yml:${position}: `), messages[0]);
      assert.match(messages[0], hint);
    });
  }

  it('reports nothing for a valid scenario', () => {
    assert.deepEqual(getMessages('for: 2s', 'for: 1m30s'), []);
  });

  it('notes in the step description that a rate exceeds the rate of the link', () => {
    const lab = readTopology(LAB, 'l.clab.yml', { environment: {}, directory: '/' });
    const describeStep = (rate: string): string => {
      const text = SCENARIO.replace('black-hole: { link: a~b }', `impair: { link: a~b, rate: ${rate} }`);
      return makePlan(readScenario(text, 's.yml'), lab, { seed: 1 }).steps[0]?.describe ?? '';
    };
    assert.match(
      describeStep('1gbit'),
      /rate 1gbit \(a~b is already limited to 100mbit by vars\.chaos\.rate in the lab\)$/,
    );
    assert.doesNotMatch(describeStep('10mbit'), /already limited/);
  });
});
