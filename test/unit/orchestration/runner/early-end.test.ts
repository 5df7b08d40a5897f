import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { computeLogChecksum } from '../../../../src/results/check/log/log-state.ts';
import { copyFramesUntil, FrameFileWriter, readFrameFile } from '../../../../src/base/linux/packet/frame-file.ts';
import { describeReplayDifferences } from '../../../../src/orchestration/runner/replay/compare-logs.ts';
import { formatEarlyEnd, readEarlyEnd } from '../../../../src/orchestration/runner/early-end.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { useTempDirectory } from '../../../scratch.ts';

const toLog = (records) => records.map((record) => `${JSON.stringify(record)}\n`).join('');
const signal = (seconds, value = 1) => ({ t: seconds * 1e9, type: 'signal', signal: 'p.rtt', value, since: 0 });
const ending = (seconds, reason) => [
  { t: seconds * 1e9, type: 'phase', phase: 'tear-down' },
  { t: seconds * 1e9, type: 'run-ended', reason },
];
const start = [{ t: -2e9, type: 'run-started', scenario: 's', seed: 1 }];
const ready = [...start, { t: 0, type: 'ready' }];
const complete = [...ready, ...[1, 5, 9.75, 9.875, 12].map((seconds) => signal(seconds)), ...ending(20, 'completed')];
const BUG = '  the inputs and the build are the same, so this is a bug in chaos';

describe('the replay of a run that ended early', () => {
  const { path } = useTempDirectory();
  const runFile = JSON.stringify({ ...flakyWanRun(1).run, sources: undefined });

  function store(name, log, host = []) {
    const directory = join(path(), name);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'run.json'), runFile);
    writeFileSync(join(directory, 'events.ndjson'), log);
    writeFileSync(join(directory, 'host.ndjson'), toLog(host.map((record) => ({ wall: 1, ...record }))));
    return directory;
  }

  const seal = (log) => ({ type: 'ended', wallMs: 1, events: computeLogChecksum(log), host: '' });

  /** Stores a run that was interrupted at 10 s. */
  function storeInterrupted(events, progressNs = 10e9) {
    const log = toLog([...events, ...ending(10, 'interrupted')]);
    const interrupt = { type: 'interrupt', signal: 'SIGINT', second: false };
    return store('stored', log, [{ type: 'progress', t: progressNs }, interrupt, seal(log)]);
  }

  async function compare(stored, replayed = complete) {
    return describeReplayDifferences(stored, store('replay', toLog(replayed)), await readEarlyEnd(stored));
  }

  it('is identical up to the interruption', async () => {
    const stored = storeInterrupted(complete.slice(0, 6));
    assert.equal(formatEarlyEnd(await readEarlyEnd(stored)), 'the original run was interrupted at 10 s');
    assert.deepEqual(await compare(stored), []);
  });

  it('may have more events in the last 500 ms, but not earlier', async () => {
    assert.deepEqual(await compare(storeInterrupted([...ready, signal(1), signal(5), signal(9.875)])), []);
    const [first] = await compare(storeInterrupted([...ready, signal(1)]));
    assert.equal(first, 'not identical: line 4 of events.ndjson differs');
  });

  it('reports a difference before the interruption as a bug', async () => {
    const lines = await compare(storeInterrupted([...ready, signal(1), signal(5, 2)]));
    assert.equal(lines[0], 'not identical: line 4 of events.ndjson differs');
    assert.deepEqual(lines.slice(3), ['  the original run was interrupted at 10 s; the logs differ before that', BUG]);
  });

  it('reports a difference just before the end, but not as a bug', async () => {
    const lines = await compare(storeInterrupted([...ready, signal(1), signal(5), signal(9.75, 2)]));
    assert.equal(lines[0], 'not identical: line 5 of events.ndjson differs');
    assert.deepEqual(lines.slice(3), [
      '  the original run was interrupted at 10 s; the interruption may have caused this difference',
    ]);
  });

  it('ignores a progress record that may come from the set-up', async () => {
    assert.equal((await readEarlyEnd(storeInterrupted(ready, 2e9))).unaffectedUntilNs, -500e6);
    assert.equal((await readEarlyEnd(storeInterrupted(ready, 8e9))).unaffectedUntilNs, 7.5e9);
  });

  it('differs if the replay ends before the interruption', async () => {
    const events = complete.slice(0, 5);
    const [first] = await compare(storeInterrupted(events), [...events, ...ending(9.875, 'lab-failed')]);
    assert.equal(first, 'not identical: line 6 of events.ndjson differs');
  });

  it('is identical up to a kill, even in the middle of a line', async () => {
    for (const partialLine of ['', '{"t":975']) {
      const stored = store('stored', toLog(complete.slice(0, 4)) + partialLine);
      assert.equal(formatEarlyEnd(await readEarlyEnd(stored)), 'the original run was killed, and its log ends at 5 s');
      assert.deepEqual(await compare(stored), []);
    }
  });

  it('reports a difference in the last event of a killed run', async () => {
    const lines = await compare(store('stored', toLog([...ready, signal(1), signal(5, 2)])));
    assert.deepEqual(lines.slice(3), [
      '  the original run was killed, and its log ends at 5 s; the logs differ before that',
      '  the inputs and the build are the same, so the log was edited, or this is a bug in chaos',
    ]);
  });

  it('does not take a truncated log or a crash for a kill', async () => {
    const log = toLog(complete.slice(0, 4));
    const lines = await compare(store('stored', log, [seal(toLog(complete))]));
    assert.deepEqual(lines.slice(3), ['  the stored run was modified: its event log has changed']);
    const crashed = store('stored', log, [{ type: 'engine-ended', code: null, signal: 'SIGSEGV' }]);
    assert.equal(await readEarlyEnd(crashed), undefined);
  });

  it('is not compared if the lab was not ready yet', async () => {
    assert.deepEqual(await compare(storeInterrupted(start)), [
      'not compared: the original run was interrupted before its lab became ready',
    ]);
    assert.deepEqual(await compare(store('stored', '')), [
      'not compared: the original run was killed before its lab became ready',
    ]);
  });

  it('keeps only the frames up to the end', () => {
    const [source, target] = [join(path(), 'all.bin'), join(path(), 'part.bin')];
    const writer = new FrameFileWriter(source, Infinity);
    const frame = { wireNumber: 1, direction: 'a>b', isLeaving: false, bytes: Buffer.alloc(60) };
    for (const tNs of [10, 20]) writer.writeFrame({ ...frame, tNs });
    writer.writeLost(30, 2);
    writer.writeFrame({ ...frame, tNs: 40 });
    writer.writeLost(50, 3);
    writer.close(60);
    copyFramesUntil(source, target, 25);
    assert.deepEqual(
      [...readFrameFile(target)].map(({ type, tNs }) => `${type} ${tNs}`),
      ['frame 10', 'frame 20', 'lost 25', 'end 25'],
    );
  });
});
