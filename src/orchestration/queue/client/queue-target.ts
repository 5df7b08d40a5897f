import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { listUsableImages } from '../../../lab/image/store/store.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { TargetMachine } from '../../runner/read/read-lab.ts';

/** Labs for a queue are read with the images of this machine, so that a plan does not depend on the current workers. */
export function getQueueTarget(environment: Environment): TargetMachine {
  return {
    installedImages: listUsableImages(environment),
    readRunningLab: (name) => Promise.reject(existingLabError(name)),
  };
}

export function existingLabError(name: string): ChaosError {
  return new ChaosError(
    'usage',
    `the existing lab '${name}' is on one machine, so its runs cannot go through a queue`,
    {
      hint: 'use --on for a lab on another machine',
    },
  );
}
