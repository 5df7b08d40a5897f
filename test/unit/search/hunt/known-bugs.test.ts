import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CORE_SCHEMA, load } from 'js-yaml';
import { packageRoot } from '../../../../src/experiment/kernel/package-paths.ts';
import { planBundledScenario } from '../../experiment/plan/plan-bundled-scenario.ts';

const KNOWN_BUGS = join('bench', 'hunt', 'known-bugs');

describe('the known bugs of the hunt benchmark', () => {
  for (const folder of readdirSync(join(packageRoot, KNOWN_BUGS)).filter((name) => /^\d/u.test(name))) {
    it(`${folder} has the same checks in its search, its trigger and its control`, () => {
      const read = (name: string): Record<string, unknown> => {
        const file = join(KNOWN_BUGS, folder, name);
        assert.ok(planBundledScenario(file).checks.length > 0);
        return load(readFileSync(join(packageRoot, file), 'utf8'), { schema: CORE_SCHEMA }) as Record<string, unknown>;
      };
      const [search, trigger] = [read('search.yml'), read('trigger.yml')];
      assert.deepEqual({ ...search, name: '', timeline: [] }, { ...trigger, name: '', timeline: [] });
      assert.equal(search['hunt'], undefined);
      if (!existsSync(join(packageRoot, KNOWN_BUGS, folder, 'control.yml'))) return;
      assert.deepEqual({ ...read('control.yml'), name: '', lab: '' }, { ...trigger, name: '', lab: '' });
    });
  }
});
