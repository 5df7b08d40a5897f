import assert from 'node:assert/strict';
import { join } from 'node:path';
import { listOtherSeeds, trackSuspects } from '../../../../src/orchestration/hunt/hunt-journal.ts';
import { TrialJournal } from '../../../../src/orchestration/trials/trial-journal.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { failsIf, isFault, prepare, runModeledHunt } from './modeled-hunt.ts';

const KINDS = 'hunt:\n  kinds: [kill, pause, black-hole]\n';
const failsOnPause = failsIf((steps) => steps.some((step) => isFault(step, 'pause')));

describe('a resumed hunt @slow', () => {
  const { path } = useTempDirectory();

  async function hunt(text, model, { known = [], setup = 'same', seed = 1, ...options } = {}) {
    const journal = await TrialJournal.open(join(path(), 'hunt.ndjson'), setup);
    const history = {
      hasResult: (schedule) => known.some((each) => JSON.stringify(each) === JSON.stringify(schedule)),
      ...trackSuspects({ journal }, seed),
    };
    return runModeledHunt(await prepare(path(), text), model, { runs: 20, seed, history, ...options });
  }
  const isTimeUp = () => true;

  it('goes through the known schedules even if the time is up', async () => {
    const first = await hunt(KINDS, failsOnPause);
    const second = await hunt(KINDS, failsOnPause, { known: first.schedules, isTimeUp });
    assert.equal(second.report.schedules.total, 20);
    assert.deepEqual(second.report.findings, first.report.findings);
  });

  it('reports an earlier failure that it does not generate again', async () => {
    await hunt(KINDS, failsOnPause);
    const { report } = await hunt(KINDS, failsOnPause, { isTimeUp });
    assert.equal(report.outcome, 'fail');
    assert.match(report.findings[0].steps.join(), /pause/);
  });

  it('reports an earlier failure beyond a lower number of runs', async () => {
    const first = await hunt(KINDS, failsOnPause);
    assert.ok(first.report.findings.length > 0);
    const { report } = await hunt(KINDS, failsOnPause, { runs: 0 });
    assert.equal(report.outcome, 'fail');
    assert.match(report.findings[0].notes.join(), /An earlier hunt/);
    assert.doesNotMatch(first.report.findings[0].notes.join(), /An earlier hunt/);
  });

  it('reports an earlier finding if the new limits allow only its shrunk schedule', async () => {
    const model = failsIf((steps) => steps.some((step) => isFault(step, 'pause') && step.forMs >= 5000));
    const first = await hunt(KINDS, model, { maxFindings: 1 });
    assert.match(first.report.findings[0].steps.join(), /for: 5s/);
    const { report, excluded } = await hunt(`${KINDS}  longest-fault: 5s\n`, model, { runs: 0 });
    assert.deepEqual(report.findings[0].steps, first.report.findings[0].steps);
    assert.ok(!excluded.includes(first.report.findings[0].scheduleNumber));
  });

  it('knows the other seeds whose hunts did not pass', async () => {
    await hunt(KINDS, failsOnPause, { seed: 2 });
    await hunt(KINDS, () => ({}), { seed: 3 });
    const journal = await TrialJournal.open(join(path(), 'hunt.ndjson'), 'same');
    assert.deepEqual([listOtherSeeds({ journal }, 1), listOtherSeeds({ journal }, 2)], [[2], []]);
  });

  it('names the earlier failures that the new limits exclude', async () => {
    const first = await hunt(KINDS, failsOnPause);
    const { excluded } = await hunt('hunt: { kinds: kill }\n', failsOnPause, { isTimeUp });
    assert.equal(excluded.length, first.report.schedules.fail);
    assert.ok(excluded.includes(first.report.findings[0].scheduleNumber));
  });

  it('reports an earlier schedule without a verdict', async () => {
    const model = ({ steps }) => (steps.some((step) => isFault(step, 'pause')) ? { outcome: 'inconclusive' } : {});
    await hunt(KINDS, model);
    const { report } = await hunt(KINDS, model, { isTimeUp });
    assert.match(report.problems.join(), /had no verdict although the faults worked/);
  });

  for (const [title, text, options] of [
    ['that are now accepted', `${KINDS}  accept: [{ check: safe, faults: [{ pause: {} }], reason: known }]\n`, {}],
    ['outside the new limits', 'hunt: { kinds: kill }\n', {}],
    ['of another seed', KINDS, { seed: 2 }],
    ['of another lab', KINDS, { setup: 'other' }],
  ]) {
    it(`does not report earlier failures ${title}`, async () => {
      await hunt(KINDS, failsOnPause);
      assert.deepEqual((await hunt(text, failsOnPause, { isTimeUp, ...options })).report.findings, []);
    });
  }
});
