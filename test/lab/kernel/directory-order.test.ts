import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';

describe('a directory of an image', () => {
  it("is listed in the order of its names, not in the order of the host's file system", () => {
    const run = new RunEvents({
      name: 'directory-order',
      lab: fileURLToPath(new URL('../../../labs/two-nodes/two-nodes.clab.yml', import.meta.url)),
      timeline: [{ id: 'list', at: '0s', act: { as: 'left', argv: ['ls', '-U', '/usr/share/common-licenses'] } }],
      recovery: '1s',
    });
    const names = run.actionOutput('list').trim().split('\n');
    assert.ok(names.length > 10, run.actionOutput('list'));
    assert.deepEqual(names, names.toSorted());
  });
});
