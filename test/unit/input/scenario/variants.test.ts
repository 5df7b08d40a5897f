import assert from 'node:assert/strict';
import { checkVariantEnvironment, labEnvironment } from '../../../../src/input/scenario/lab-environment.ts';
import { resolveParams } from '../../../../src/input/scenario/params.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { expandSweep } from '../../../../src/input/scenario/sweep.ts';
import { selectOneVariant } from '../../../../src/input/scenario/variants.ts';
import { baseScenario, getPlanError, getProblemAtMark, plan } from '../../experiment/plan/fixture.ts';

const VARIANTS = `variants:
  plain: {}
  quick: { params: { advert: 100ms }, env: { PREEMPT: $n } }
`;
const text = baseScenario + VARIANTS;
const read = (source = text) => readScenario(source, 's.yml');
const listRuns = (source: string, options = {}) =>
  expandSweep(read(source), options).map(({ params, seed }) => `${Object.entries(params).join(' ')} ${seed}`);

describe('variants', () => {
  it('runs every variant with every swept value and the same seeds', () => {
    assert.deepEqual(listRuns(`${text}sweep: { n: [1, 2], seeds: 7..8 }`), [
      ...['variant,plain n,1 7', 'variant,plain n,1 8', 'variant,plain n,2 7', 'variant,plain n,2 8'],
      ...['variant,quick n,1 7', 'variant,quick n,1 8', 'variant,quick n,2 7', 'variant,quick n,2 8'],
    ]);
  });

  it('gives a run the same name with --variant and with --set', () => {
    assert.deepEqual(listRuns(text, { variants: ['quick', 'quick'], set: { n: '1' } }), ['variant,quick n,1 1']);
    assert.deepEqual(listRuns(text, { set: { n: '1', variant: 'quick' } }), ['variant,quick n,1 1']);
  });

  it("applies a variant's parameters and variables", () => {
    assert.deepEqual(labEnvironment(read(), { variant: 'plain' }), { ADVERT: '1' });
    assert.deepEqual(labEnvironment(read(), { variant: 'quick' }), { ADVERT: '0.1', PREEMPT: '3' });
    assert.deepEqual(labEnvironment(read(text.replace('PREEMPT', 'ADVERT')), { variant: 'quick' }), { ADVERT: '3' });
  });

  it('rejects a variable that the lab file does not read', () => {
    const check = (lab: string) => checkVariantEnvironment(read(), resolveParams(read(), { variant: 'quick' }), lab);
    check('env: { A: "${PREEMPT:=1}" }');
    assert.throws(() => check('env: { PREEMPT: $PREEMPTS }'), { code: 'invalid' });
  });

  it('never chooses among several variants', () => {
    assert.match(getPlanError(text).message, /one of them must be selected: plain, quick/);
    assert.throws(() => selectOneVariant(read().data, {}), { code: 'usage' });
    assert.deepEqual(selectOneVariant(read(`${baseScenario}variants: { a: {} }`).data, {}), { variant: 'a' });
  });

  it("keeps a scenario's own parameter named variant", () => {
    const own = `${baseScenario.replace('mode:', 'variant:')}sweep: { variant: [fast, slow] }`;
    assert.deepEqual(listRuns(own), ['variant,fast 1', 'variant,slow 1']);
    assert.equal(plan(own).params['variant'], 'fast');
    assert.throws(() => listRuns(own, { variants: ['slow'] }), { hint: /--set variant=slow/ });
  });

  it('includes an entry with only in that variant alone, and lets variants share a step id', () => {
    const source = text
      .replace(
        '{ id: deaf,',
        '{ id: deaf, only: quick, at: 1s, for: 1s, black-hole: { link: dci } }\n  - { id: deaf, only: plain,',
      )
      .replace('during: each step', 'during: deaf, only: quick')
      .replace('name: one master,', 'name: one master, only: $variant != quick,');
    const summarize = (variant: string) => {
      const { steps, measures, checks } = plan(source, { set: { variant } });
      return [steps.findIndex(({ id }) => id === 'deaf'), steps.length, measures.length, checks.length];
    };
    assert.deepEqual(summarize('quick'), [0, 3, 1, 0]);
    assert.deepEqual(summarize('plain'), [2, 3, 0, 1]);
  });

  for (const [options, message] of [
    [{ variants: ['quik'] }, /no variant 'quik'/],
    [{ set: { advert: '2s' } }, /variant 'quick' already sets 'advert'/],
    [{ set: { variant: 'plain' }, variants: ['quick'] }, /cannot be used together/],
  ] as const) {
    it(`rejects the options ${JSON.stringify(options)}`, () => {
      assert.throws(() => listRuns(text, options), { code: 'usage', message });
    });
  }

  const cases: readonly (readonly [string, string, RegExp, string?])[] = [
    ['an unknown variant in a step', text.replace('for: 5m', 'for: 5m, only: ¶quik'), /unknown variant 'quik'/, 'quick'],
    ['an unknown variant in a measure', text.replace('each step', 'run, only: ¶plan'), /unknown variant/, 'plain'],
    ['an unknown variant in a condition', text.replace('name: one master', 'only: $variant == ¶quik'), /unknown variant/, 'quick'],
    ['a variant name without variants', baseScenario.replace('for: 5m', 'for: 5m, only: ¶mode'), /has no 'variants'/, '$mode'],
    ['an unknown parameter', text.replace('{ advert: 100ms }', '{ ¶advrt: 100ms }'), /unknown parameter/, 'advert'],
    ['an invalid value', text.replace('advert: 100ms', 'loss: ¶200%'), /at most 100%/],
    ['an invalid variable', text.replace('PREEMPT: $n', 'PREEMPT: ¶$advert'), /needs a target unit/],
    ['a parameter that is also swept', `${text.replace('{ advert: 100ms }', '{ ¶advert: 100ms }')}sweep: { advert: [1s] }`, /'sweep' also gives it values/],
    ['a sweep over variants', `${text}sweep: { ¶variant: [plain] }`, /cannot be swept/],
    ['a parameter named variant', text.replace('mode:', '¶variant:'), /name of the current variant/],
    ['a variant named true', `${text}  ¶'true': {}`, /cannot be the name of a variant/],
    ['empty variants', `${baseScenario}variants: ¶{}`, /is empty/],
    ['a step id that one variant has twice', text.replace('id: deaf,', 'id: ¶bursts, only: quick,'), /duplicate step id/],
  ]; // prettier-ignore
  for (const [name, source, message, near] of cases) {
    it(`rejects ${name}`, () => {
      const problem = getProblemAtMark(source, 'invalid', { set: { variant: 'quick' } });
      assert.match(problem.message, message);
      assert.equal(problem.near, near);
    });
  }
});
