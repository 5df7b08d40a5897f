import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as chaos from '../../src/index.ts';

describe('the public API', () => {
  const root = fileURLToPath(new URL('../../', import.meta.url));
  const read = (path: string): string => readFileSync(root + path, 'utf8');
  const file = 'scenarios/flaky-wan.yml';
  const labFile = 'labs/two-site-firewall/two-site-firewall.clab.yml';

  it('has the exports that the reference lists', () => {
    const exported =
      'ChaosError describePlan evaluateRun expandSweep faultKinds formatProblem images labEnvironment makePlan observerKinds probeKinds readEvents readHostEvents readScenario readTopology renderReports reportJsonSchema scenarioJsonSchema';
    const missing = exported.split(' ').filter((name) => !(name in chaos));
    assert.deepEqual(missing, []);
  });

  it('plans a scenario from strings', () => {
    const scenario = chaos.readScenario(read(file), file);
    const [plannedRun] = chaos.expandSweep(scenario, { seeds: '7', set: { loss: '10%' } });
    const environment = chaos.labEnvironment(scenario, plannedRun!.params);
    const topology = chaos.readTopology(read(labFile), labFile, { environment });
    const plan = chaos.makePlan(scenario, topology, {
      seed: plannedRun!.seed,
      set: plannedRun!.params,
    });
    assert.equal(plan.seed, 7);
    assert.match(chaos.describePlan(plan), /loss 10% in bursts of 200ms/);
  });

  it('describes the built-in kinds and images', () => {
    const { schema, ...blackHole } = chaos.faultKinds['black-hole']!;
    assert.deepEqual(Object.keys(blackHole), ['name', 'about', 'example']);
    assert.match(blackHole.example, /black-hole:/);
    assert.equal(schema.safeParse({ typo: 1 }).success, false);
    assert.deepEqual([chaos.observerKinds['vrrp']!.name, chaos.probeKinds['icmp']!.name], ['vrrp', 'icmp']);
    assert.deepEqual(Object.keys(chaos.images['frr']!), ['name', 'about']);
  });

  it('reads a log that ends in the middle of a line', () => {
    const { records, cut } = chaos.readEvents('{"t":1,"type":"ready"}\n{"t":2,"ty');
    assert.deepEqual([records.length, cut], [1, true]);
  });
});
