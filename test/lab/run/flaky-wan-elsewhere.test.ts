import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { ensureBuiltInImages } from '../../../src/lab/image/ensure-images.ts';
import { findEngineNodeDirectory } from '../../../src/orchestration/runner/images/lab-images.ts';
import { chaosRun, onlyReport } from './chaos-run.ts';

const resolvePath = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

it('flaky-wan has the same checksum on a Debian 13 without daemons, from another checkout @extended', async function () {
  if (process.getuid?.() !== 0) this.skip();
  await ensureBuiltInImages(['base@trixie'], {
    environment: process.env,
    progress: (line) => console.error(line),
  });
  const warp = ['--kernel', 'embedded', '--clock', 'warp'];
  const localReport = onlyReport(await chaosRun('scenarios/flaky-wan.yml', '--seed', '1', ...warp));
  const program = resolvePath('programs/on-debian-13.sh');
  const argv = ['--mount', '--propagation', 'private', 'sh', program, resolvePath('../../..')];
  // A distribution's Node would need its shared libraries.
  const node = `${findEngineNodeDirectory(process.env)}/node`;
  const output = execFileSync('unshare', [...argv, node], { encoding: 'utf8' });
  assert.match(output, /^13\./m);
  assert.equal(/^checksum\s+(\w+)$/m.exec(output)?.[1], localReport.digest, output);
});
