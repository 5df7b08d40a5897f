import assert from 'node:assert/strict';
import { appendFileSync, chmodSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { parseBatchRequest } from '../../../src/orchestration/batch/request-schema.ts';
import { planRequests } from '../../../src/index.ts';
import { useTempDirectory } from '../../scratch.ts';

async function planFirst(scenario: string, options = {}) {
  for await (const request of planRequests(scenario, options)) return request;
  assert.fail('there is no request');
}

describe('planRequests', () => {
  const { path } = useTempDirectory();

  it('yields one request per seed, with different keys', async () => {
    const requests = [];
    for await (const request of planRequests('two-nodes', { seeds: [3, 5] })) requests.push(request);
    assert.deepEqual(
      requests.map(({ label }) => label),
      ['two-nodes seed 3', 'two-nodes seed 5'],
    );
    assert.notEqual(requests[0].key, requests[1].key);
  });

  it('gives a request that stays valid as JSON with its files in another place, but not with other files', async () => {
    const request = await planFirst('scenarios/flaky-wan.yml');
    assert.ok(!JSON.stringify(request.run).includes(process.cwd()));
    const files = request.files.map((file, index) => {
      cpSync(file.path, join(path(), String(index)), { recursive: true });
      return { ...file, path: join(path(), String(index)) };
    });
    const moved = JSON.parse(JSON.stringify({ ...request, files }));
    assert.equal(parseBatchRequest(moved).key, request.key);
    appendFileSync(files[1].path, '\n');
    assert.throws(() => parseBatchRequest(moved), /1 was changed or removed/);
    chmodSync(files[0].path, 0o711);
    assert.throws(() => parseBatchRequest(moved), /0 was changed or removed/);
  });

  it('asks for the worst case in a request that has its own key, and keeps that as JSON', async () => {
    const [plain, worst] = [await planFirst('two-nodes'), await planFirst('two-nodes', { worstCase: true })];
    const received = parseBatchRequest(JSON.parse(JSON.stringify(worst)));
    assert.deepEqual([plain.run.searchesWorstCase, received.run.searchesWorstCase], [undefined, true]);
    assert.notEqual(worst.key, plain.key);
  });

  it('rejects invalid options and requests', async () => {
    await assert.rejects(planFirst('two-nodes', { seed: 1 }), /no option 'seed'\nhint: did you mean seeds\?/);
    const request = await planFirst('two-nodes');
    const escaping = { ...request, run: { ...request.run, name: '../x' } };
    assert.throws(() => parseBatchRequest(escaping), /invalid request: run\.name: expected a name without a slash/);
  });
});
