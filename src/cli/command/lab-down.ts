import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { connectToLab } from '../../orchestration/runner/held-lab/lab-client.ts';
import type { Io } from '../io.ts';
import {
  findBackgroundLab,
  listBackgroundLabs,
  removeStaleLab,
  type BackgroundLab,
} from '../../orchestration/runner/held-lab/lab-directory.ts';
import { findDeadRuns } from '../lab/undo-dead-runs.ts';

const STOP_TIMEOUT_MS = 90_000;

export const command = defineCommand({
  about: 'stop a lab that is running in the background',
  positionals: [{ name: 'lab', about: 'the lab name (default: the only running lab)', required: false }],
  options: {},
  examples: [],
  labHostMode: 'forward-command',
  async run({ lab: name }, io) {
    const deadLab = listBackgroundLabs(io.env).find((lab) => lab.name === name && !lab.isHeld);
    if (deadLab !== undefined && removeDeadLab(deadLab, io)) return EXIT.pass;
    const lab = findBackgroundLab(io.env, name);
    if (existsSync(lab.socket)) {
      const connection = await connectToLab(lab);
      connection.send({ type: 'down' });
    } else if (lab.pid !== null) process.kill(lab.pid, 'SIGTERM');
    else {
      throw new ChaosError('cannot-run-here', `${lab.name} is still starting`, {
        hint: `try again in a moment: chaos lab down ${lab.name}`,
      });
    }
    const deadline = performance.now() + STOP_TIMEOUT_MS;
    while (listBackgroundLabs(io.env).some((candidate) => candidate.name === lab.name && candidate.isHeld)) {
      if (performance.now() > deadline) {
        throw new ChaosError('lab-failed', `timed out waiting for the lab ${lab.name} to stop`, {
          hint: `to stop its process, run: kill ${lab.pid ?? ''}`,
        });
      }
      await sleep(50);
    }
    io.err(`${lab.name} is down\n`);
    return 0;
  },
});

/**
 * Removes the logs of a lab that failed to start or whose background process died. Returns true if they were removed.
 * Throws if the lab's undo journal still lists changes to the host, such as leftover containers.
 */
function removeDeadLab({ name, directory }: BackgroundLab, io: Io): boolean {
  if (findDeadRuns(io).some(({ run }) => run.runDirectory === directory)) {
    throw new ChaosError('cannot-run-here', `${name} has crashed, and its changes have not been undone`, {
      hint: 'run: chaos cleanup',
    });
  }
  if (!removeStaleLab(directory)) return false;
  io.err(`${name} was no longer running; removed its logs\n`);
  return true;
}
