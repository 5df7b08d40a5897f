import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../scratch.ts';
import { chaos, runInProcess } from './chaos.ts';

describe('user input files', () => {
  const directory = useTempDirectory();
  const write = (name, text) => writeFileSync(join(directory.path(), name), text);

  it('expands environment variables, and names one that is not set', () => {
    write(
      'l.clab.yml',
      `name: l
topology:
  nodes:
    one: { kind: linux, image: alpine, env: { COLOUR: '\${COLOUR:=red}', SHAPE: '\${SHAPE}' } }
`,
    );
    const { stdout, stderr } = chaos(['lab', 'import', 'l.clab.yml'], directory.path(), {
      env: { COLOUR: 'blue' },
    });
    assert.match(stdout, /COLOUR: blue/);
    assert.match(stderr, /^l\.clab\.yml:4:\d+: .*variable SHAPE is not set/m);
  });

  it('accepts scenarios, labs, scenario names and standard input @slow', async () => {
    await runInProcess(['init'], directory.path());
    const cwd = directory.path();
    const lab = await runInProcess(['validate', 'two-nodes.clab.yml', 'two-nodes.yml'], cwd);
    assert.equal(lab.stdout, 'two-nodes.clab.yml: valid\ntwo-nodes.yml: valid\n');
    assert.equal((await runInProcess(['validate', 'flaky-wan'], cwd)).code, 0);
    const input = readFileSync(join(cwd, 'two-nodes.yml'), 'utf8');
    assert.match(chaos(['plan', '-'], cwd, { input }).stdout, /^two-nodes, seed 1/);
    const misspelled = await runInProcess(['run', 'flaky-wna'], cwd);
    assert.equal(misspelled.code, 64);
    assert.match(misspelled.stderr, /did you mean flaky-wan\?/);
  });

  it('validate rejects a sweep that run would reject', async () => {
    await runInProcess(['init'], directory.path());
    const text = readFileSync(join(directory.path(), 'two-nodes.yml'), 'utf8');
    const invalidSweep = text
      .replace('for: 3s', 'for: $t')
      .replace('recovery:', 'params: { t: 2s }\nsweep: { t: [1s, 0s] }\nrecovery:');
    write('swept.yml', invalidSweep);
    write('seeds.yml', text.replace('recovery:', 'sweep: { seeds: 1..100000000 }\nrecovery:'));
    const { code, stderr } = await runInProcess(['validate', 'swept.yml', 'seeds.yml'], directory.path());
    assert.equal(code, 64);
    assert.match(stderr, /^swept\.yml:\d+:\d+: the duration is zero/m);
    assert.match(stderr, /^seeds\.yml:\d+:\d+: .*too many seeds/m);
  });

  it('does not pass control characters from a file to the terminal @slow', async () => {
    await runInProcess(['init'], directory.path());
    const text = readFileSync(join(directory.path(), 'two-nodes.yml'), 'utf8');
    const hostileText = String.raw`"\e[31mred\e]0;title\a \u202Eturned \x9b1m"`;
    write('esc.yml', `${text.replace('the ping recovers', hostileText)}about: ${hostileText}\n`);
    write('bad.yml', text.replace('name: two-nodes', `name: ${hostileText}`));
    for (const argv of [
      ['plan', 'esc.yml'],
      ['validate', 'bad.yml'],
      ['plan', 'esc.yml', '--set', '\u001b[1m=1'],
    ]) {
      const { stdout, stderr } = chaos(argv, directory.path());
      assert.doesNotMatch(stdout + stderr, /[\0-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e]/, argv.join(' '));
    }
    // JSON output keeps the original text.
    const { stdout } = await runInProcess(['plan', 'esc.yml', '--json'], directory.path());
    assert.match(JSON.parse(stdout).about, /^\u001b\[31mred/);
  });
});
