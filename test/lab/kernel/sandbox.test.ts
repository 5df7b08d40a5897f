import { strict as assert } from 'node:assert';
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findKernel } from '../../../src/experiment/kernel/find-kernel.ts';
import { detectHostIsolation } from '../../../src/experiment/kernel/host-isolation.ts';
import { distDirectory } from '../../../src/experiment/kernel/package-paths.ts';
import type { Sandbox } from '../../../src/experiment/kernel/sandbox.ts';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';
import type { ClockName, KernelName } from '../../../src/experiment/run-file/run-file.ts';

const PROGRAMS = fileURLToPath(new URL('./programs/', import.meta.url));

interface SandboxView {
  readonly argv: readonly string[];
  readonly environment: readonly string[];
  readonly hostname: string;
  readonly interfaces: readonly string[];
  readonly empty: Readonly<Record<string, readonly string[]>>;
  readonly writeToDist: string;
  readonly writeToSystem: string;
}

const KINDS: readonly (readonly [KernelName, ClockName])[] = [
  ['host', 'real'],
  ['embedded', 'real'],
  ['embedded', 'warp'],
];

for (const [kernel, clock] of KINDS)
  describe(`a sandbox: ${kernel}, ${clock}`, function () {
    this.timeout(600_000);
    let runDirectory = '';
    let running: Sandbox | undefined;

    before(async function () {
      const found = kernel === 'host' ? detectHostIsolation() : await findKernel();
      if (found === undefined) this.skip();
    });
    beforeEach(() => {
      runDirectory = mkdtempSync(join(tmpdir(), 'sandbox-'));
      copyFileSync(join(PROGRAMS, 'inspect.mjs'), join(runDirectory, 'inspect.mjs'));
    });
    afterEach(async () => {
      running?.kill();
      await running?.exited;
      rmSync(runDirectory, { recursive: true, force: true });
    });

    async function start(): Promise<{ sandbox: Sandbox; line: (n: number) => Promise<string> }> {
      const module = kernel === 'host' ? join(runDirectory, 'inspect.mjs') : '/run-dir/inspect.mjs';
      const options = { kernel, clock, seed: 1, runDirectory, module, args: ['first', 'second=2'] };
      const sandbox = await startSandbox({ ...options, memoryMb: 512, stallAfterMs: 30_000 });
      running = sandbox;
      const lines: string[] = [];
      const waiting: (() => void)[] = [];
      sandbox.onLine((line) => {
        lines.push(line);
        for (const wake of waiting.splice(0)) wake();
      });
      const line = async (n: number): Promise<string> => {
        while (lines[n] === undefined) await new Promise<void>((resolve) => waiting.push(resolve));
        return lines[n];
      };
      return { sandbox, line };
    }

    it('runs the module, delivers two lines to it, and returns its exit code', async () => {
      const { sandbox, line } = await start();
      const view = JSON.parse(await line(0)) as SandboxView;
      const innerDirectory = kernel === 'host' ? runDirectory : '/run-dir';
      assert.deepEqual(view.argv, [innerDirectory, 'first', 'second=2']);
      assert.equal(view.hostname, 'lab');
      assert.deepEqual(view.interfaces, ['lo']);
      assert.ok(!view.environment.some((name) => /^(npm_|NODE_|XDG_)/.test(name)));
      assert.equal(await line(1), '{"written":true}');
      assert.equal(readFileSync(join(runDirectory, 'written'), 'utf8'), 'contents');
      sandbox.send('interrupt');
      assert.equal(await line(2), '{"received":"interrupt"}');
      sandbox.send('resume');
      assert.deepEqual(await sandbox.exited, { code: 5, signal: null, stall: null });
      assert.match(sandbox.getRecentOutput(), /^this is not a message$/m);
    });

    it('exits when killed, and keeps the files that it wrote', async () => {
      const { sandbox, line } = await start();
      await line(1);
      sandbox.kill();
      assert.deepEqual(await sandbox.exited, { code: null, signal: 'SIGKILL', stall: null });
      assert.equal(readFileSync(join(runDirectory, 'written'), 'utf8'), 'contents');
    });

    if (kernel === 'embedded')
      it('sees no leftover files, and does not modify the host', async () => {
        const { sandbox, line } = await start();
        const view = JSON.parse(await line(0)) as SandboxView;
        sandbox.kill();
        await sandbox.exited;
        assert.deepEqual(view.empty, {
          '/tmp': [],
          '/root': [],
          '/home': [],
          '/var/tmp': [],
          '/var/lib': [],
          '/run': ['lock', 'mount'],
        });
        assert.equal(view.writeToDist, 'EROFS');
        assert.equal(view.writeToSystem, 'done', 'the system is writable, in memory');
        assert.ok(!existsSync('/usr/intruder'));
        assert.ok(!existsSync(join(distDirectory(), 'intruder')));
      });
  });
