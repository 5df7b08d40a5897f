import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chaos } from '../../cli/chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { chaosRun } from './chaos-run.ts';
import { assertOutputMatches, codeBlocks } from './documented-output.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

describe('examples in the documentation', () => {
  const home = useTempDirectory();

  /** Pastes the commands of a page into a shell, and compares each run with the sample that follows it. */
  function followPage(page: string, runs: number, blocks = codeBlocks(page)) {
    const commands = blocks.filter(({ language }) => language === 'sh');
    const script = commands.map(({ code }) => `${code}echo "--- exit code $?"\n`).join('');
    const prelude = 'exec 2>&1\nchaos() { node "$0" "$@"; }\n';
    const program = join(root, 'dist/cli/main.js');
    const { stdout } = spawnSync('bash', ['-O', 'expand_aliases', '-c', prelude + script, program], {
      cwd: root,
      encoding: 'utf8',
      env: {
        ...process.env,
        PATH: `${dirname(process.execPath)}:${process.env['PATH']}`,
        BROWSER: 'true',
        // The pages work in the home directory. An ordinary user's caches must stay in place.
        HOME: home.path(),
        ...(process.getuid() !== 0 && {
          XDG_CACHE_HOME: process.env['XDG_CACHE_HOME'] ?? join(process.env['HOME'], '.cache'),
        }),
      },
    });
    const results = [...stdout.matchAll(/([^]*?)--- exit code (\d+)\n/gu)];
    assert.equal(results.length, commands.length, stdout);

    let samples = 0;
    for (const [index, command] of commands.entries()) {
      const [, output, code] = results[index];
      const next = blocks[blocks.indexOf(command) + 1];
      const sample = /chaos (run|hunt) /u.test(command.code) ? next.code : '';
      assert.equal(Number(code), /^FAIL/mu.test(sample) ? 1 : 0, `${command.code}\n${output}`);
      assertOutputMatches(output, sample);
      if (sample !== '') samples += 1;
    }
    assert.equal(samples, runs);
    return stdout;
  }

  it('finds the retry bug of the order service, and passes after the fix', () => {
    followPage('docs/guides/test-your-service.md', 2);
  });

  it('runs the lab of the topology guide, and starts it without a scenario', () => {
    assert.match(followPage('docs/guides/containerlab-topology.md', 1), /1 packets transmitted, 1 received/u);
  });

  it('gives the documented output when the tutorial is pasted into a shell', () => {
    const stdout = followPage('docs/tutorial.md', 3);
    const outage = Number(/FAIL +The ping was down for ([\d.]+) s/u.exec(stdout)?.[1]);
    assert.ok(outage >= 6 && outage < 9.5, `the hold timer should cause the outage: ${outage} s`);

    // The README quotes the last run. Its numbers depend on the versions in the images.
    const { code } = codeBlocks('README.md').find(({ language }) => language === 'console');
    assertOutputMatches(stdout, code.replace(/^\$ .*/u, '').replaceAll(/\d+/gu, '…'));
  });

  it('gives the finding that the hunt guide shows @extended', () => {
    const page = 'docs/guides/hunt.md';
    // The later commands are for the reader's own scenarios.
    followPage(page, 1, codeBlocks(page).slice(0, 2));
  });

  it('passes the scenario of the cluster guide', async () => {
    const [{ code }] = codeBlocks('docs/guides/clusters.md');
    const file = join(home.path(), 'leader-cut.yml');
    writeFileSync(file, code.replace('lab: ', `lab: ${root}`));
    const run = await chaosRun(file);
    assert.equal(run.code, 0, run.output);
  });

  it('prints the result that the README shows for the starter scenario', () => {
    assert.equal(chaos(['init'], home.path()).code, 0);
    const run = chaos(['run', 'two-nodes.yml'], home.path());
    assert.equal(run.code, 0, run.stdout + run.stderr);
    const sample = codeBlocks('README.md').find(({ language }) => language === 'text');
    assertOutputMatches(run.stdout, sample.code);
  });
});
