import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../../scratch.ts';
import { RunEvents } from '../fault/run-events.ts';

/** Prints each command whose result differs from Docker's. */
const TRY_WRITES = `for file in /file /tree/file /tree/open/locked /data/file /var/run/file; do
  for command in 'truncate -s0' 'chmod 600' rm 'sed -i d'; do $command $file 2>/dev/null && echo "$command $file"; done
done
touch /tree/new 2>/dev/null && echo created
touch /open /tree/open/file /tree/tmp/new /tree/disk/new /data/new /run/new 2>&1
cat /file /tree/file`;

describe('read-only binds', function () {
  this.timeout(600_000);
  const { path } = useTempDirectory();
  const act = (id, at, ...argv) => ({ id, at, act: { as: 'a', argv } });
  const config = (id, at, file, duration = '2s') => ({
    id,
    at,
    for: duration,
    config: { node: 'a', file, text: 'new' },
  });

  function run(timeline) {
    mkdirSync(join(path(), 'tree'));
    for (const name of ['file', 'tree/file']) writeFileSync(join(path(), name), 'old');
    writeFileSync(join(path(), 'try.sh'), TRY_WRITES);
    const a = {
      kind: 'linux',
      // The built-in image that replaces it creates a certificate in /certs.
      image: 'wbitt/network-multitool',
      binds: [
        ...['/file', '/tree/open/locked', '/data/file', '/var/run/file'].map((target) => `file:${target}:ro`),
        ...['tree:/tree:ro', 'tree:/certs:ro', 'tree:/tree/open', 'file:/open', 'try.sh:/try.sh'],
      ],
      tmpfs: { '/tree/tmp': 'size=1m' },
      config: { vars: { chaos: { disks: ['/data', '/tree/disk'] } } },
    };
    const lab = join(path(), 'lab.clab.yml');
    writeFileSync(lab, JSON.stringify({ name: 'binds', topology: { nodes: { a } } }));
    return new RunEvents({ name: 'binds', lab, timeline, recovery: '1s' });
  }

  it('can be changed only by a fault, also after a reboot', () => {
    const { events, exitCode, output } = run([
      act('first', '0s', 'sh', '/try.sh'),
      { id: 'off', at: '2s', for: '1s', 'node-stop': { node: 'a', unsynced: 'keep' } },
      config('replace', '5s', '/file'),
      config('add', '5s', '/tree/new/file'),
      act('during', '6s', 'sh', '-c', 'cat /file /tree/new/file; ! touch /file 2>/dev/null'),
      act('last', '8s', 'sh', '-c', 'sh /try.sh; ! test -e /tree/new'),
    ]);
    const outputs = events.flatMap((event) => (event.type === 'act' ? event.output : []));
    assert.deepEqual(outputs, ['oldold', 'newnew', 'oldold'], output);
    assert.equal(exitCode, 0, output);
  });

  it('do not let a fault without effect pass', () => {
    const { exitCode, output, faultProblems } = run([
      config('unread', '0s', '/tree/file'),
      config('lost', '3s', '/file', '5s'),
      act('read', '4s', 'cat', '/file'),
      { id: 'off', at: '5s', for: '1s', 'node-stop': { node: 'a', unsynced: 'keep' } },
      { id: 'full', at: '9s', for: '1s', 'disk-full': { node: 'a', path: '/tree' } },
    ]);
    for (const problem of [
      /no process in a read \/tree\/file/,
      /discard the new \/file/,
      /cannot fill \/tree, because it is read-only/,
    ]) {
      assert.match(faultProblems.join('\n'), problem, output);
    }
    assert.equal(exitCode, 2, output);
  });
});
