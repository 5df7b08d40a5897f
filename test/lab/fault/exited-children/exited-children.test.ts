import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../../../scratch.ts';
import { chaosRun, onlyReport } from '../../run/chaos-run.ts';

const FAULTS = {
  'disk-slow': { delay: '1ms' },
  'memory-pressure': { headroom: '16MiB' },
  'cpu-pressure': { share: '50%', period: '100ms' },
  pause: {},
};

describe('a program with children that have exited or are about to', () => {
  const { path } = useTempDirectory();

  // With the warp clock, no program runs while chaos injects a fault.
  it('gets every fault that acts on a tree of processes, in real time', async () => {
    const timeline = Object.entries(FAULTS).map(([kind, params], index) => ({
      id: kind,
      at: `${index}s`,
      for: '500ms',
      'may-be-idle': true,
      [kind]: { node: ['busy', 'zombie'], service: 'cmd', ...params },
    }));
    const lab = join(import.meta.dirname, 'children.clab.yml');
    writeFileSync(join(path(), 'test.yml'), JSON.stringify({ name: 'children', lab, timeline, recovery: '0s' }));
    const run = await chaosRun(join(path(), 'test.yml'), '--kernel', 'host');
    assert.doesNotMatch(run.output, /could not be injected/u);
    assert.equal(onlyReport(run).run.endReason, 'completed', run.output);
  });
});
