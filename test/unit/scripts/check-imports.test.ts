import assert from 'node:assert/strict';
import { checkImports } from '../../../scripts/check-imports.mjs';

const check = (files: Record<string, string>): string[] => checkImports(new Map(Object.entries(files)));

describe('the import rules', () => {
  it('allows imports that follow the data flow', () => {
    assert.deepEqual(
      check({
        'experiment/plan/make-plan.ts': "import { readScenario } from '../../input/scenario/read-scenario.ts';",
        'input/scenario/read-scenario.ts':
          "import { ChaosError } from '../../base/errors/chaos-error.ts';\nimport { z } from 'zod';",
        'base/errors/chaos-error.ts': '',
      }),
      [],
    );
  });

  it('rejects an import against the data flow, even a type import', () => {
    assert.deepEqual(
      check({
        'input/scenario/read-scenario.ts': "import type { Plan } from '../../experiment/plan/plan.ts';",
        'experiment/plan/plan.ts': '',
      }),
      [
        'input/scenario/read-scenario.ts: input/scenario may not import from the later folder experiment/plan (experiment/plan/plan.ts)',
      ],
    );
  });

  it('rejects an inline type import and a dynamic import', () => {
    const problems = check({
      'results/check/x.ts': "export const y = async () => (await import('../../experiment/engine/engine.ts')).y;",
      'results/check/z.ts': "export { type Engine } from '../../experiment/engine/engine.ts';",
      'experiment/engine/engine.ts': '',
    });
    assert.equal(problems.length, 2);
  });

  it('keeps the file system, processes and FFI out of pure layers', () => {
    assert.deepEqual(
      check({
        'results/report/x.ts': "import { readFileSync } from 'node:fs';",
        'experiment/plan/x.ts': "import koffi from 'koffi';",
      }),
      ['results/report/x.ts: pure code may not import node:fs', 'experiment/plan/x.ts: pure code may not import koffi'],
    );
  });

  it('lets only the runtime part of a plug-in use the lab', () => {
    const lab = { 'lab/drivers/lab.ts': '' };
    const text = "import type { StartedLab } from '../../../lab/drivers/lab.ts';";
    assert.deepEqual(check({ 'plugins/observe/vrrp/vrrp-runtime.ts': text, ...lab }), []);
    assert.equal(check({ 'plugins/observe/vrrp/vrrp.ts': text, ...lab }).length, 1);
  });

  it('lets a plug-in name its runtime part in load, but not import it', () => {
    const runtime = { 'plugins/observe/x/x-runtime.ts': "import type { X } from './x.ts';" };
    const load = "export const x = {\n  load: async () => (await import('./x-runtime.ts')).startX,\n};";
    assert.deepEqual(check({ 'plugins/observe/x/x.ts': load, ...runtime }), []);
    const other = "export const x = await import('./x-runtime.ts');";
    assert.equal(check({ 'plugins/observe/x/x.ts': other, ...runtime }).length, 2);
  });

  it('orders the folders within a group', () => {
    assert.deepEqual(check({ 'results/report/x.ts': "import '../check/y.ts';" }), []);
    assert.equal(check({ 'results/check/x.ts': "import '../report/y.ts';" }).length, 1);
  });

  it('keeps pure code from doing I/O through an earlier folder', () => {
    for (const target of ['base/linux/fs/x.ts', 'plugins/fault/x/x-runtime.ts']) {
      assert.deepEqual(check({ 'experiment/plan/x.ts': `import '../../${target}';` }), [
        `experiment/plan/x.ts: pure code may not import ../../${target}`,
      ]);
    }
  });

  it('allows runtime parts only in plug-ins', () => {
    assert.equal(check({ 'results/check/x-runtime.ts': "import 'node:fs';" }).length, 1);
  });

  it('lets an interface import only types from code that does I/O', () => {
    const names = "{ x } from '../../lab/drivers/lab.ts';";
    assert.deepEqual(check({ 'plugins/observe/watch.ts': `import type ${names}` }), []);
    assert.equal(check({ 'plugins/observe/watch.ts': `import ${names}` }).length, 1);
  });

  it('rejects an import from outside src', () => {
    assert.equal(check({ 'cli/x.ts': "import '../../test/x.ts';" }).length, 1);
  });

  it('finds an import cycle', () => {
    assert.deepEqual(
      check({
        'input/scenario/a.ts': "import './b.ts';",
        'input/scenario/b.ts': "import type {} from './c.ts';",
        'input/scenario/c.ts': "import './a.ts';",
      }),
      ['import cycle: input/scenario/a.ts -> input/scenario/b.ts -> input/scenario/c.ts -> input/scenario/a.ts'],
    );
  });

  it('rejects a folder that belongs to no layer', () => {
    assert.deepEqual(check({ 'utils/x.ts': '' }), [
      'utils/x.ts: the file belongs to no layer in scripts/check-imports.mjs',
    ]);
  });
});
