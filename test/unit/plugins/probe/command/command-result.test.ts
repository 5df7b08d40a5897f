import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { collectCommandResult } from '../../../../../src/base/linux/process/spawn.ts';
import { evaluateCommand } from '../../../../../src/plugins/probe/command/command-result.ts';

async function evaluate(script: string, params: { exit?: number; expect?: string } = {}, shell = 'sh') {
  const result = await collectCommandResult(spawn(shell, ['-c', script], { env: { PATH: '/usr/bin:/bin' } }), []);
  return evaluateCommand(result, { exit: 0, ...params });
}

describe('evaluateCommand', () => {
  it('reports the exit code and the end of the output of a failure', async () => {
    const failure = await evaluate('seq 1000; echo no quorum >&2; exit 3');
    assert.equal(failure?.problem, 'exit');
    assert.equal(failure.exitCode, 3);
    assert.match(failure.output ?? '', /^\.\.\.[\d\n]{290}\nno quorum$/);
  });

  for (const shell of ['sh', 'bash']) {
    for (const script of [
      'no-such-tool',
      '/etc/passwd',
      'env no-such-tool',
      'no-such-tool | grep split',
      '/opt/no-such-tool | wc -l',
      '! /etc/passwd',
      'sh /no-such-script',
      '. /no-such-script',
      'timeout 1 no-such-tool | grep split',
      'env no-such-tool | wc -l',
      'echo a | xargs no-such-tool | wc -l',
    ]) {
      it(`has no result for ${shell} -c '${script}'`, async () => {
        assert.equal((await evaluate(script, {}, shell))?.problem, 'not-started');
      });
    }
  }

  for (const stderr of [
    "sh: can't open '/check.sh': No such file or directory",
    "python3: can't open file '/check.py': [Errno 2] No such file or directory",
    '/usr/bin/python3: No module named check',
    'Can\'t open perl script "/check.pl": No such file or directory',
  ]) {
    it(`has no result after the message ${stderr}`, () => {
      const result = { code: 2, signal: null, stdout: '', stderr: `${stderr}\n` };
      for (const exit of [0, 2]) assert.equal(evaluateCommand(result, { exit })?.problem, 'not-started');
    });
  }

  it('shows the newline that prevents a match', async () => {
    assert.equal((await evaluate('echo 1', { expect: '^1$' }))?.output, '1\n');
  });

  it('accepts exit code 127 when the scenario expects it', async () => {
    assert.equal(await evaluate('no-such-tool', { exit: 127 }), null);
  });

  it('fails when a program that ran reports a missing file', async () => {
    assert.equal((await evaluate('cat /no-such-file'))?.problem, 'exit');
  });

  it('has no result when a signal ends the program', async () => {
    assert.equal((await evaluate('kill -TERM $$'))?.problem, 'crashed');
  });

  const longOutputScript = 'echo first; seq 300000; echo last';
  for (const [expect, problem] of [
    ['first', undefined],
    [undefined, undefined],
    ['last', 'truncated'],
    ['^[^l]*$', 'truncated'],
    ['^(?![^]*last)', 'truncated'],
  ]) {
    it(`returns ${problem ?? 'success'} for 2 MB of output and expect: ${String(expect)}`, async () => {
      assert.equal((await evaluate(longOutputScript, { expect }))?.problem, problem);
      assert.equal((await evaluate(`(${longOutputScript}) >&2`, { expect }))?.problem, problem);
    });
  }
});
