import assert from 'node:assert/strict';
import { XMLParser } from 'fast-xml-parser';
import { listClaims } from '../../../../src/results/check/claims.ts';
import { isUsable } from '../../../../src/results/check/is-usable.ts';
import { decideRun } from '../../../../src/results/check/verdict.ts';
import { exitCodeForOutcome } from '../../../../src/orchestration/runner/exit-code.ts';
import { toRunEntry } from '../../../../src/results/history/run-entry.ts';
import { summarizeRun } from '../../../../src/search/hunt/summarize-run.ts';
import { renderRunJunit } from '../../../../src/results/report/junit.ts';
import { evaluateLogs } from '../../../../src/results/report/render-reports.ts';
import { reportSchema } from '../../../../src/results/report/report.schema.ts';
import { renderSummaryMarkdown } from '../../../../src/results/report/run-details.ts';
import { readUserRun } from '../../../../src/search/review/sampling/user-scenario.ts';
import { always, back, edge, healthyHostEvents, makeRun, position, S } from './make-run.ts';
import { upgradeReport } from '../../../../src/results/report/upgrade-report.ts';

const STEP = 'step-1';
const target = { directions: [{ link: 'dci', direction: 'a>b' }], endpoints: [] };
const step = {
  ...{ id: STEP, position, startNs: 20 * S, endNs: 60 * S, describe: 'drop 30%', active: [] },
  faults: [{ kind: 'drop', params: { match: { protocol: 'vrrp' } }, target }],
};
const dose = (changes) => ({
  ...{ t: 60 * S, type: 'dose', step: STEP, fault: 0, link: 'dci', direction: 'a>b', quantity: 'loss' },
  ...{ asked: 0.3, measured: 0.3, seen: 1000, hit: 300, ...changes },
});
const notice = (fields) => ({
  t: -S,
  type: 'notice',
  node: 'r1',
  message: 'ip link add x: exit code 2: no',
  ...fields,
});

/** Evaluates a run with one step. Its check passes if `value` is 1. */
function evaluate({ host = [], more = [], measured = [dose({})], ...spec }, value = 1) {
  const { run, events } = makeRun({
    ...{ signals: { x: [[-1, value]] }, checks: [always('x == 1')], steps: { [STEP]: [20, 60] } },
    ...{ plan: { steps: [step] }, more: [...measured, ...more], ...spec },
  });
  const records = [
    ...healthyHostEvents.slice(0, 2),
    ...host.map((each) => ({ wall: 1500, ...each })),
    ...healthyHostEvents.slice(2),
  ];
  const hostText = records.map((record) => `${JSON.stringify(record)}\n`).join('');
  return { run, events, ...evaluateLogs({ run: { ...run, records: [] }, events, digest: 'd', host: hostText }) };
}

const notStarted = { steps: {}, measured: [] };
const action = { ...step, faults: [], act: { node: 'r1', argv: ['true'] } };

/** For each cause: a run, and its outcome if its check is violated. */
const CAUSES = {
  'slow-host': [{ host: [{ type: 'stood-still', t: 8 * S, ms: 6000 }] }, 'inconclusive'],
  killed: [{ host: [{ type: 'killed', reason: 'second interrupt' }] }, 'fail'],
  'missing-records': [{ more: [{ t: -S, type: 'run-started', scenario: 'x', seed: 1 }] }, 'inconclusive'],
  'wrong-effect': [{ measured: [dose({ measured: 0, hit: 0 })] }, 'inconclusive'],
  'not-undone': [{ more: [{ t: 99 * S, type: 'not-undone', what: ['a rule'] }] }, 'inconclusive'],
  'setup-failed': [{ more: [notice({ key: 'exec', harmless: false })] }, 'inconclusive'],
  'never-ready': [{ ...notStarted, ready: false, reason: 'never-ready' }, 'inconclusive'],
  interrupted: [{ reason: 'interrupted' }, 'fail'],
  'wall-limit': [{ reason: 'interrupted', host: [{ type: 'wall-limit', limitMs: 5000 }] }, 'fail'],
  'invalid-output': [{ more: [notice({ t: S, inconclusive: true })] }, 'fail'],
  'manual-change': [{ host: [{ type: 'touched', node: 'r1' }] }, 'fail'],
  skipped: [{ ...notStarted, more: [{ t: S, type: 'skipped', step: STEP, reason: 'no trigger' }] }, 'fail'],
  'no-effect': [{ measured: [dose({ measured: null, seen: 0, hit: 0 })] }, 'fail'],
  unverified: [{ measured: [] }, 'fail'],
  'no-evidence': [{ ...notStarted, plan: { steps: [action] } }, 'fail'],
};

