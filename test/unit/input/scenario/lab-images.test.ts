import assert from 'node:assert/strict';
import { resolveLabImages } from '../../../../src/input/scenario/lab-environment.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { expandSweep } from '../../../../src/input/scenario/sweep.ts';

const scenario = (image: string) =>
  readScenario(
    [
      'name: versions',
      `lab: {file: a.clab.yml, images: {frr-ssh: '${image}'}}`,
      "params: {version: '8.4'}",
      "sweep: {version: ['8.4', '10.10']}",
    ].join('\n'),
    'versions.yml',
  );

describe('image overrides in a scenario', () => {
  it('substitute swept versions, and keep trailing zeros', () => {
    const parsed = scenario('frrouting/frr:$version');
    const images = expandSweep(parsed).map(({ params }) => resolveLabImages(parsed, params));
    const expected = ['8.4', '10.10'].map((version) => ({ 'frr-ssh': `frrouting/frr:${version}` }));
    assert.deepEqual(images, expected);
  });

  it('accept two-part and three-part versions for the same parameter', () => {
    const parsed = readScenario(
      "name: v\nlab: {file: a.clab.yml, images: {frr: 'frr:$v'}}\nparams: {v: 8.4}\nsweep: {v: [8.4, 10.2.1, 10.10]}",
      'v.yml',
    );
    const images = expandSweep(parsed).map(({ params }) => resolveLabImages(parsed, params)['frr']);
    assert.deepEqual(images, ['frr:8.4', 'frr:10.2.1', 'frr:10.10']);
    assert.deepEqual(resolveLabImages(parsed, { v: '10.5.1' }), { frr: 'frr:10.5.1' });
    assert.throws(() => resolveLabImages(parsed, { v: '30%' }), /v=30%/);
  });

  it('reject an unknown parameter, with its position', () => {
    assert.throws(
      () => resolveLabImages(scenario('frr:$versoin')),
      (error: { problems: { position: { line: number }; message: string; near: string }[] }) => {
        const [problem] = error.problems;
        assert.equal(problem?.position.line, 2);
        assert.match(problem?.message ?? '', /\$versoin/);
        assert.equal(problem?.near, '$version');
        return true;
      },
    );
  });
});
