import assert from 'node:assert/strict';
import { useDockerMachine } from './machine-with-docker.ts';

/** The other tests in this folder depend on this. If the machine did not show leftovers, they would always pass. */
describe('the embedded kernel as a machine with Docker', function () {
  this.timeout(600_000);
  const machine = useDockerMachine();

  it('shows the leftovers of a program', async () => {
    const before = await machine().readState();
    assert.ok(before['images']?.includes('chaos/linux:latest'));
    assert.deepEqual(before['containers'], []);
    const started = await machine().run(
      ...['docker', 'run', '--detach', '--name', 'leftover', '--privileged', 'chaos/linux'],
    );
    assert.equal(started.code, 0, started.output);
    await machine().write('/tmp/leftover', '');
    for (const argv of [
      ['ip', 'link', 'add', 'leftover0', 'type', 'bridge'],
      ['ip', 'netns', 'add', 'leftover'],
      ['unshare', '--mount', '--propagation', 'unchanged', 'mount', '-t', 'tmpfs', 'leftover', '/mnt'],
      ['sh', '-c', 'echo 10.9.9.9 leftover >>/etc/hosts'],
    ]) {
      assert.equal((await machine().run(...argv)).code, 0);
    }
    const after = await machine().readState();
    assert.deepEqual(after['containers'], ['/leftover']);
    assert.deepEqual(after['namespaces'], ['leftover']);
    assert.match(String(after['hosts']), /10\.9\.9\.9/);
    const changed = Object.keys(before).filter(
      (aspect) => JSON.stringify(before[aspect]) !== JSON.stringify(after[aspect]),
    );
    for (const aspect of ['links', 'bridges', 'mounts', 'processes', 'controlGroups', 'temporary']) {
      assert.ok(changed.includes(aspect), `${aspect}: ${changed.join(', ')}`);
    }
  });
});
