import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../src/experiment/kernel/package-paths.ts';
import { REDIS_IMAGES } from '../test/lab/compose/redis-image.ts';
import { createTestImages } from '../test/lab/compose/test-images.ts';
import { writeReviewLabs } from './review.ts';

/** The arguments of the commands that one checkout runs. Only `measured` counts. */
interface Commands {
  readonly before?: readonly (readonly string[])[];
  readonly measured: readonly (readonly string[])[];
}

export interface Task {
  readonly name: string;
  readonly isLong?: true;
  /** Each checkout runs its own copy of a scenario. `directory` is empty, and is the working directory and the cache. */
  prepare(getScenario: (name: string) => string, directory: string): Commands | Promise<Commands>;
}

const CLUSTERS = ['two-sites-and-a-witness', 'postgres-two-primaries', 'redis-two-masters', 'galera-two-sites'];
const FABRIC = 'evpn-fabric.clab.yml';

const runOnce = (file: string, seed: number): string[] => ['run', file, '--seed', String(seed), '--out', 'out'];

/** Two runs with other seeds come first, as on any machine that has run the lab before. */
function repeatRuns(files: readonly string[], count: number): Commands {
  return {
    before: files.flatMap((file) => [1, 2].map((seed) => [...runOnce(file, seed), '--no-faults'])),
    measured: files.flatMap((file) => Array.from({ length: count }, (_, index) => runOnce(file, 3 + index))),
  };
}

/** A run can write files next to its lab, so it gets a copy. */
function copyFolder(folder: string, directory: string): void {
  cpSync(join(packageRoot, folder), directory, { recursive: true });
}

function defineFabricTask(name: string, args: readonly string[]): Task {
  return {
    name,
    isLong: true,
    prepare(_, directory) {
      copyFolder('labs/evpn-fabric', directory);
      return { measured: [args] };
    },
  };
}

export const TASKS: readonly Task[] = [
  { name: 'release-two-nodes', prepare: (getScenario) => repeatRuns([getScenario('two-nodes')], 6) },
  { name: 'release-flaky-wan', prepare: (getScenario) => ({ measured: [runOnce(getScenario('flaky-wan'), 1)] }) },
  {
    name: 'release-why',
    isLong: true,
    prepare: (getScenario) => ({
      before: [runOnce(getScenario('flaky-wan'), 1)],
      measured: [['why', 'out', 'site B users reach the server while their own firewall is master']],
    }),
  },
  {
    name: 'release-sweep',
    prepare(getScenario, directory) {
      const file = getScenario('postgres-two-primaries');
      const text = readFileSync(file, 'utf8').replaceAll('../labs/', `${join(file, '../../labs')}/`);
      writeFileSync(join(directory, 'sweep.yml'), `${text}\nsweep: { loss: { from: 5%, to: 40%, step: 5% } }\n`);
      return { measured: [[...runOnce('sweep.yml', 1), '--jobs', '1']] };
    },
  },
  { name: 'release-review', isLong: true, prepare: (_, directory) => ({ measured: [writeReviewLabs(directory)] }) },
  defineFabricTask('release-audit', ['review', FABRIC, '--out', 'out']),
  defineFabricTask('release-init', ['init', FABRIC]),
  {
    name: 'release-output',
    isLong: true,
    prepare(_, directory) {
      copyFolder('bench/output', directory);
      return { measured: [runOnce('output.yml', 1)] };
    },
  },
  {
    name: 'clusters',
    isLong: true,
    async prepare(getScenario, directory) {
      await createTestImages(directory, { ...REDIS_IMAGES, 'acme/python:1': { from: 'linux' } });
      copyFolder('bench/clusters', directory);
      return repeatRuns([...CLUSTERS.map(getScenario), 'counter.yml'], 1);
    },
  },
];
