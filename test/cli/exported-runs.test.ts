import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { packArchive } from '../../src/orchestration/archive/pack.ts';
import { useTempDirectory } from '../scratch.ts';
import { chaos, runInProcess } from './chaos.ts';

describe('commands that are given an exported run @slow', () => {
  const { path } = useTempDirectory();
  const stateDirectory = () => join(path(), 'state');
  const runWithStateDirectory = (argv) => chaos(argv, path(), { env: { XDG_STATE_HOME: stateDirectory() } });
  const archivesDirectory = () => join(stateDirectory(), 'chaos', 'archives');

  beforeEach(async () => {
    const manifest = {
      schema: 'chaos.archive/1',
      platform: `${process.platform}-${process.arch}`,
      run: { id: 'a-run', digest: 'a'.repeat(64) },
      build: {},
      nodeLayer: '0123456789abcdef',
    } as const;
    const bytes = await buffer(packArchive(manifest, [{ name: 'run/run.json', text: '{}' }]));
    writeFileSync(join(path(), 'my bug.tgz'), bytes);
  });

  it('replay asks for --trust before it unpacks anything', () => {
    const { code, stderr } = runWithStateDirectory(['replay', 'my bug.tgz']);
    assert.equal(code, 64);
    assert.match(stderr, /runs the programs in it.*\n.*chaos replay 'my bug.tgz' --trust/);
    assert.deepEqual(readdirSync(path()), ['my bug.tgz']);
  });

  it('replay rejects truncated, incomplete and foreign files, and leaves nothing behind', () => {
    const archive = readFileSync(join(path(), 'my bug.tgz'));
    writeFileSync(join(path(), 'truncated.tgz'), archive.subarray(0, -20));
    writeFileSync(join(path(), 'notes.txt'), 'hello');
    for (const [file, message] of [
      ['truncated.tgz', /the archive truncated.tgz is truncated/],
      ['my bug.tgz', /is damaged: it has no program\/dist\/cli\/main.js/],
      ['notes.txt', /neither a run directory nor an exported run/],
    ] as const) {
      const { code, stderr } = runWithStateDirectory(['replay', file, '--trust']);
      assert.equal(code, 64, stderr);
      assert.match(stderr, message);
      assert.deepEqual(readdirSync(archivesDirectory()), []);
    }
    assert(!existsSync(join(path(), 'reports')));
  });

  for (const name of ['check', 'report', 'why', 'pcap', 'export']) {
    it(`${name} explains how to get the run directory`, async () => {
      const { code, stderr } = await runInProcess([name, 'my bug.tgz'], path());
      assert.equal(code, 64, stderr);
      assert.match(stderr, /is an exported run.*tar -xf 'my bug.tgz' chaos-archive\/run/s);
    });
  }

  it('the next replay removes the files that a killed replay unpacked', () => {
    mkdirSync(join(archivesDirectory(), 'killed', 'chaos-archive'), { recursive: true });
    writeFileSync(join(archivesDirectory(), 'killed.lock'), '');
    assert.match(runWithStateDirectory(['cleanup', '--dry-run']).stdout, /would remove .*archives\/killed\n/);
    runWithStateDirectory(['replay', 'my bug.tgz', '--trust']);
    assert.deepEqual(readdirSync(archivesDirectory()), []);
  });
});
