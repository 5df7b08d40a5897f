import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { formatImageName, listUsableImages, selectLayersToCopy } from '../../../lab/image/store/store.ts';
import type { NodeStartResult, NodeStartTestOptions } from '../../../experiment/kernel/host/doctor.ts';
import { setFairTimeout } from '../../../experiment/kernel/fair-timeout.ts';
import { startSandbox } from '../../../experiment/kernel/start-sandbox.ts';
import { findTempDirectoryProblem } from '../../../base/linux/paths/temp-directory.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { ENGINE_IMAGES, requiredImages } from './image-checks.ts';
import { layerDirectories, lockImages } from './lab-images.ts';

const TIMEOUT_MS = 120_000;
const NO_NODE_IMAGES = { trees: {}, ofNode: {} };

/**
 * Starts the engine's sandbox as a run does, and runs a program from the base image in it. Used by `chaos doctor`.
 * @param canBuild whether a run could build the images that are missing
 */
export async function testNodeStartup(
  options: NodeStartTestOptions,
  plans: readonly Plan[] | undefined,
  canBuild: boolean,
  environment: Environment,
): Promise<NodeStartResult> {
  const installedNames = new Set(listUsableImages(environment, options.kernel).map(formatImageName));
  const missing = requiredImages(plans).filter((image) => !installedNames.has(formatImageName(image)));
  if (missing.length > 0 && !canBuild) {
    const names = missing.map(({ name }) => name).join(', ');
    return { outcome: 'failed', detail: `these images are missing and cannot be built: ${names}` };
  }
  if (!ENGINE_IMAGES.every((image) => installedNames.has(formatImageName(image)))) {
    const detail = 'not tested: the images base and engine will be built by the first run';
    return { outcome: 'not-tried', detail };
  }
  if (
    options.kernel === 'host' &&
    selectLayersToCopy(layerDirectories(NO_NODE_IMAGES, environment), environment).length > 0
  ) {
    return {
      outcome: 'not-tried',
      detail: "not tested: your first run on this kernel will copy root's images to your cache",
    };
  }
  const tempProblem = findTempDirectoryProblem();
  if (tempProblem !== undefined) return { outcome: 'not-tried', detail: `not tested: ${tempProblem}` };
  const problem = await runTestSandbox(options, environment).catch(errorMessage);
  return problem === undefined
    ? { outcome: 'passed', detail: 'started, and ran a program from the base image' }
    : { outcome: 'failed', detail: problem };
}

/** Starts the test sandbox. Returns the reason if it failed, or undefined if it passed. */
async function runTestSandbox(options: NodeStartTestOptions, environment: Environment): Promise<string | undefined> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'chaos-doctor-'));
  const images = lockImages(NO_NODE_IMAGES, environment, options.kernel);
  using _lock = images.lock;
  const sandbox = await startSandbox({
    ...options,
    ...images.sandboxOptions,
    runDirectory: directory.path,
    seed: 1,
    stallAfterMs: TIMEOUT_MS,
    module: 'experiment/engine/trial-main.js',
    args: [],
  });
  const lines: string[] = [];
  sandbox.onLine((line) => lines.push(line));
  using _timeout = setFairTimeout(sandbox.pid, TIMEOUT_MS, () => sandbox.kill());
  const { code, signal } = await sandbox.exited;
  if (lines.some((line) => line.includes('"trial-passed"'))) return undefined;
  const output = sandbox.getRecentOutput().trim().split('\n');
  const cause = output.find((line) => /^\w*Error\b/.test(line)) ?? output.slice(-3).join(' | ');
  return `the sandbox ended with ${signal ?? `exit code ${String(code)}`}: ${cause}`;
}
