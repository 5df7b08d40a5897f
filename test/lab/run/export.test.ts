import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chaos } from '../../cli/chaos.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

describe('chaos export', function () {
  this.timeout(600_000);
  let directory = '';
  const pathTo = (...names) => join(directory, ...names);
  const read = (...names) => fs.readFileSync(pathTo(...names), 'utf8');
  const env = { XDG_CACHE_HOME: process.env['XDG_CACHE_HOME'] ?? '' };

  before(() => {
    directory = fs.mkdtempSync(join(tmpdir(), 'chaos export '));
    const argv = ['run', 'two-nodes', '--clock', 'warp', '--quiet', '--out', 'original'];
    const { code, stderr } = chaos(argv, directory, { env });
    assert.equal(code, 0, stderr);
  });
  after(() => fs.rmSync(directory, { recursive: true, force: true }));

  it('writes an archive that replays identically without caches or a network', () => {
    const exported = chaos(['export', 'original'], directory, { env });
    assert.equal(exported.code, 0, exported.stderr);
    assert.match(exported.stdout, /contains the run's secrets/);
    assert.equal(fs.statSync(pathTo('original.chaos.tar.gz')).mode & 0o777, 0o600);

    const user = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
    const script = '[ ! -d /var/cache/chaos ] || mount -t tmpfs none /var/cache/chaos; exec "$@"';
    const replay = [process.execPath, main, 'replay', 'original.chaos.tar.gz', '--trust'];
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      [...user, '--mount', '--net', 'sh', '-ec', script, 'sh', ...replay],
      {
        cwd: directory,
        encoding: 'utf8',
        env: {
          PATH: process.env['PATH'],
          XDG_CACHE_HOME: pathTo('cache'),
          XDG_STATE_HOME: pathTo('state'),
        },
      },
    );
    assert.equal(status, 0, stderr);
    const replayDirectory = /^identical: original.chaos.tar.gz and (.*)\n$/.exec(stdout)?.[1] ?? '';
    const events = fs.readFileSync(join(replayDirectory, 'events.ndjson'), 'utf8');
    assert.equal(events, read('original', 'events.ndjson'));
    assert(fs.existsSync(join(replayDirectory, 'report.html')));
    assert(!fs.existsSync(pathTo('cache')));
    assert.deepEqual(fs.readdirSync(pathTo('state', 'chaos', 'archives')), []);
  });

  const replace = (pattern, text) => (old) => old.replace(pattern, text);
  const interrupt = '{"wall":1,"type":"interrupt","signal":"SIGINT","second":false}\n';
  for (const [title, file, edit, exitCode, message] of [
    ['in real time', 'run.json', replace('"clock": "warp"', '"clock": "real"'), 64, /real time/],
    ['that was paused', 'run.json', replace('"pauseAt": null', '"pauseAt": "hole"'), 64, /paused/],
    ['that was interrupted', 'host.ndjson', replace(/^/, interrupt), 64, /interrupted/],
    ['with an edited log', 'events.ndjson', replace(/$/, '\n'), 64, /event log has changed/],
    ['with an edited plan', 'run.json', replace(/"seed": \d+/, '"seed": 99'), 64, /run.json has/],
    ['with a damaged plan', 'run.json', replace(/"nodes": \[/g, '"nodes": [null, '), 64, /damaged/],
    ['from another engine', 'run.json', replace(/"engine": "\w+"/, '"engine": "0"'), 69, /upgraded/],
  ] as const) {
    it(`rejects a run ${title}, and writes nothing`, () => {
      fs.cpSync(pathTo('original'), pathTo('edited'), { recursive: true });
      fs.writeFileSync(pathTo('edited', file), edit(read('original', file)));
      const before = fs.readdirSync(directory);
      const { code, stderr } = chaos(['export', 'edited'], directory, { env });
      assert.equal(code, exitCode, stderr);
      assert.match(stderr, message);
      assert.deepEqual(fs.readdirSync(directory), before);
    });
  }

  it('reports a truncated log in replay and debug too', () => {
    fs.cpSync(pathTo('original'), pathTo('truncated'), { recursive: true });
    fs.writeFileSync(pathTo('truncated', 'events.ndjson'), read('original', 'events.ndjson').replace(/[^\n]*\n$/, ''));
    const debugged = chaos(['debug', 'truncated', '--at', '1s', '--', 'true'], directory, { env });
    assert.equal(debugged.code, 64, debugged.stderr);
    assert.match(debugged.stderr, /changed or truncated/);
    const { code, stdout } = chaos(['replay', 'truncated', '--quiet', '--out', 'replayed'], directory, {
      env,
    });
    assert.equal(code, 1);
    assert.match(stdout, /its event log has changed/);
    assert.doesNotMatch(stdout, /bug in chaos/);
  });

  it('explains an --out that is a directory or is in a missing directory', () => {
    const exportError = (out) => chaos(['export', 'original', '--out', out], directory, { env }).stderr;
    assert.match(exportError('original'), /original is a directory/);
    assert.match(exportError('absent/x.tar.gz'), /the directory \S*absent does not exist/);
  });

  it('stops a debug command whose output has no reader @extended', () => {
    const script = '"$@" -- yes | head -1; exit "${PIPESTATUS[0]}"';
    const debug = [process.execPath, main, 'debug', 'original', '--at', '1s'];
    const { status, stdout, stderr } = spawnSync('bash', ['-c', script, 'bash', ...debug], {
      cwd: directory,
      encoding: 'utf8',
      timeout: 240_000,
    });
    assert.deepEqual([status, stdout], [141, 'y\n'], stderr);
  });

  it('does not overwrite a file that is not an archive', () => {
    fs.writeFileSync(pathTo('notes.txt'), 'keep');
    const { code } = chaos(['export', 'original', '--out', 'notes.txt'], directory, { env });
    assert.deepEqual([code, read('notes.txt')], [64, 'keep']);
  });
});
