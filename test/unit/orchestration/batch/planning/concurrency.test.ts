import assert from 'node:assert/strict';
import { createRunnerExecutor } from '../../../../../src/orchestration/batch/runner-executor.ts';
import {
  chooseJobs,
  chooseStartOrder,
  countParallelRuns,
} from '../../../../../src/orchestration/batch/planning/concurrency.ts';

const plannedRun = (attached?: object, routers = 2) => {
  const nodes = Array.from({ length: routers }, () => ({ mappedImage: 'frr' }));
  return { plan: { needs: { netem: false }, topology: { attached, nodes } } };
};
const chooseConcurrency = (runs, settings, capacity) =>
  countParallelRuns({ runs, samples: runs }, [
    createRunnerExecutor({ getMachineCapacity: () => capacity }, chooseJobs(settings)),
  ]);
const fourRuns = Array.from({ length: 4 }, () => plannedRun());
const machine = { cores: 3, freeMb: 2 ** 15 };

describe('countParallelRuns', () => {
  // Each row has a title, the planned runs, the options, the machine's capacity and the expected concurrency.
  const cases = [
    ['starts one run per core', fourRuns, {}, machine, 3],
    ['does not exceed the number of runs', fourRuns.slice(0, 1), {}, machine, 1],
    ['is limited by the free memory', fourRuns, {}, { ...machine, freeMb: 1000 }, 2],
    [
      'starts fewer runs if a lab is large',
      [...fourRuns, plannedRun(undefined, 300)],
      {},
      { ...machine, freeMb: 9000 },
      2,
    ],
    ['starts at least one run', fourRuns, {}, { ...machine, freeMb: 1 }, 1],
    ['uses the value of --jobs', fourRuns, { jobs: 4 }, machine, 4],
    ['starts one run at a time on an existing lab', [...fourRuns, plannedRun({ lab: 'x' })], {}, machine, 1],
    ['starts one run at a time with --pause-at', fourRuns, { 'pause-at': 'dead' }, machine, 1],
  ];
  for (const [title, plannedRuns, settings, capacity, expected] of cases)
    it(title, () => assert.equal(chooseConcurrency(plannedRuns, settings, capacity), expected));
});

describe('chooseStartOrder', () => {
  const run = (labTimeNs, nodeCount) => ({ estimate: { labTimeNs, nodeCount } });
  const plannedRuns = [run(10, 2), run(10, 9), run(50, 2), run(10, 2)];

  it('starts the longest parallel run first, and keeps the order of equal runs', () =>
    assert.deepEqual(chooseStartOrder(plannedRuns, true), [2, 1, 0, 3]));

  it('keeps the order of sequential runs', () => assert.deepEqual(chooseStartOrder(plannedRuns, false), [0, 1, 2, 3]));

  it('finishes all values of a sweep with eight seeds before it takes more seeds', () => {
    const sweep = [10, 20].flatMap((time) => [...Array(10).keys()].map((seed) => ({ ...run(time, 2), seed })));
    assert.deepEqual(chooseStartOrder(sweep, false).slice(6), [6, 7, 10, 11, 12, 13, 14, 15, 16, 17, 8, 9, 18, 19]);
  });
});
