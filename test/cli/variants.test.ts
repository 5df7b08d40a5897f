import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../scratch.ts';
import { runInProcess } from './chaos.ts';

describe('commands for a scenario with variants', () => {
  const { path } = useTempDirectory();
  const run = (commandLine: string) => runInProcess(commandLine.split(' '), path());

  beforeEach(async () => {
    await run('init');
    appendFileSync(join(path(), 'two-nodes.yml'), 'variants: { old: { about: as deployed }, new: {} }\n');
  });

  it('plans every variant', async () => {
    const { code, stdout } = await run('plan two-nodes.yml');
    assert.equal(code, 0);
    assert.deepEqual(stdout.match(/^variant .*/gm), ['variant   old: as deployed', 'variant   new']);
  });

  for (const command of ['plan --json', 'list signals', 'lab graph']) {
    it(`needs --variant for ${command}`, async () => {
      const { code, stderr } = await run(`${command} two-nodes.yml`);
      assert.equal(code, 64);
      assert.match(stderr, /must be selected: old, new/);
      assert.equal((await run(`${command} two-nodes.yml --variant new`)).code, 0);
    });
  }

  for (const [commandLine, message] of [
    ['run two-nodes.yml --variant nwe', /did you mean new\?/],
    ['run --last-failed --variant new', /--variant cannot be used with --last-failed/],
    ['lab up two-nodes.clab.yml --variant new', /is a lab file/],
    ['hunt two-nodes.yml --variant new --control two-nodes.yml', /--control-variant NAME/],
    ['hunt two-nodes.yml --variant new --control two-nodes.yml --control-variant new', /the hunted scenario itself/],
  ] as const) {
    it(`rejects chaos ${commandLine}`, async () => {
      const { code, stderr } = await run(commandLine);
      assert.equal(code, 64);
      assert.match(stderr, message);
    });
  }
});
