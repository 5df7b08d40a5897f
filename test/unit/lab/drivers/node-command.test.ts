import assert from 'node:assert/strict';
import { isInteractiveShell } from '../../../../src/lab/drivers/node-command.ts';

describe('isInteractiveShell', () => {
  it('accepts a shell without arguments, by name or by path', () => {
    for (const shell of ['sh', 'ash', 'bash', 'dash', 'zsh', '/bin/dash'])
      assert.ok(isInteractiveShell([shell]), shell);
  });

  it('rejects a shell with arguments and other programs', () => {
    for (const argv of [['sh', '/start.sh'], ['/start.sh'], ['ssh'], []])
      assert.ok(!isInteractiveShell(argv), argv.join(' '));
  });
});
