import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';
import { SEED } from '../run/chaos-run.ts';

const resolvePath = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/**
 * Runs a program from test/lab/wire/programs in the embedded kernel with the warp clock. Returns its printed values by
 * name.
 */
export async function runInEmbeddedKernel(program: string): Promise<ReadonlyMap<string, unknown>> {
  const runDirectory = mkdtempSync(join(tmpdir(), 'link-namespace-'));
  try {
    writeFileSync(join(runDirectory, 'package.json'), '{"type":"module"}');
    await build({
      entryPoints: {
        program: resolvePath(`programs/${program}`),
        worker: resolvePath('../../../src/lab/wire/namespace/worker.ts'),
      },
      outdir: runDirectory,
      bundle: true,
      platform: 'node',
      format: 'esm',
      // CommonJS dependencies need `require`.
      banner: {
        js: "import { createRequire as bannerRequire } from 'node:module'; const require = bannerRequire(import.meta.url);",
      },
      // This native module cannot be bundled. The guest has it in /chaos/node_modules.
      alias: { koffi: '/chaos/node_modules/koffi/index.js' },
      external: ['/chaos/*'],
    });
    const sandbox = await startSandbox({
      kernel: 'embedded',
      clock: 'warp',
      seed: Number(SEED),
      runDirectory,
      module: '/run-dir/program.js',
      args: [],
      memoryMb: 1024,
      stallAfterMs: 60_000,
    });
    const results = new Map<string, unknown>();
    sandbox.onLine((line) => {
      const { name, value } = JSON.parse(line) as { name: string; value: unknown };
      results.set(name, value);
    });
    const { code } = await sandbox.exited;
    assert.equal(code, 0, sandbox.getRecentOutput());
    return results;
  } finally {
    rmSync(runDirectory, { recursive: true });
  }
}
