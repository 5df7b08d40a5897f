import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { removeIfEmpty } from '../../../../src/base/linux/fs/remove-tree.ts';
import { HostLog } from '../../../../src/orchestration/runner/directory/host-log.ts';
import { writeReports } from '../../../../src/orchestration/runner/evaluate-run-directory.ts';
import {
  lockRunDirectory,
  createUniqueDirectory,
  prepareRunDirectory,
  readRunFile,
  formatDirectoryTimestamp,
  writeRunFile,
} from '../../../../src/orchestration/runner/directory/run-directory.ts';
import { readEvents } from '../../../../src/results/check/log/read-log.ts';
import { evaluateLogs, type EvaluatedRun } from '../../../../src/results/report/render-reports.ts';
import type { RunFile } from '../../../../src/experiment/run-file/run-file.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { asUser } from '../../../as-user.ts';
import { useTempDirectory } from '../../../scratch.ts';

function evaluatedRun(): EvaluatedRun {
  const { events, ...text } = flakyWanRun(1);
  return evaluateLogs({ ...text, events: readEvents(events).records, digest: '' });
}

describe('a run directory', () => {
  const base = useTempDirectory();

  it('suggests chaos validate when it is given a scenario file', () => {
    const file = join(base.path(), 'outage.yml');
    writeFileSync(file, 'name: outage\n');
    assert.throws(() => readRunFile(file), { hint: /chaos validate \S*outage\.yml/ });
  });

  const run = (startedAt: string): RunFile =>
    ({
      schema: 'chaos.run/1',
      startedAt,
      plan: { topology: { nodes: [], notHonoured: [] }, checks: [] },
    }) as unknown as RunFile;

  it('is created with its parents', () => {
    assert.equal(prepareRunDirectory(join(base.path(), 'a/b')), join(base.path(), 'a/b'));
    assert(existsSync(join(base.path(), 'a/b')));
  });

  it('removes only the files of an earlier run', () => {
    for (const name of ['run.json', 'events.ndjson', 'notes.txt']) writeFileSync(join(base.path(), name), '');
    mkdirSync(join(base.path(), 'logs/a'), { recursive: true });
    prepareRunDirectory(base.path());
    assert(!existsSync(join(base.path(), 'events.ndjson')));
    assert(!existsSync(join(base.path(), 'logs')));
    assert(existsSync(join(base.path(), 'notes.txt')));
  });

  it('is rejected if it is a file or below a file', () => {
    writeFileSync(join(base.path(), 'file'), '');
    for (const name of ['file', 'file/run']) {
      assert.throws(() => prepareRunDirectory(join(base.path(), name)), { code: 'usage' });
    }
  });

  it('is rejected if it contains other files', () => {
    writeFileSync(join(base.path(), 'thesis.tex'), '');
    assert.throws(() => prepareRunDirectory(base.path()), { code: 'usage' });
  });

  it('keeps node configuration private, regardless of the umask', () => {
    const umask = process.umask(0);
    try {
      const directory = createUniqueDirectory(base.path(), 'run');
      for (const path of [directory, prepareRunDirectory(join(base.path(), 'named'))]) {
        assert.equal(statSync(path).mode & 0o777, 0o755);
      }
      // Another user created these files first.
      writeFileSync(join(directory, 'run.json'), '');
      symlinkSync(join(base.path(), 'elsewhere'), join(directory, 'engine.json'));
      writeRunFile(directory, run('now'));
      new HostLog(directory, Date.now).add({ type: 'fingerprint', when: 'before', digest: '' });
      const files = readdirSync(directory);
      assert.deepEqual(files.sort(), ['.spare', 'engine.json', 'host.ndjson', 'run.json']);
      for (const name of files) {
        assert.equal(statSync(join(directory, name)).mode & 0o777, 0o600, name);
      }
      assert(!existsSync(join(base.path(), 'elsewhere')));
      for (const report of writeReports(directory, evaluatedRun())) {
        assert.equal(statSync(report).mode & 0o777, 0o666);
      }
    } finally {
      process.umask(umask);
    }
  });

  it('names the owner of a run that is not readable', function () {
    if (process.getuid?.() !== 0) this.skip();
    chmodSync(base.path(), 0o755);
    writeRunFile(base.path(), run('now'));
    asUser(65534, () => {
      assert.throws(() => readRunFile(base.path()), {
        code: 'not-found',
        message: `only user root can read ${join(base.path(), 'run.json')}`,
        hint: `use sudo chaos ..., or open ${join(base.path(), 'report.html')}`,
      });
      assert.throws(() => createUniqueDirectory(base.path(), 'run'), {
        code: 'cannot-run-here',
        message: `only user root can write runs to ${base.path()}`,
      });
    });
  });

  it('writes an engine.json that does not depend on paths, times or positions', () => {
    const writeEngineJson = (file: string, startedAt: string): string => {
      const position = { file, line: 3, column: startedAt.length };
      const plan = {
        checks: [],
        file,
        about: startedAt,
        steps: [{ id: 'dead', position }],
        topology: { file, nodes: [], notHonoured: [] },
      };
      writeRunFile(base.path(), { ...run(startedAt), plan: plan as unknown as RunFile['plan'] });
      return readFileSync(join(base.path(), 'engine.json'), 'utf8');
    };
    const text = writeEngineJson('/home/me/s.yml', '2026-11-21T12:00:00.000Z');
    assert.equal(text, writeEngineJson('s.yml', 'x'));
    assert.match(text, /"id":"dead"/);
    const runFile = JSON.parse(readFileSync(join(base.path(), 'run.json'), 'utf8')) as RunFile;
    assert.equal(runFile.startedAt, 'x');
    assert.equal(runFile.plan.file, 's.yml');
  });

  it('reads run.json back, and explains an invalid file', () => {
    assert.throws(() => readRunFile(base.path()), /is not a run directory/);
    writeFileSync(join(base.path(), 'run.json'), '{"schema": "chaos.run/1"');
    assert.throws(() => readRunFile(base.path()), /is not valid JSON; it may be truncated/);
    writeFileSync(join(base.path(), 'run.json'), '{"schema": "chaos.run/9"}');
    assert.throws(() => readRunFile(base.path()), /is not a run file that this version of chaos can read/);
    for (const text of ['null', '5', '{}']) {
      writeFileSync(join(base.path(), 'run.json'), text);
      assert.throws(() => readRunFile(base.path()), /run\.json has no 'schema' field; the file is damaged/);
    }
    writeFileSync(join(base.path(), 'run.json'), '{"schema": "chaos.run/1"}');
    assert.throws(() => readRunFile(base.path()), /has no 'plan' field/);
    writeRunFile(base.path(), run('now'));
    assert.equal(readRunFile(base.path()).startedAt, 'now');
  });

  it('is removed only if it is empty', () => {
    writeFileSync(join(createUniqueDirectory(base.path(), 'full'), 'run.json'), '');
    removeIfEmpty(createUniqueDirectory(base.path(), 'empty'));
    removeIfEmpty(join(base.path(), 'full'));
    removeIfEmpty(join(base.path(), 'never'));
    assert.deepEqual(readdirSync(base.path()), ['full']);
  });

  it('can be locked by only one run at a time', () => {
    const lock = lockRunDirectory(base.path());
    assert.throws(() => lockRunDirectory(base.path()), {
      code: 'usage',
      message: /another run is writing/,
    });
    lock[Symbol.dispose]();
    lockRunDirectory(base.path())[Symbol.dispose]();
  });

  it('never contains a partially written report', () => {
    mkdirSync(join(base.path(), 'junit.xml'));
    assert.throws(() => writeReports(base.path(), evaluatedRun()), /EISDIR/);
    assert.deepEqual(readdirSync(base.path()), ['junit.xml', 'report.json']);
  });

  it('gets a unique name', () => {
    const parent = join(base.path(), 'reports');
    // Two runs that start in the same second get different directories.
    assert.equal(createUniqueDirectory(parent, 'x'), join(parent, 'x'));
    assert.equal(createUniqueDirectory(parent, 'x'), join(parent, 'x-2'));
    assert(existsSync(join(parent, 'x-2')));
    assert.equal(formatDirectoryTimestamp(new Date(2026, 0, 2, 3, 4, 5)), '20260102-030405');
  });
});
