import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findCgroups, removeCgroup } from '../../../src/base/linux/process/cgroups.ts';
import { findProgram } from '../../../src/experiment/kernel/find-program.ts';
import { detectDockerIsolation } from '../../../src/experiment/kernel/host-isolation.ts';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';
import { writeDockerLocation } from '../../../src/lab/drivers/containerlab/docker/docker-location.ts';
import { findContainerImages } from '../../../src/orchestration/runner/docker/container-images.ts';

const program = fileURLToPath(new URL('programs/sandbox-docker.mjs', import.meta.url));
const dist = fileURLToPath(new URL('../../../dist', import.meta.url));

interface SandboxDockerResult {
  readonly images: readonly string[];
  readonly privileged: boolean;
  readonly owner: string;
  readonly code: number;
  readonly died: boolean;
  readonly clock: { results: string[]; notices: string[]; files: string };
  readonly pauses: readonly unknown[];
  readonly spawns: Record<string, string>;
}

/** Tests the parts of `--docker own` that need no containerlab, on any host kernel. */
describe('a private Docker on the host kernel', function () {
  this.timeout(600_000);

  it('starts with the built-in images, watches a container, restricts direct programs like Docker, and cleans up', async function () {
    const images = findContainerImages(process.env);
    if (images === undefined || findProgram('dockerd') === undefined) this.skip();
    if (detectDockerIsolation() === undefined) this.skip();
    const runDirectory = mkdtempSync(join(tmpdir(), 'own-docker-'));
    // Concurrent tests look for cgroups that runs left behind. No run uses the prefix chaos-cli-.
    const controlGroup = 'chaos-cli-own-docker';
    try {
      copyFileSync(program, join(runDirectory, 'sandbox-docker.mjs'));
      const containerlab = '/nonexistent';
      writeDockerLocation(runDirectory, {
        place: 'own',
        containerlab,
        archive: images.archive,
        controlGroup,
      });
      const sandbox = await startSandbox({
        kernel: 'host',
        clock: 'real',
        seed: 1,
        memoryMb: 0,
        stallAfterMs: Infinity,
        runDirectory,
        module: join(runDirectory, 'sandbox-docker.mjs'),
        args: [dist],
        containers: 'own',
      });
      const lines: string[] = [];
      sandbox.onLine((line) => lines.push(line));
      const { code } = await sandbox.exited;
      assert.equal(code, 0, sandbox.getRecentOutput());
      const result = JSON.parse(lines[0] ?? '') as SandboxDockerResult;
      assert.ok(result.images.includes('chaos/firewall:latest'), result.images.join(', '));
      assert.ok(result.privileged);
      assert.equal(result.owner, 'frr\n');
      assert.equal(result.code, 7);
      assert.ok(result.died);
      assert.deepEqual(result.clock.results, ['read', 'Operation not permitted']);
      assert.match(String(result.clock.notices), /^r1: perl tried to set the clock \(adjtimex\)/);
      assert.equal(result.clock.files, '');
      assert.deepEqual(result.pauses, Array(6).fill(['ran\n', 0, 'ran\n']));
      const { docker, direct, script, missing, paused, stopped } = result.spawns;
      assert.deepEqual(direct, docker);
      assert.match(String(direct), /NoNewPrivs:\s1/);
      assert.equal(script, 'no interpreter line\n');
      assert.match(missing, /'dockerd' was not found in the node/);
      assert.equal(paused, /CapBnd.*\n/.exec(docker[0])?.[0]);
      assert.equal(stopped, 'the container is not running');
      await removeCgroup(controlGroup);
      assert.deepEqual(
        findCgroups((name) => name === controlGroup),
        [],
      );
    } finally {
      rmSync(runDirectory, { recursive: true, force: true });
    }
  });
});
