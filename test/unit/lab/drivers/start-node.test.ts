import assert from 'node:assert/strict';
import { StartupStageTracker, startNodeInStages } from '../../../../src/lab/drivers/start-node.ts';

describe('startNodeInStages', () => {
  /** Returns the order in which nodes without daemons run their exec lines. Each line takes `durationMs`. */
  async function execOrder(nodes) {
    const stages = new StartupStageTracker([]);
    const order = [];
    const signal = new AbortController().signal;
    const context = { signal, runDirectory: '/nowhere', onEvent: () => undefined };
    const start = { services: [], setUp: [], configure: [] };
    await Promise.all(
      nodes.map(({ name, durationMs = 0, ...settings }) => {
        const node = {
          name,
          topology: { exec: [['start']], settings },
          services: [],
          async exec(argv) {
            if (argv[0] === 'start') order.push(name);
            await new Promise((resolve) => setTimeout(resolve, durationMs));
            return { argv, code: 0, signal: null, stdout: '', stderr: '' };
          },
        };
        return startNodeInStages(node, start, context, stages);
      }),
    );
    return order;
  }

  it('keeps a node waiting while the node that it waits for is still waiting', async () => {
    const wait = (node, until, before) => ({ waitFor: [{ node, until, before }] });
    const second = { name: 'second', ...wait('first', 'healthy', 'created') };
    const first = { name: 'first', durationMs: 30 };
    for (const until of ['created', 'linked']) {
      const third = { name: 'third', ...wait('second', until, 'created') };
      assert.deepEqual(await execOrder([third, second, first]), ['first', 'second', 'third'], until);
    }
    // A node that waits only before its daemons already counts as created.
    const secondWithLateWait = { name: 'second', ...wait('first', 'healthy') };
    const third = { name: 'third', ...wait('second', 'linked', 'created') };
    assert.deepEqual(await execOrder([third, secondWithLateWait, first]), ['first', 'third', 'second']);
  });
});
