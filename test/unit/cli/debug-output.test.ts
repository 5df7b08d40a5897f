import { strict as assert } from 'node:assert';
import { formatDebugSummary, formatDebugMoment } from '../../../src/cli/debug-output.ts';
import { findUnfinishedSteps } from '../../../src/runner/debug/moment.ts';

const built = { build: { kernel: 'k1', engine: 'e1', root: 'r1' }, versions: {} };
const target = (moment, stored = {}) => ({
  moment,
  rerun: { repeats: { ...built, clock: 'warp', pauseAt: null, ...stored } },
});
const replay = (changes) => ({
  isReady: true,
  unfinishedSteps: [],
  run: built,
  comparison: { equalCount: 3 },
  ...changes,
});
const at4s = { atNs: 4e9, description: '' };
const beforeReady = { atNs: 0, description: 'the ready timeout', isBeforeReady: true };
const comparison = {
  equalCount: 3,
  difference: { atNs: 2e9, stored: { t: 2e9, type: 'ready' }, replayed: undefined },
};

describe('the messages of chaos debug', () => {
  it('gives no time since ready for a run that never became ready', () => {
    assert.equal(formatDebugMoment(target(beforeReady)), 'the ready timeout');
    const [line] = formatDebugSummary(target(beforeReady), replay({ isReady: false }));
    assert.equal(line, 'The lab did not become ready. It keeps running in real time.');
  });

  it('reports that the replay became ready although the stored run did not', () => {
    assert.match(formatDebugSummary(target(beforeReady), replay({}))[0], /became ready this time/);
  });

  it('shows the first difference and the changed part of the build', () => {
    const stored = { build: { ...built.build, kernel: 'k0' } };
    assert.deepEqual(formatDebugSummary(target(at4s, stored), replay({ comparison })).slice(2), [
      'Events differ from the stored run at 2 s, after 3 equal events:',
      '  stored  {"t":2000000000,"type":"ready"}',
      '  replay  (no more events)',
      '  The build has changed since the stored run:',
      '  kernel: was k0, now k1',
    ]);
  });

  it('names the row at which a trace has stopped', () => {
    const edges = [{ edge: 'start' }, { edge: 'on' }, { edge: 'row', row: 2 }, { edge: 'row', row: 3 }];
    const steps = findUnfinishedSteps(edges.map((edge) => ({ type: 'edge', step: 'lte', ...edge })));
    const plan = { steps: [{ id: 'lte', describe: 'delay 40ms to 100ms', active: [{}] }] };
    assert.equal(
      formatDebugSummary(target(at4s), replay({ unfinishedSteps: steps, run: { ...built, plan } }))[1],
      'Active fault "lte": delay 40ms to 100ms (the trace has stopped at row 3)',
    );
  });

  it('does not compare the events of a run on the real clock', () => {
    const lines = formatDebugSummary(target(at4s, { clock: 'real' }), replay({ comparison }));
    assert.match(lines.at(-1), /^Events were not compared/);
  });
});
