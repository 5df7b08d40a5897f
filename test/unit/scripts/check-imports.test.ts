import assert from 'node:assert/strict';
import { checkImports } from '../../../scripts/check-imports.mjs';

const check = (files: Record<string, string>): string[] => checkImports(new Map(Object.entries(files)));

describe('the import allow-list', () => {
  it('allows imports that follow the data flow', () => {
    assert.deepEqual(
      check({
        'plan/make-plan.ts': "import { readScenario } from '../scenario/read-scenario.ts';",
        'scenario/read-scenario.ts': "import { ChaosError } from '../errors/chaos-error.ts';\nimport { z } from 'zod';",
        'errors/chaos-error.ts': '',
      }),
      [],
    );
  });

  it('rejects an import against the data flow, even a type import', () => {
    assert.deepEqual(
      check({
        'scenario/read-scenario.ts': "import type { Plan } from '../plan/plan.ts';",
        'plan/plan.ts': '',
      }),
      ['scenario/read-scenario.ts: scenario may not import plan (plan/plan.ts)'],
    );
  });

  it('rejects an inline type import and a dynamic import', () => {
    const problems = check({
      'check/x.ts': "export const y = async () => (await import('../engine/engine.ts')).y;",
      'check/z.ts': "export { type Engine } from '../engine/engine.ts';",
      'engine/engine.ts': '',
    });
    assert.equal(problems.length, 2);
  });

  it('keeps the file system, processes and FFI out of pure layers', () => {
    assert.deepEqual(
      check({
        'report/x.ts': "import { readFileSync } from 'node:fs';",
        'plan/x.ts': "import koffi from 'koffi';",
      }),
      ['report/x.ts: report may not import node:fs', 'plan/x.ts: plan may not import the package koffi'],
    );
  });

  it('lets only the runtime part of a plug-in use the lab', () => {
    const lab = { 'lab/lab.ts': '' };
    const text = "import type { StartedLab } from '../../lab/lab.ts';";
    assert.deepEqual(check({ 'observe/vrrp/vrrp-runtime.ts': text, ...lab }), []);
    assert.equal(check({ 'observe/vrrp/vrrp.ts': text, ...lab }).length, 1);
  });

  it('lets a plug-in name its runtime part in load, but not import it', () => {
    const runtime = { 'observe/x/x-runtime.ts': "import type { X } from './x.ts';" };
    const load = "export const x = {\n  load: async () => (await import('./x-runtime.ts')).startX,\n};";
    assert.deepEqual(check({ 'observe/x/x.ts': load, ...runtime }), []);
    const other = "export const x = await import('./x-runtime.ts');";
    assert.equal(check({ 'observe/x/x.ts': other, ...runtime }).length, 2);
  });

  it('finds an import cycle', () => {
    assert.deepEqual(
      check({
        'scenario/a.ts': "import './b.ts';",
        'scenario/b.ts': "import type {} from './c.ts';",
        'scenario/c.ts': "import './a.ts';",
      }),
      ['import cycle: scenario/a.ts -> scenario/b.ts -> scenario/c.ts -> scenario/a.ts'],
    );
  });

  it('rejects a folder that belongs to no layer', () => {
    assert.deepEqual(check({ 'utils/x.ts': '' }), [
      'utils/x.ts: the file belongs to no layer in scripts/check-imports.mjs',
    ]);
  });
});
