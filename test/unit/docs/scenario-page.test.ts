import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { readTopology } from '../../../src/lab/clab/read-topology.ts';
import { makePlan } from '../../../src/plan/make-plan.ts';
import { scenarioJsonSchema } from '../../../src/plan/scenario-json-schema.ts';
import { expandSweep } from '../../../src/scenario/sweep.ts';
import { readScenario } from '../../../src/scenario/read-scenario.ts';

const root = new URL('../../../', import.meta.url);
const page = readFileSync(new URL('docs/reference/scenario.md', root), 'utf8');
const labPath = new URL('labs/two-nodes/two-nodes.clab.yml', root);

describe('docs/reference/scenario.md', () => {
  const examples = [...page.matchAll(/```yaml\n([\s\S]*?)```/g)].map(([, text = '']) => text);

  for (const text of examples) {
    const name = /^name: (\S+)/m.exec(text)?.[1] ?? '?';
    it(`has an example that can be planned: ${name}`, () => {
      const scenario = readScenario(text, `${name}.yml`);
      const topology = readTopology(readFileSync(labPath, 'utf8'), 'two-nodes.clab.yml', {
        environment: {},
      });
      const cells = expandSweep(scenario, { seeds: '1' });
      assert(cells.length > 0);
      for (const { values } of cells) makePlan(scenario, topology, { seed: 1, set: values });
    });
  }

  it('mentions every top-level key', () => {
    const { properties } = scenarioJsonSchema() as { properties: object };
    const mentioned = new Set([...page.matchAll(/`([a-z-]+)`/g)].map(([, word]) => word));
    assert.deepEqual(
      Object.keys(properties).filter((key) => !mentioned.has(key)),
      [],
    );
  });
});
