import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import type { Io } from '../io.ts';
import type { PreparedLab } from '../../orchestration/runner/held-lab/prepare-lab.ts';

/**
 * Starts a detached background process that keeps the lab running after this process exits. The lab directory on its
 * command line identifies that process. Returns an exit code when the lab is ready or the background process has
 * failed.
 * @param commandSuffix the `--on` suffix for suggested commands
 */
export async function startInBackground(lab: PreparedLab, io: Io, commandSuffix: string): Promise<number> {
  const { id: name } = lab.run;
  const logPath = join(lab.directory, 'holder.log');
  const log = openSync(logPath, 'a');
  const program = fileURLToPath(new URL('./background-main.js', import.meta.url));
  const child = spawn(process.execPath, [program, lab.directory], {
    detached: true,
    stdio: ['ignore', log, log, 'ipc', lab.lockFd],
    cwd: '/',
  });
  closeSync(log);
  closeSync(lab.lockFd);
  // The result is undefined if the lab is ready. Otherwise it is the exit code or signal of the background process.
  const exitStatus = await new Promise<number | NodeJS.Signals | undefined>((resolve) => {
    child.once('message', () => resolve(undefined));
    child.once('exit', (code, signal) => resolve(code ?? signal ?? undefined));
  });
  // Print warnings, command output and errors now, because the user is unlikely to read the log later.
  io.err(readFileSync(logPath, 'utf8'));
  if (typeof exitStatus === 'number') return exitStatus;
  if (exitStatus !== undefined) {
    throw new ChaosError('lab-failed', `the lab failed to start: its background process was killed by ${exitStatus}`);
  }
  child.disconnect();
  child.unref();
  io.out(`${name} is up (pid ${String(child.pid)})\n`);
  io.err(`  chaos lab shell NODE --lab ${name}${commandSuffix}\n  chaos lab down ${name}${commandSuffix}\n`);
  return EXIT.pass;
}
