import assert from 'node:assert/strict';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import type { ScenarioFileReader } from '../../../../src/experiment/plan/plan-context.ts';
import { allKinds } from '../../../../src/experiment/plan/kinds.ts';
import { describePlan } from '../../../../src/experiment/plan/describe/describe-plan.ts';
import { getPlanError, plan } from './fixture.ts';

const kinds = { ...allKinds };
const scenario = (length: string, trace: string): string => `name: t
lab: lab.clab.yml
params: { file: { default: a.csv } }
timeline:
  - { id: s, at: 1s, for: ${length}, impair: { link: dci, trace: ${trace} } }
recovery: 1s
`;
const files =
  (text: string): ScenarioFileReader =>
  (name) => {
    if (name !== 'a.csv') throw new ChaosError('not-found', `the file ${name} does not exist`);
    return { path: `scenarios/${name}`, text };
  };
const validTrace = 'time in s,delay in ms,loss in %\n0,20,0\n1,50,10\n2,30,1\n';

describe('a trace in a plan', () => {
  it('is read relative to the scenario, also through a parameter, and embedded in the plan', () => {
    for (const trace of ['a.csv', '$file', '{ file: a.csv, at-end: loop }']) {
      const result = plan(scenario('3s', trace), { kinds, files: files(validTrace) });
      const [fault] = result.steps[0]?.faults ?? [];
      const { rows } = (fault?.params as { trace: { rows: unknown[] } }).trace;
      assert.equal(rows.length, 3);
      assert.ok(!JSON.stringify(result).includes('scenarios/a.csv'));
      assert.match(describePlan(result), /trace a.csv \(3 rows, 3s.*\): delay 20ms to 50ms, loss 0% to 10%/);
    }
  });

  it('reports errors at their position in the trace file', () => {
    const text = validTrace.replace('50,10', '50,x').replace('30,1', '30');
    const { code, problems } = getPlanError(scenario('3s', 'a.csv'), { kinds, files: files(text) });
    assert.equal(code, 'invalid');
    assert.deepEqual(
      problems.map(({ position: { file, line, column } }) => [file, line, column]),
      [
        ['scenarios/a.csv', 3, 6],
        ['scenarios/a.csv', 4, 1],
      ],
    );
  });

  it('reports a missing file at the reference in the scenario', () => {
    for (const trace of ['b.csv', '{ file: b.csv }']) {
      const { problems } = getPlanError(scenario('3s', trace), { kinds, files: files(validTrace) });
      assert.deepEqual(
        problems.map(({ position, message }) => [position.file, position.line, message]),
        [['s.yml', 5, 'the file b.csv does not exist']],
      );
    }
  });

  it('rejects a step that is longer than the trace, unless at-end is set', () => {
    const { problems } = getPlanError(scenario('4s', 'a.csv'), { kinds, files: files(validTrace) });
    assert.match(problems[0]?.message ?? '', /impair would be active for 4s, which is too long/);
    assert.match(problems[0]?.hint ?? '', /at-end: hold/);
    for (const end of ['hold', 'loop']) {
      const trace = `{ file: a.csv, at-end: ${end} }`;
      assert.ok(plan(scenario('4s', trace), { kinds, files: files(validTrace) }));
    }
  });

  it('rejects a step with too many changes', () => {
    const fast = 'time in ms,loss in %\n0,0\n1,1\n';
    const trace = '{ file: a.csv, at-end: loop }';
    const { problems } = getPlanError(scenario('30s', trace), { kinds, files: files(fast) });
    assert.equal(problems[0]?.expected, 'at most 20s');
  });
});
