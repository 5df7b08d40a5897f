import assert from 'node:assert/strict';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { makePlan } from '../../../../src/experiment/plan/make-plan.ts';
import { evaluate } from '../../../../src/input/scenario/expression/evaluate.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';

const STEP_COUNT = 10_000;

const range = (n: number): readonly number[] => Array.from({ length: n }, (_, i) => i);

function planTimeline(timeline: readonly string[], ready = 'p.ok'): ReturnType<typeof makePlan> {
  const lab = readTopology(
    `name: l
topology:
  defaults: {kind: linux, image: alpine}
  nodes: {a: , b: }
  links: [{endpoints: ['a:eth1', 'b:eth1']}]
`,
    'l.clab.yml',
    { environment: {}, directory: '/' },
  );
  const text = `name: s
lab: l.clab.yml
probes: { p: { icmp: { from: a, to: b } } }
ready: { that: [${ready}] }
timeline:
${timeline.map((line) => `  - { ${line}, black-hole: { link: a~b } }\n`).join('')}`;
  return makePlan(readScenario(text, 's.yml'), lab, { seed: 1 });
}

describe('large inputs @slow', () => {
  it(`plans a timeline of ${String(STEP_COUNT)} steps`, () => {
    const { steps } = planTimeline(range(STEP_COUNT).map((i) => `id: s${String(i)}, at: ${String(i)}s, for: 500ms`));
    assert.equal(steps.length, STEP_COUNT);
  });

  it('plans an equally long chain in which each step waits for the next one in the file', () => {
    const last = `id: s${String(STEP_COUNT)}, at: 0s, for: 1s`;
    const chain = range(STEP_COUNT).map((i) => `id: s${String(i)}, after: s${String(i + 1)} + 1s, for: 1s`);
    const { steps } = planTimeline([...chain, last]);
    assert.equal(steps.at(-1)?.id, 's0');
    assert.equal(steps.at(-1)?.startNs, STEP_COUNT * 2e9);
  });

  for (const [operator, text, value] of [
    [
      'and',
      range(5000)
        .map(() => 'p.ok')
        .join(' and '),
      true,
    ],
    [
      'or',
      `${range(5000)
        .map(() => 'not p.ok')
        .join(' or ')} or p.ok`,
      true,
    ],
    [
      '+ and -',
      `${range(5001)
        .map(() => '1')
        .join(' + ')} - 5000 == 1`,
      true,
    ],
  ] as const) {
    it(`evaluates an expression of 5000 terms: ${operator}`, () => {
      const [condition] = planTimeline(['id: a, at: 1s, for: 1s'], text).ready.that;
      assert(condition !== undefined);
      assert.equal(
        evaluate(condition.expression, () => true),
        value,
      );
      // The expression must survive JSON serialization.
      assert.deepEqual(JSON.parse(JSON.stringify(condition.expression)), condition.expression);
    });
  }

  it('reads a lab with thousands of nodes', () => {
    const nodes = range(3000).map((i) => `    n${String(i)}: {exec: [echo ${String(i)}]}\n`);
    const links = range(2999).map((i) => `    - endpoints: ['n${String(i)}:eth2', 'n${String(i + 1)}:eth1']\n`);
    const text = `name: l\ntopology:\n  defaults: {kind: linux, image: alpine}\n  nodes:\n${nodes.join('')}  links:\n${links.join('')}`;
    const topology = readTopology(text, 'l.yml', { environment: {}, directory: '/' });
    assert.equal(topology.nodes.length, 3000);
    assert.equal(topology.links.length, 2999);
  });
});
