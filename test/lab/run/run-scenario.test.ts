import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { useTempDirectory } from '../../scratch.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Runs a scenario through the library in a child process, and returns the process's output. */
async function runInChildProcess(options: string): Promise<readonly [stdout: string, stderr: string]> {
  const program = `
    import { readFileSync } from 'node:fs';
    import { run } from 'chaos-orchestrator';
    const handlers = () => process.eventNames().flatMap((name) => process.listeners(name)).length;
    const before = handlers();
    const ownLock = new RegExp('FLOCK +ADVISORY +READ +' + process.pid + ' ');
    const hasLayerLock = () => ownLock.test(readFileSync('/proc/locks', 'utf8'));
    const lockSamples = new Set();
    const controller = new AbortController();
    const poll = setInterval(() => lockSamples.add(hasLayerLock()), 50);
    const result = await run('two-nodes', ${options});
    clearInterval(poll);
    const sideEffects = { handlers: handlers() - before, wasLocked: lockSamples.has(true), isLocked: hasLayerLock() };
    console.log(JSON.stringify({ ...result, ...sideEffects }));`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { cwd: root });
  const output = Promise.all([text(child.stdout), text(child.stderr)]);
  // The process must exit without being killed.
  await once(child, 'close');
  return output;
}

describe('the library function run()', function () {
  this.timeout(600_000);
  const directory = useTempDirectory();

  it('returns the result, checks, measures and paths, without side effects on the process', async () => {
    const out = join(directory.path(), 'run');
    const [stdout, stderr] = await runInChildProcess(JSON.stringify({ out, kernel: 'embedded' }));
    assert.equal(stderr, '');
    const run = JSON.parse(stdout);
    assert.equal(run.verdict.outcome, 'pass', stdout);
    assert(run.checks.length > 0 && run.measures.length > 0);
    assert.deepEqual([run.directory, run.handlers], [out, 0]);
    assert.deepEqual([run.wasLocked, run.isLocked], [true, false], 'image layers are locked only during the run');
    assert(existsSync(run.reportPath));
  });

  it('stops cleanly on an AbortSignal', async () => {
    const out = JSON.stringify(join(directory.path(), 'run'));
    // The run starts right after it logs its kernel and clock.
    const log = `(line) => line.includes('real time') && setTimeout(() => controller.abort(), 3000)`;
    const options = `{ out: ${out}, kernel: 'embedded', clock: 'real', signal: controller.signal, log: ${log} }`;
    const [stdout, stderr] = await runInChildProcess(options);
    assert.equal(stderr, '');
    const { verdict } = JSON.parse(stdout);
    assert.equal(verdict.outcome, 'inconclusive', stdout);
  });
});
