import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { ConfinedPath } from '../../../../../src/base/linux/fs/confined-path.ts';
import { LogTail } from '../../../../../src/plugins/observe/values/log-tail-runtime.ts';

describe('ConfinedPath', () => {
  let [base, root, outside] = ['', '', ''];
  const at = (path: string) => new ConfinedPath(root, path);
  beforeEach(() => {
    base = mkdtempSync(join(tmpdir(), 'root-'));
    [root, outside] = [join(base, 'root'), join(base, 'outside')];
    for (const name of ['run', 'etc/frr', 'var', 'logs', '../outside'])
      mkdirSync(join(root, name), { recursive: true });
    writeFileSync(join(root, 'logs/app'), 'inside\n');
    writeFileSync(join(outside, 'app'), 'outside\n');
    symlinkSync('/run', join(root, 'var/run'));
    symlinkSync('../etc', join(root, 'var/conf'));
    symlinkSync('../../outside/app', join(root, 'etc/out'));
    symlinkSync('loop', join(root, 'loop'));
    symlinkSync(outside, join(root, 'link'));
  });
  afterEach(() => {
    rmSync(base, { recursive: true });
  });

  it('resolves links as a process inside the root would, and keeps missing components', () => {
    const paths = ['/etc/frr/frr.conf', '/var/run/x', '/var/conf/./frr//x', '/', '/etc/out', '/../../etc', '/new/a/b'];
    assert.deepEqual(
      paths.map((path) => at(path).resolve().path),
      ['/etc/frr/frr.conf', '/run/x', '/etc/frr/x', '/', '/outside/app', '/etc', '/new/a/b'],
    );
    assert.throws(() => at('/loop/x').resolve(), /too many symbolic links/);
  });

  it('creates, writes and removes files only inside the root, and leaks no descriptor', () => {
    const descriptors = readdirSync('/proc/self/fd').length;
    assert.throws(() => at('/link/app').read(), { code: 'ENOENT' });
    assert.throws(() => at('/etc/out').write('new'), { code: 'ENOENT' });
    at('/link/app').remove();
    at('/link/a/b').makeDirectory();
    at('/link/app').write('new');
    assert.equal(readFileSync(join(root, outside, 'app'), 'utf8'), 'new');
    at('/link/app').remove();
    assert.deepEqual(readdirSync(join(root, outside)), ['a']);
    assert.deepEqual(readdirSync(outside), ['app']);
    assert.equal(readFileSync(join(outside, 'app'), 'utf8'), 'outside\n');
    assert.equal(readdirSync('/proc/self/fd').length, descriptors);
  });

  it('rejects a named pipe instead of blocking, and names the path in the root in errors', () => {
    execFileSync('mkfifo', [join(root, 'pipe')]);
    assert.throws(() => at('/pipe').read(), /\/pipe is not a regular file/);
    assert.throws(() => at('/pipe').write(''), /\/pipe is not a regular file/);
    assert.throws(() => at('/logs/app/x').read(), /ENOTDIR.*'\/logs\/app\/x'/);
  });

  it('keeps the file that it found when a directory is replaced by a link', () => {
    const text = at('/logs/app').use((pinned) => {
      renameSync(join(root, 'logs'), join(root, 'old'));
      renameSync(join(root, 'link'), join(root, 'logs'));
      return readFileSync(pinned, 'utf8');
    });
    assert.equal(text, 'inside\n');
  });

  it('never lets a log read outside the root while another thread swaps a directory and a link @slow', async () => {
    const swap = `const { renameSync } = require('node:fs');
      const move = (from, to) => renameSync(${JSON.stringify(root)} + from, ${JSON.stringify(root)} + to);
      for (;;) for (const name of ['/logs', '/link']) { move(name, '/swapped'); move('/swapped', name); }`;
    const worker = new Worker(swap, { eval: true, execArgv: [] });
    await once(worker, 'online');
    const lines = new Set<string>();
    try {
      for (let reads = 0; reads < 2000 || lines.size === 0; reads++) {
        const tail = new LogTail();
        tail.read(at('/swapped/app'), (line) => lines.add(line));
        tail.close();
      }
    } finally {
      await worker.terminate();
    }
    assert.deepEqual([...lines], ['inside']);
  });
});
