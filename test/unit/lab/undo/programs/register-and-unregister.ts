import { ActiveRunRegistry, removeActiveRun } from '../../../../../src/lab/undo/active-runs.ts';

// Registers and removes a run many times. replay-journal.test.ts runs two copies at once, to provoke a race.
const TIMES = 1000;

const [directory = ''] = process.argv.slice(2);
const runs = new ActiveRunRegistry(directory);
const runner = { pid: process.pid, startTicks: '1', command: 'node' };
for (let n = 0; n < TIMES; n++) {
  const file = runs.add({ runDirectory: '/nowhere', runner, engine: null });
  runs.list();
  removeActiveRun(file);
}
