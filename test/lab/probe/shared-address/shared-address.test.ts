import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, onlyReport } from '../../run/chaos-run.ts';

const runScenario = (file: string) => chaosRun(fileURLToPath(new URL(file, import.meta.url)), '--kernel', 'embedded');

describe('a probe whose destination node shares an address with its source node', () => {
  it('sends to another address of the destination, and so detects that the destination is stopped', async () => {
    const run = await runScenario('to-right.yml');
    const check = onlyReport(run).checks.find(({ name }) => name === 'right stays reachable');
    assert.equal(check?.outcome, 'fail', run.output);
  });

  it('reports the conflict if the destination has no other address', async () => {
    const { code, output } = await runScenario('to-twin.yml');
    assert.notEqual(code, 0);
    assert.match(output, /'left' and 'twin' both have the address 10\.0\.0\.1/);
  });
});
