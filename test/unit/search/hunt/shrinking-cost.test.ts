import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { sumBy } from '../../../../src/base/collections/lists.ts';
import { OutOfTime } from '../../../../src/search/hunt/findings/experiments.ts';
import { getScheduleEndMs } from '../../../../src/search/hunt/schedule.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { failsIf, isFault, prepare, runModeledHunt, SCENARIO } from './modeled-hunt.ts';

const KINDS = 'hunt:\n  kinds: [pause]\n  nodes: [a1, a2]\n';
const isPause = (step) => isFault(step, 'pause');
const failsOnPause = failsIf((steps) => steps.some(isPause));

describe('the cost of shrinking @slow', () => {
  const { path } = useTempDirectory();

  it('stops at any time limit with a failing finding, and gives the full result when it is resumed', async () => {
    const prepared = await prepare(path(), KINDS);
    const model = failsIf((steps) => steps.some((step) => step.forMs > 1500));
    const whole = await runModeledHunt(prepared, model, { runs: 4 });
    const firstFailing = whole.schedules.findIndex((schedule) => model(schedule).failed.length > 0);
    const notes = new Set();
    for (const limit of [firstFailing + 1, firstFailing + 2, whole.schedules.findIndex(({ seed }) => seed === 5)]) {
      const saved = [];
      const { report, schedules } = await runModeledHunt(prepared, model, {
        runs: 4,
        isTimeUp: ({ length }) => length >= limit,
        onFinding: ({ trial }) => saved.push(model(trial.schedule).failed),
      });
      assert.deepEqual([schedules.length, report.outcome, saved], [limit, 'fail', [['safe']]]);
      notes.add(`${report.findings[0].isShrunk} ${report.findings[0].notes.join().split(',')[0]}`);
    }
    assert.deepEqual([...notes], ['false Not fully shrunk', 'true Not tried with other seeds']);

    const hasResult = (schedule) => whole.schedules.some((known) => isDeepStrictEqual(known, schedule));
    const history = { hasResult, listSuspects: () => [], addSuspect: () => undefined };
    const resumed = await runModeledHunt(prepared, model, { runs: 4, slots: 8, history, isTimeUp: () => true });
    assert.deepEqual(resumed.report, whole.report);
  });

  it('reports one unshrunk finding for a check, and counts its other failures', async () => {
    const options = { slots: 4, isTimeUp: ({ length }) => length >= 4 };
    const { report, schedules } = await runModeledHunt(await prepare(path(), KINDS), failsOnPause, options);
    assert.deepEqual([schedules.length, report.findings.length], [4, 1]);
    assert.deepEqual(report.problems, ['the time was up before the cause of 3 failed schedules was found']);
  });

  it('reports one unshrunk finding for a schedule that fails two checks', async () => {
    const model = ({ steps }) => ({
      failed: steps.length > 4 ? ['safe', 'settled'] : steps.length > 0 ? ['safe'] : [],
    });
    const options = { mode: 'random', isTimeUp: ({ length }) => length >= 2 };
    const { report } = await runModeledHunt(await prepare(path(), KINDS), model, options);
    assert.deepEqual([report.findings.length, report.problems.length], [1, 1]);
  });

  it('still recognizes accepted failures and those of the control after the time limit', async () => {
    const isTimeUp = ({ length }) => length >= 1;
    const accepting = await prepare(
      path(),
      `${KINDS}  accept: [{ check: safe, faults: [{ pause: {} }], reason: known }]\n  at-once: 1\n  longest-schedule: 2s\n`,
    );
    assert.equal((await runModeledHunt(accepting, failsOnPause, { isTimeUp })).report.outcome, 'pass');
    const { report } = await runModeledHunt(await prepare(path(), KINDS), failsOnPause, {
      isTimeUp,
      control: failsOnPause,
    });
    assert.deepEqual([report.outcome, report.alsoInControl.length], ['pass', 1]);
  });

  it('says that a finding did not fail from boot', async () => {
    const onFinding = (finding) => (finding.saved = { scenarioFile: 'finding-1.yml', hasFailed: false });
    const { report } = await runModeledHunt(await prepare(path(), KINDS), failsOnPause, { runs: 1, onFinding });
    assert.deepEqual([report.outcome, report.problems], ['fail', ['1 finding did not fail in a run from boot']]);
    assert.match(report.findings[0].notes.join(), /CHAOS_CHECKPOINTS=off/);
  });

  it('stops a long run at the deadline, and still reports a later schedule that has failed', async () => {
    const controller = new AbortController();
    let startedCount = 0;
    const model = ({ steps }) => {
      if (steps.length > 0) controller.abort(new OutOfTime());
      return { failed: steps.length > 0 ? ['safe'] : [] };
    };
    const { report } = await runModeledHunt(await prepare(path(), KINDS), model, {
      slots: 2,
      countTurns: () => (++startedCount === 1 ? Infinity : 1),
      deadline: controller.signal,
      isTimeUp: () => controller.signal.aborted,
    });
    assert.deepEqual([report.outcome, report.schedules.total, report.findings[0].scheduleNumber], ['fail', 1, 2]);
  });

  it('keeps most of the lab time for the search, also while it shrinks the first finding', async () => {
    const prepared = await prepare(path(), 'hunt: { kinds: [pause, kill, black-hole] }\n');
    const model = failsIf((steps) => steps.filter(isPause).length > 1);
    const options = { mode: 'random', runs: 1000, isTimeUp: ({ length }) => length >= 40 };
    const { report, schedules, searched } = await runModeledHunt(prepared, model, options);
    assert.equal(report.outcome, 'fail');
    const addUp = (runs) => sumBy(runs, (schedule) => getScheduleEndMs(schedule) + 30_000);
    for (let count = 10; count <= schedules.length; count++) {
      const runs = schedules.slice(0, count);
      const share = addUp(runs.filter((schedule) => searched.has(schedule))) / addUp(runs);
      assert.ok(share > 0.5 && share < 0.9, `the search has ${share} of the first ${count} runs`);
    }
  });

  it('shrinks one finding for each check before it tries other seeds or looks for a second cause', async () => {
    const prepared = await prepare(path(), 'hunt: { kinds: [pause, kill, node-stop, node-pause], at-once: 1 }\n');
    const first = [];
    // The first two kinds of fault break one check, so the other check fails only later.
    const model = ({ steps }) => {
      if (steps.length !== 1) return {};
      const { kind } = steps[0].fault;
      if (!first.includes(kind)) first.push(kind);
      return { failed: [first.indexOf(kind) < 2 ? 'safe' : 'settled'] };
    };
    const order = [];
    const onFinding = ({ check }) => order.push(check);
    const watched = (schedule) => (schedule.seed === 11 && order.push('last seed'), model(schedule));
    await runModeledHunt(prepared, watched, { runs: 12, onFinding });
    assert.deepEqual(order.slice(0, 3), ['safe', 'settled', 'last seed']);
    assert.ok(order.lastIndexOf('safe') > 2, order.join());
  });

  it('does not search while it shrinks the last finding that is wanted', async () => {
    const { report, searched } = await runModeledHunt(await prepare(path(), KINDS), failsOnPause, { maxFindings: 1 });
    assert.deepEqual([searched.size, report.findings[0].otherSeeds.total], [1, 10]);
  });

  it('adds no unshrunk finding for a check that has a finding, and makes no run for it after the time limit', async () => {
    const prepared = await prepare(path(), 'hunt: { kinds: [pause, kill, node-stop, node-pause], at-once: 1 }\n');
    let isSaved = false;
    let lateCount = 0;
    const { report } = await runModeledHunt(
      prepared,
      failsIf(({ length }) => length > 0),
      { isTimeUp: () => isSaved, onFinding: () => (isSaved = true), control: () => ((lateCount += isSaved), {}) },
    );
    assert.deepEqual([report.findings.map(({ isShrunk }) => isShrunk), lateCount], [[true], 0]);
    assert.match(report.problems.join(), /the time was up before the cause of \d+ failed schedules/);
  });

  it('explains every failure in the end', async () => {
    const prepared = await prepare(path(), 'hunt: { kinds: [pause, kill, node-stop, node-pause], at-once: 1 }\n');
    const model = ({ steps }) => ({ failed: steps.length === 1 ? [steps[0].fault.kind] : [] });
    const { report } = await runModeledHunt(prepared, model, { runs: 12 });
    assert.deepEqual([report.problems, report.findings.every(({ isShrunk }) => isShrunk)], [[], true]);
    assert.equal(
      sumBy(report.findings, ({ count }) => count),
      report.schedules.fail,
    );
  });

  describe('with crashes', () => {
    const crash = (fields) => ({ check: 'no crashes', sentence: 'crashed', atMs: null, ...fields });
    const toResult = (failures) => ({ outcome: failures.length > 0 ? 'fail' : 'pass', failures });

    for (const [what, getSignature, findingCount] of [
      ['one crash', () => 'assertion', 1],
      ['two different crashes', (step) => step.fault.kind, 2],
    ]) {
      it(`has one finding for each signature, with all its triggers: ${what}`, async () => {
        const prepared = await prepare(path(), 'hunt: { kinds: [pause, restart], nodes: [a1] }\n');
        const model = ({ steps }) =>
          toResult(steps.slice(0, 1).map((step) => crash({ signature: getSignature(step) })));
        const { report, schedules } = await runModeledHunt(prepared, model, { runs: 4 });
        assert.equal(report.findings.length, findingCount);
        assert.equal(schedules.filter(({ seed }) => seed === 5).length, findingCount);
        assert.match(report.findings.flatMap(({ accept }) => accept).join(), /^(?=.*\{pause)(?=.*restart)/);
      });
    }

    it('continues after a crash without memory, and finds a failure that it would hide', async () => {
      const prepared = await prepare(path(), 'hunt: { kinds: [memory-pressure, pause], nodes: [a1, a2] }\n');
      const settled = { check: 'settled', sentence: '', atMs: null };
      const model = ({ steps }) => {
        if (steps.some((step) => isFault(step, 'memory-pressure')))
          return toResult([crash({ signature: 'memory-pressure', isOutOfResources: true }), settled]);
        return toResult(new Set(steps.map(({ fault }) => fault.settings.node)).size > 1 ? [settled] : []);
      };
      const { report } = await runModeledHunt(prepared, model, { runs: 60, maxFindings: 1 });
      assert.deepEqual(
        report.findings.map(({ checks, otherSeeds }) => [checks[0], otherSeeds.total]),
        [
          ['no crashes', 0],
          ['settled', 10],
        ],
      );
      assert.match(report.findings[0].notes.join(), /exit on purpose/);
    });
  });

  describe('with a recovery of 30 minutes', () => {
    const RECOVERY_MS = 1_800_000;

    /** `safe` fails this long after the first pause has started. `settled` needs ten minutes. */
    async function hunt(delayMs, edit = () => ({})) {
      const model = (schedule) => {
        const { steps, idleMs = RECOVERY_MS } = schedule;
        const labMs = getScheduleEndMs(schedule) + idleMs;
        const decidedAtMs = (steps[0]?.atMs ?? Infinity) + delayMs;
        const failures = [
          ...(decidedAtMs < labMs ? [{ check: 'safe', sentence: '', atMs: labMs, decidedAtMs }] : []),
          ...(steps.length > 0 && idleMs < 600_000 ? [{ check: 'settled', sentence: '', atMs: labMs }] : []),
        ];
        return { outcome: failures.length > 0 ? 'fail' : 'pass', failures, labMs, ...edit(schedule) };
      };
      const prepared = await prepare(path(), `${KINDS}  longest-schedule: 1m\n`, {
        scenario: SCENARIO.replace('30s', '30m'),
      });
      const saved = [];
      const onFinding = ({ trial }) => saved.push(trial.schedule);
      const { report, schedules } = await runModeledHunt(prepared, model, { runs: 1, onFinding });
      assert.deepEqual([report.findings.map(({ checks }) => checks), saved[0].idleMs], [[['safe']], undefined]);
      return { finding: report.findings[0], fullCount: schedules.filter(({ idleMs }) => idleMs === undefined).length };
    }

    it('waits for the whole recovery only in the first and the last run of an early failure', async () => {
      const { finding, fullCount } = await hunt(20_000);
      assert.deepEqual([fullCount, finding.otherSeeds.failed], [2, 10]);
      assert.match(finding.steps.join(), /^\{at: 1s, for: 1s, pause/);
    });

    it('shrinks a failure that appears late in the recovery', async () => {
      assert.match((await hunt(1_700_000)).finding.steps.join(), /^\{at: 1s, for: 1s, pause/);
    });

    it('shrinks again if the result fails only with the shorter recovery', async () => {
      const isSpoiled = ({ steps, idleMs }) => idleMs === undefined && steps[0]?.forMs <= 1000;
      const { finding } = await hunt(20_000, (schedule) => (isSpoiled(schedule) ? { outcome: 'inconclusive' } : {}));
      assert.match(finding.steps.join(), /^\{at: 1s, for: 2s, pause/);
    });
  });
});
