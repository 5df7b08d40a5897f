import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { predictSignalEffect } from '../../../../../src/base/linux/process/signal-effect.ts';

/** Predicts the effect of a signal on a shell that has run `setUp`. */
async function predictForShell(setUp, signal) {
  const child = spawn('bash', ['--norc', '-c', `${setUp}; echo ready; read -r`]);
  try {
    await once(child.stdout, 'data');
    return predictSignalEffect(child.pid, signal);
  } finally {
    child.kill('SIGKILL');
  }
}

describe('predictSignalEffect', () => {
  for (const [setUp, signal, effect] of [
    [':', 'SIGHUP', 'terminates'],
    ["trap '' HUP", 'SIGHUP', 'ignores'],
    ["trap '' HUP", 'SIGUSR1', 'terminates'],
    ["trap 'echo x' USR1", 'SIGUSR1', 'handles'],
    ["trap '' TERM", 'SIGTERM', 'ignores'],
    ["trap '' TERM", 'SIGKILL', 'terminates'],
  ]) {
    it(`returns '${effect}' for ${signal} after ${setUp}`, async () => {
      assert.equal(await predictForShell(setUp, signal), effect);
    });
  }
});
