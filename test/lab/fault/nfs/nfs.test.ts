import assert from 'node:assert/strict';
import { RunEvents } from '../run-events.ts';

describe('NFS in the full kernel', function () {
  this.timeout(600_000);
  let run: RunEvents;
  before(() => {
    run = new RunEvents('nfs/stuck.yml');
  });

  it("stores a client's write on the server's disk", () => {
    assert.equal(run.actionOutput('read'), 'hello\n');
  });

  it('cannot export files that come from the machine', () => {
    assert.match(run.actionOutput('export-image'), /does not support NFS export/);
    assert.doesNotMatch(run.actionOutput('mounts'), /hostfs/);
  });

  it('ends the run although a process is blocked on a hard mount', () => {
    assert.equal(run.actionOutput('state'), 'D\n');
    run.assertCompleted();
    assert.equal(run.exitCode, 0, run.output);
  });
});
