import { strict as assert } from 'node:assert';
import { formatDebugSummary, formatDebugMoment } from '../../../src/cli/debug-output.ts';
import { findUnfinishedSteps } from '../../../src/orchestration/runner/debug/moment.ts';

const buildInfo = { build: { kernel: 'k1', engine: 'e1', root: 'r1' }, versions: {} };
const makeTarget = (moment, stored = {}) => ({
  moment,
  rerun: { repeats: { ...buildInfo, clock: 'warp', pauseAt: null, ...stored } },
});
const makeReplay = (changes) => ({
  isReady: true,
  unfinishedSteps: [],
  run: buildInfo,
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
    assert.equal(formatDebugMoment(makeTarget(beforeReady)), 'the ready timeout');
    const [line] = formatDebugSummary(makeTarget(beforeReady), makeReplay({ isReady: false }));
    assert.equal(line, 'The lab did not become ready. It keeps running in real time.');
  });

  it('reports that the replay became ready although the stored run did not', () => {
    assert.match(formatDebugSummary(makeTarget(beforeReady), makeReplay({}))[0], /became ready this time/);
  });

  it('shows the first difference and the changed part of the build', () => {
    const stored = { build: { ...buildInfo.build, kernel: 'k0' } };
    assert.deepEqual(formatDebugSummary(makeTarget(at4s, stored), makeReplay({ comparison })).slice(2), [
      'Events differ from the stored run at 2 s, after 3 equal events:',
      '  stored  {"t":2000000000,"type":"ready"}',
      '  replay  (no more events)',
      '  The build has changed since the stored run:',
      '  kernel: was k0, now k1',
    ]);
  });

  it('does not call a difference a bug if an interruption may have caused it', () => {
    const summarize = (unaffectedUntilNs) => {
      const earlyEnd = { cause: 'interrupted', atNs: 5e9, unaffectedUntilNs };
      return formatDebugSummary({ ...makeTarget(at4s), earlyEnd }, makeReplay({ comparison }));
    };
    assert.equal(summarize(1e9)[2], 'Note: the original run was interrupted at 5 s.');
    assert.equal(summarize(1e9).at(-1), '  The interruption may have caused this difference.');
    assert.match(summarize(3e9).at(-1), /bug in chaos/);
  });

  it('names the row at which a trace has stopped', () => {
    const edges = [{ edge: 'start' }, { edge: 'on' }, { edge: 'row', row: 2 }, { edge: 'row', row: 3 }];
    const steps = findUnfinishedSteps(edges.map((edge) => ({ type: 'edge', step: 'lte', ...edge })));
    const plan = { steps: [{ id: 'lte', describe: 'delay 40ms to 100ms', active: [{}], faults: [] }] };
    assert.equal(
      formatDebugSummary(makeTarget(at4s), makeReplay({ unfinishedSteps: steps, run: { ...buildInfo, plan } }))[1],
      'Active fault "lte": delay 40ms to 100ms (the trace has stopped at row 3)',
    );
  });

  it('says whether a move has stopped in its downtime', () => {
    const events = [{ t: 1e9, type: 'edge', step: 'm', edge: 'on' }];
    const describeMove = (downtimeNs) => {
      const faults = [{ kind: 'move', params: { downtimeNs } }];
      const run = { ...buildInfo, plan: { steps: [{ id: 'm', describe: 'vm moves', active: [{}], faults }] } };
      const replay = makeReplay({ unfinishedSteps: findUnfinishedSteps(events), run });
      return formatDebugSummary({ ...makeTarget(at4s), events }, replay)[1];
    };
    assert.match(describeMove(6e9), /vm moves \(stopped in the downtime/);
    assert.equal(describeMove(2e9), 'Active fault "m": vm moves');
  });

  it('does not compare the events of a run on the real clock', () => {
    const lines = formatDebugSummary(makeTarget(at4s, { clock: 'real' }), makeReplay({ comparison }));
    assert.match(lines.at(-1), /^Events were not compared/);
  });
});
