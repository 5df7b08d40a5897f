import { setTimeout as sleep } from 'node:timers/promises';
import { listBackgroundLabs, removeStaleLab } from '../held-lab/lab-directory.ts';
import { removeScratch } from './scratch-directory.ts';

/* Cleans up after a `chaos debug` that was killed: `node remove-scratch-main.js DIRECTORY`. */

/** How long to wait for the run's watchdog to undo changes outside the sandbox. */
const WAIT_SECONDS = 120;

const [, , directory] = process.argv;
if (directory !== undefined) {
  for (let second = 0; second < WAIT_SECONDS; second++) {
    if (removeScratch(directory, process.env)) break;
    await sleep(1000);
  }
  // A lab with a recorded failure stays, so that `chaos lab list` can show the reason.
  for (const lab of listBackgroundLabs(process.env)) {
    if (!lab.isHeld && lab.failure === null) removeStaleLab(lab.directory);
  }
}