/** Returns the outcome that each output shows. */
function listShownOutcomes(report) {
  const parser = new XMLParser({ ignoreAttributes: false, attributeNamePrefix: '', parseAttributeValue: true });
  const { failures, errors } = parser.parse(renderRunJunit(report), true).testsuites;
  const code = exitCodeForOutcome(report.verdict.outcome, { allowInconclusive: false });
  return {
    exitCode: ['pass', 'fail', 'inconclusive'][code],
    junit: failures > 0 ? 'fail' : errors > 0 ? 'inconclusive' : 'pass',
    summary: /\b(pass|fail|inconclusive)/iu.exec(renderSummaryMarkdown(report))?.[1].toLowerCase(),
    history: toRunEntry(report, '', null).outcome,
  };
}

const everywhere = (outcome) => ({ exitCode: outcome, junit: outcome, summary: outcome, history: outcome });

describe('the claims of a run', () => {
  it('do not pass if any one finding is missing', () => {
    const { run, result } = evaluate({});
    const claims = listClaims(run.plan);
    const findings = result.claims.map(({ id, outcome }) => ({
      claim: id,
      verdict: outcome,
      cause: { type: 'shown' },
    }));
    assert.equal(decideRun(claims, findings, result.checks, []).outcome, 'pass');
    assert.deepEqual(new Set(claims.map(({ about }) => about)).size, 9);
    for (const removed of findings) {
      const decided = decideRun(
        claims,
        findings.filter((finding) => finding !== removed),
        result.checks,
        [],
      );
      assert.equal(decided.outcome, 'inconclusive', removed.claim);
      assert.match(decided.reason, /^the logs do not show /u);
    }
  });

  it('give a usable result if nothing is wrong with the run', () => {
    for (const [value, outcome] of [
      [1, 'pass'],
      [2, 'fail'],
      [null, 'inconclusive'],
    ]) {
      const { report } = evaluate({}, value);
      assert.deepEqual(listShownOutcomes(report), everywhere(outcome));
      assert.ok(isUsable(report.claims, 'pass'));
      assert.ok(isUsable(upgradeReport({ ...report, claims: undefined }).claims, 'pass'));
      assert.equal(readUserRun(report).problem, undefined);
    }
  });

  for (const [cause, [spec, outcomeIfViolated]] of Object.entries(CAUSES)) {
    it(`give the same outcome in every output for the cause '${cause}'`, () => {
      for (const [value, outcome] of [
        [1, 'inconclusive'],
        [2, outcomeIfViolated],
      ]) {
        const { report } = evaluate(spec, value);
        reportSchema.parse(report);
        assert.deepEqual(listShownOutcomes(report), everywhere(outcome));
        // No version without claims has failed a run that was killed.
        if (cause !== 'killed' || value === 1)
          assert.deepEqual(listShownOutcomes(upgradeReport({ ...report, claims: undefined })), everywhere(outcome));
        if (value === 2) assert.equal(isUsable(report.claims, 'failure'), outcome === 'fail');
      }
    });

    it(`give no clean sample and no measures for the cause '${cause}'`, () => {
      const { report } = evaluate(spec);
      assert.equal(report.claims.find(({ isDecisive }) => isDecisive)?.cause, cause);
      for (const value of [1, 2, null]) {
        const other = evaluate(spec, value).report;
        assert.notEqual(readUserRun(other).problem, undefined);
        assert.equal(toRunEntry(other, '', null).isAsAsked, false);
      }
    });
  }

  it('keep the failed check of an incomplete run for a review, but not that of an invalid run', () => {
    const countReadings = (cause) => readUserRun(evaluate(CAUSES[cause][0], 2).report).readings.size;
    assert.deepEqual(['skipped', 'slow-host'].map(countReadings), [1, 0]);
  });

  it('tell a hunt which step is to blame, whatever the messages say', () => {
    const summarize = (spec) => {
      const { report, events, run } = evaluate(spec);
      return summarizeRun(
        { report, events, logFiles: [], logChunks: [], readLog: () => '' },
        { steps: [{}] },
        run.plan,
      );
    };
    for (const cause of ['skipped', 'no-effect', 'wrong-effect']) {
      const { outcome, blamedSteps } = summarize(CAUSES[cause][0]);
      assert.deepEqual([outcome, blamedSteps], ['inconclusive', [0]], cause);
    }
    // The step ends before the recovery has lasted for its hold time.
    const checks = [back('x == 1', edge(STEP, 'start'), 39.8, 10)];
    const recover = (value) =>
      summarize({
        checks,
        signals: {
          x: [
            [-1, 1],
            [21, value],
            [59, value === null ? null : 1],
          ],
        },
      });
    assert.deepEqual(
      [recover(0), recover(null)].map(({ outcome, blamedSteps }) => [outcome, blamedSteps]),
      [
        ['inconclusive', [0]],
        ['inconclusive', []],
      ],
    );
    const mention = notice({ t: S, inconclusive: true, message: `step '${STEP}'` });
    assert.deepEqual(summarize({ more: [mention] }).blamedSteps, []);
    assert.deepEqual(summarize({ more: [mention] }).passedChecks, []);
  });

  it('let a schedule pass if a step did not work, but another one did and no other claim has a problem', () => {
    const plan = { steps: [step, { ...step, id: 'step-2' }] };
    for (const [cause, [{ more = [], measured = [dose({})], ...spec }]] of Object.entries(CAUSES)) {
      const working = { steps: { ...(spec.steps ?? { [STEP]: [20, 60] }), 'step-2': [20, 60] }, more };
      const doses = [...measured, dose({ step: 'step-2' })];
      const summarize = (value) => {
        const { report, events, run } = evaluate({ plan, ...spec, ...working, measured: doses }, value);
        const records = { report, events, logFiles: [], logChunks: [], readLog: () => '' };
        return summarizeRun(records, { steps: [{}, {}] }, run.plan);
      };
      const isAboutStep = ['skipped', 'no-effect', 'wrong-effect', 'unverified'].includes(cause);
      const { outcome, blamedSteps } = summarize(1);
      assert.equal(outcome, isAboutStep ? 'pass' : 'inconclusive', cause);
      if (isAboutStep) assert.deepEqual(blamedSteps, [0], cause);
      assert.equal(summarize(null).outcome, 'inconclusive', cause);
    }
  });

  it('tell a hunt when a failure was decided, and which step of a failed run had no effect', () => {
    const signals = {
      x: [
        [-1, 1],
        [30, 2],
      ],
    };
    const summarize = (check) => {
      const { report, events, run } = evaluate({ ...CAUSES['no-effect'][0], signals, checks: [check] });
      const plan = { ...run.plan, ready: { that: [check] } };
      return summarizeRun({ report, events, logFiles: [], logChunks: [], readLog: () => '' }, { steps: [{}] }, plan);
    };
    const { outcome, blamedSteps, failures, unhealthyAtMs } = summarize(always('x == 1'));
    assert.deepEqual([outcome, blamedSteps, failures[0].decidedAtMs, unhealthyAtMs], ['fail', [0], 30_000, 30_000]);
    for (const check of [{ ...always('x == 1'), budget: { longestNs: 5 * S } }, back('x == 1', edge(STEP, 'end'), 5)]) {
      assert.deepEqual(
        summarize(check).failures.map(({ decidedAtMs }) => decidedAtMs),
        [undefined],
      );
    }
  });

  it('expect the same result from every worker unless the host ended the run', () => {
    const unrepeatable = Object.keys(CAUSES).filter(
      (cause) => !isUsable(evaluate(CAUSES[cause][0]).report.claims, 'repeat'),
    );
    assert.deepEqual(unrepeatable, ['slow-host', 'killed', 'missing-records', 'interrupted', 'wall-limit']);
  });
});

describe('a run that reaches its wall-limit', () => {
  const limit = { type: 'wall-limit', limitMs: 5000 };

  it('is not reported as interrupted', () => {
    const { report } = evaluate({ reason: 'interrupted', host: [limit] });
    assert.equal(report.run.endReason, 'wall-limit');
    assert.match(report.verdict.reason, /^the run reached its 'wall-limit' of 5 s of real time/u);
    assert.doesNotMatch(JSON.stringify(report), /interrupted/u);
  });

  it('keeps its end if it was interrupted first, or completed before the engine could stop', () => {
    const interrupt = { type: 'interrupt', signal: 'SIGINT', second: false };
    assert.equal(evaluate({ reason: 'interrupted', host: [interrupt, limit] }).report.run.endReason, 'interrupted');
    assert.equal(evaluate({ host: [limit] }).report.verdict.outcome, 'pass');
  });
});
