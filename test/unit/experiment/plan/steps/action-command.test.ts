import assert from 'node:assert/strict';
import type { ChaosError } from '../../../../../src/base/errors/chaos-error.ts';
import { readTopology } from '../../../../../src/input/clab/read-topology.ts';
import { makePlan } from '../../../../../src/experiment/plan/make-plan.ts';
import { readScenario } from '../../../../../src/input/scenario/read-scenario.ts';

const lab = readTopology('name: l\ntopology: {nodes: {a: {kind: linux, image: alpine}}}\n', 'l.clab.yml', {
  environment: {},
  directory: '/',
});

/** Returns the planned command lines of an `exec` fault and of an action that have the same `argv`. */
function planCommands(argv: string): { fault: unknown; act: unknown } {
  const text = `name: s
lab: l.clab.yml
params: { n: 3, t: 1500ms, node: a }
timeline:
  - { id: f, at: 1s, for: 1s, exec: { node: $node, argv: ${argv}, undo: [] } }
  - { id: a, at: 3s, act: { as: $node, argv: ${argv} } }
`;
  const { steps } = makePlan(readScenario(text, 's.yml'), lab, { seed: 1 });
  return {
    fault: (steps[0]?.faults[0]?.params as { argv: unknown }).argv,
    act: steps[1]?.act?.argv,
  };
}

describe('the command line of an action', () => {
  for (const [written, argv] of [
    ['[sh, -c, \'test "$$HOME" = $$(id)\']', ['sh', '-c', 'test "$HOME" = $(id)']],
    ['[ping, -c, $n, $node]', ['ping', '-c', '3', 'a']],
    ['[sleep, $t in s]', ['sleep', '1.5']],
    ['[sleep, 2 * $t]', ['sleep', '3s']],
  ] as const) {
    it(`is parsed like that of a fault: ${written}`, () => {
      const { fault, act } = planCommands(written);
      assert.deepEqual(act, argv);
      assert.deepEqual(fault, argv);
    });
  }

  for (const [written, pattern] of [
    ['[sh, -c, \'test "$HOME" = x\']', /unknown parameter '\$HOME'/],
    ["['']", /the program name must not be empty/],
  ] as const) {
    it(`is rejected like that of a fault: ${written}`, () => {
      assert.throws(
        () => planCommands(written),
        ({ problems }: ChaosError) => {
          assert.deepEqual(
            problems.map(({ message, position }) => [pattern.test(message), position.line]),
            [
              [true, 5],
              [true, 6],
            ],
          );
          return true;
        },
      );
    });
  }

  it('reports one problem for a timeout without a unit', () => {
    const text = 'name: s\nlab: l\ntimeline:\n  - { id: a, at: 1s, act: { as: a, argv: [x], within: 5 } }\n';
    assert.throws(
      () => makePlan(readScenario(text, 's.yml'), lab, { seed: 1 }),
      ({ problems }: ChaosError) => problems.length === 1 && problems[0]?.position.column === 55,
    );
  });
});
