import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { gateBatch } from '../../../../src/orchestration/batch/decision/batch-gate.ts';
import { evaluateGate } from '../../../../src/results/history/gate/gate.ts';
import { listDefinitions } from '../../../../src/results/report/sections/definitions.ts';
import {
  appendHistoryLines,
  serializeBatchRecord,
  serializeRun,
} from '../../../../src/orchestration/runner/history/history-file.ts';
import { findHistory } from '../../../../src/orchestration/runner/history/read-history.ts';
import { planScenario } from '../../../../src/orchestration/runner/read/read-plan.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { countTrials, SEED } from '../../simulated-rate.ts';
import { makeBatchEntries } from './make-run-entries.ts';

const LAB = `name: pair
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    left: { exec: [ip address add 10.0.0.1/24 dev eth1] }
    right: { exec: [ip address add 10.0.0.2/24 dev eth1] }
  links:
    - { endpoints: [left:eth1, right:eth1], vars: { chaos: { name: wire } } }
    - { endpoints: [left:eth2, right:eth2], vars: { chaos: { name: spare } } }
`;

const formatScenario = ({ link, within, recovery, rate }) => `name: cut
lab: lab.clab.yml
probes: { ping: { icmp: { from: left, to: 10.0.0.2, rate: ${rate}/s } } }
timeline: [{ id: cut, at: 'uniform(1s, 2s)', for: 2s, black-hole: { link: ${link} } }]
recovery: ${recovery}s
measure: { outage: { time: not ping.answered } }
expect: [{ name: failover, back: ping.answered, of: cut.end, within: ${within}s }]
`;

/** The lab decides `outage` and `fails`. The rest is in the scenario file. An outage of 4.2 s is within the tolerance of 4 s. */
const CHOICES = {
  outage: [4, 2, 4.2, 4.6, 8],
  fails: [false, true],
  link: ['wire', 'spare'],
  within: [2, 1],
  recovery: [3, 4],
  rate: [20, 50, 10],
};
const INITIAL = Object.fromEntries(Object.entries(CHOICES).map(([key, [value]]) => [key, value]));
const SEEDS = [1, 2, 3, 4, 5];
const getLab = ({ outage, fails }) => `${outage} ${fails}`;

/** The rule of docs/guides/gate.md. Returns the outcome of a night, and the baseline after it. */
function applyRule(baseline, night) {
  if (night.link !== baseline.link) return ['inconclusive', baseline];
  // A slightly better night adds evidence, which tightens the limit.
  const { lowest = baseline.outage } = baseline;
  const [isWorse, isBetter] = [night.outage > 1.1 * lowest, night.outage < 0.9 * baseline.outage];
  const isNewFailure = night.fails && !baseline.fails;
  const isOther = night.within > baseline.within || night.seeds < baseline.seeds;
  const hasEditSince = (...earlier) =>
    ['recovery', 'rate'].some((key) => earlier.every((each) => each !== undefined && each[key] !== night[key]));
  const { goodOutage = baseline, badOutage, goodCheck = baseline, badCheck } = baseline;
  const { fullOutage = baseline, fullCheck = baseline } = baseline;
  const [missesOutage, missesFailure] = [fullOutage, fullCheck].map(
    (full) => night.recovery < full.recovery || night.rate < full.rate,
  );
  const isDoubtful =
    (isBetter && hasEditSince(goodOutage)) ||
    hasEditSince(goodOutage, badOutage) ||
    (missesOutage && getLab(night) !== getLab(fullOutage));
  const mayHideFailure = hasEditSince(goodCheck, badCheck) || (missesFailure && getLab(night) !== getLab(fullCheck));
  const mayTighten = !isWorse && !isDoubtful && !isNewFailure && !mayHideFailure;
  const next = {
    ...baseline,
    fails: baseline.fails && (night.fails || !mayTighten),
    fullOutage: isWorse || isDoubtful || missesOutage ? fullOutage : night,
    fullCheck: isNewFailure || mayHideFailure || missesFailure ? fullCheck : night,
    ...(isNewFailure && { badCheck: night }),
    ...(!isNewFailure && !(night.fails && mayHideFailure) && { within: night.within }),
    ...(!isNewFailure && !mayHideFailure && { goodCheck: night, badCheck: undefined }),
    ...(isWorse && { badOutage: night }),
    ...(!isWorse && !isDoubtful && { goodOutage: night, badOutage: undefined }),
    ...(mayTighten && { lowest: Math.min(lowest, night.outage) }),
    ...(isBetter && mayTighten && { outage: night.outage }),
  };
  const doubt = isOther || isDoubtful || mayHideFailure || night.seeds < SEEDS.length ? 'inconclusive' : 'pass';
  return [isWorse || isNewFailure ? 'fail' : doubt, isOther ? baseline : next];
}

/** A line from another history accepts the night on which it is added, if that night has the same inputs. */
function findAcceptedNight(nights) {
  const { accepted } = nights.at(-1);
  if (accepted === undefined || nights.includes(accepted)) return accepted;
  const first = nights.find((each) => each.accepted === accepted);
  return first !== nights[0] && Object.keys(CHOICES).every((key) => first[key] === accepted[key]) ? first : undefined;
}

/**
 * The baseline starts with the accepted night, or else with the first one. Only an acceptance replaces a fixed baseline.
 * A scenario that joins late and fails stays inconclusive while it repeats its first night.
 */
function predict(earlier, night, { fixed, requiresBaseline, isLate }) {
  const accepted = findAcceptedNight([...earlier, night]);
  if (accepted === night) return 'first';
  const isAccepted = accepted !== undefined;
  const start = earlier.findIndex((each) => (isAccepted ? each === accepted : !each.requiresBaseline));
  if (fixed !== undefined && (!isAccepted || accepted === fixed)) return applyRule(fixed, night)[0];
  if (start < 0) return requiresBaseline ? 'inconclusive' : 'first';
  const isRepeated = (each) => ['seeds', ...Object.keys(CHOICES)].every((key) => each[key] === night[key]);
  if (isLate && !isAccepted && night.fails && earlier.slice(start).every(isRepeated)) return 'inconclusive';
  return applyRule(
    earlier.slice(start).reduce((baseline, each) => applyRule(baseline, each)[1]),
    night,
  )[0];
}

const edits = Object.entries(CHOICES).flatMap(([key, values]) => values.map((value) => ({ [key]: value })));
const action = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom(...edits) },
  { weight: 4, arbitrary: fc.constantFrom('accept', 'revert', 'delete oldest') },
  fc.constantFrom('keep only history', 'lose cache', 'lose shard', 'no gate'),
  { weight: 2, arbitrary: fc.constantFrom('delete file', 'restore file', 'accept removal') },
);
const jobs = fc.record({
  mode: fc.constantFrom('history', 'history', 'fixed', 'required'),
  nights: fc.array(fc.record({ target: fc.constantFrom('old', 'new'), actions: fc.array(action, { maxLength: 2 }) }), {
    minLength: 2,
    maxLength: 8,
  }),
});

describe('the gate over several nights @slow', () => {
  const { path } = useTempDirectory();
  const definitions = new Map();

  async function define(files, seed) {
    const text = formatScenario(files);
    if (!definitions.has(text + seed)) {
      writeFileSync(join(path(), 'lab.clab.yml'), LAB);
      const { plan } = await planScenario(readScenario(text, join(path(), 'cut.yml')), { set: {}, seed });
      definitions.set(text + seed, listDefinitions(plan));
    }
    return definitions.get(text + seed);
  }

  /** The runs come from shards, so they have started before their command, and are not in the order of their seeds. */
  async function makeRuns(scenario, night, day) {
    const outcome = night.fails ? 'fail' : 'pass';
    const runs = makeBatchEntries(`night-${day}`, night.seeds, (seed) => night.outage + seed / 1000, {
      scenario,
      outcome,
      invokedAt: getTime(day, 59),
      checks: [{ name: 'failover', outcome }],
      madeOf: { scenario: formatScenario(night) + night.accepted?.line, lab: getLab(night), engine: `${day}` },
      inputs: { files: {}, params: {}, topology: getLab(night) },
      accept: night.accepted?.line,
    });
    for (const run of runs)
      Object.assign(run, { startedAt: getTime(day, 9 - run.seed), definitions: await define(night, run.seed) });
    return runs;
  }

  const getTime = (day, minute) => new Date(Date.UTC(2026, 11, 1 + day, 2, minute)).toISOString();

  function runGate(root, settings, runs, isGated) {
    const gate = { tolerance: 0.1, paths: [], tags: [], ...settings };
    const invokedAt = gate.since;
    const scenarios = [...new Set(runs.map(({ scenario }) => scenario))];
    const notRun = scenarios
      .filter((scenario) => !runs.some((run) => run.scenario === scenario && run.seed === 5))
      .map((scenario) => ({ scenario, variant: [], seed: 5, invokedAt, reason: 'the shard is missing' }));
    const checks = isGated ? gateBatch({ gate }, { runs, notRun, unreadable: [] }, root, findHistory(root)).checks : [];
    const shared = new Set();
    for (const { directory } of runs) mkdirSync(join(root, directory), { recursive: true });
    appendHistoryLines(root, [
      ...runs.flatMap((run) => serializeRun({ run, stamp: '' }, shared)),
      ...checks.map((check) =>
        serializeBatchRecord({
          scenario: check.scenario,
          invokedAt,
          variants: scenarios.includes(check.scenario) ? [check.variant] : [],
          checks: [check],
          distrusted: [],
          gate,
        }),
      ),
    ]);
    return checks;
  }

  /** The scenario 'old' runs from a first night without edits. The scenario 'new' joins on the second night, and can be deleted. */
  async function checkJob({ mode, nights }) {
    const root = mkdtempSync(join(path(), 'reports-'));
    const remove = (name) => rmSync(join(root, name), { recursive: true, force: true });
    const states = { old: { versions: [INITIAL], earlier: [] }, new: { versions: [INITIAL], earlier: [] } };
    const directories = [];
    const getFile = (name) => join(root, `${name}.yml`);
    let [isDeleted, isExpected, removal, lastLine] = [false, false, undefined, undefined];
    writeFileSync(getFile('old'), '');
    for (const [day, { target, actions }] of [{ target: 'old', actions: [] }, ...nights].entries()) {
      const { versions, earlier } = states[target];
      for (const each of actions) {
        if (typeof each === 'object') versions.push({ ...versions.at(-1), ...each });
        if (each === 'revert' && versions.length > 1) versions.pop();
        if (each === 'accept' && earlier.at(-1)?.line) versions.push({ ...versions.at(-1), accepted: earlier.at(-1) });
        if (each === 'delete file' || each === 'restore file') isDeleted = each === 'delete file';
        if (each === 'delete oldest') directories.splice(0, 1).forEach(remove);
        if (each === 'keep only history') directories.splice(0).forEach(remove);
        if (each === 'lose cache' && mode !== 'fixed') {
          remove('history.ndjson');
          for (const state of Object.values(states)) state.earlier.length = 0;
          isExpected = false;
        }
      }
      const isGated = !actions.includes('no gate');
      const requiresBaseline = (mode === 'required' && day > 0 && isGated) || undefined;
      const baseline = mode === 'fixed' && day > 0 ? `${root}@2026-12-01` : undefined;
      const [tonight, runs] = [{}, []];
      // For one night, this line takes the place of the one in 'old', which must keep its baseline.
      const accept = actions.includes('accept removal') ? removal : undefined;
      if (isDeleted) remove('new.yml');
      else writeFileSync(getFile('new'), '');
      if (accept !== undefined && accept !== lastLine) isExpected = false;
      lastLine = accept;
      if (day > 0 && !isDeleted && isGated) isExpected = true;
      for (const name of day === 0 || isDeleted ? ['old'] : ['old', 'new']) {
        const seeds = name === target && actions.includes('lose shard') ? 4 : 5;
        tonight[name] = { ...states[name].versions.at(-1), seeds, requiresBaseline, day };
        const hasLine = name === 'old' && accept !== undefined;
        if (hasLine) tonight.old.accepted = states.old.earlier.at(-1)?.accepted;
        for (const run of await makeRuns(name, tonight[name], day))
          runs.push({ ...run, file: getFile(name), ...(hasLine && { accept }) });
      }
      const checks = runGate(root, { since: getTime(day, 59), baseline, requiresBaseline }, runs, isGated);
      assert.equal(checks.length, isGated ? Object.keys(tonight).length + Number(isDeleted && isExpected) : 0);
      for (const { scenario, outcome, reason } of checks) {
        const night = tonight[scenario];
        if (night === undefined) {
          assert.equal(outcome, 'inconclusive');
          [, removal] = /accept: .*(without new)\]?$/.exec(reason);
          continue;
        }
        const fixed = mode === 'fixed' && scenario === 'old' ? states.old.earlier[0] : undefined;
        const isLate =
          states[scenario].earlier.find((each) => !each.requiresBaseline)?.day > states.old.earlier[0]?.day;
        const expected = predict(states[scenario].earlier, night, { fixed, requiresBaseline, isLate });
        // A first night with a failed or missing run is red in any case.
        const firstOutcomes = night.fails || night.seeds < 5 ? ['skipped', 'inconclusive'] : ['skipped'];
        const message = `${scenario} on night ${day}: expected ${expected}, but got ${outcome}: ${reason}`;
        assert.ok(expected === 'first' ? firstOutcomes.includes(outcome) : outcome === expected, message);
        assert.doesNotMatch(reason, /observes less.*observes less/);
        night.line = /To accept this.*?: accept: \[?(\d[\w.]+-\w+)/.exec(reason)?.[1];
      }
      for (const [name, night] of Object.entries(tonight)) states[name].earlier.push(night);
      directories.push(`night-${day}`);
    }
    remove('');
    return states;
  }

  for (const [title, mode, target, ...actions] of [
    ['keeps failing after a longer recovery', 'history', 'old', [{ outage: 8 }], [{ recovery: 4 }], []],
    ['gates a scenario that a fixed baseline lacks', 'fixed', 'new', [], [{ outage: 8 }]],
    ['keeps failing after the oldest runs are deleted', 'history', 'old', [{ outage: 8 }], ['delete oldest']],
    [
      'is inconclusive while a fault has another target',
      'history',
      'old',
      [{ link: 'spare', outage: 2 }],
      [],
      ['revert'],
    ],
    [
      'counts slightly better nights as evidence',
      'history',
      'new',
      [{ outage: 4.2 }],
      [{ outage: 4 }],
      [{ outage: 4.6 }],
    ],
    ['doubts a regression that ends with an edit', 'history', 'old', [{ outage: 8 }], [{ outage: 4, rate: 50 }], []],
    ['doubts a failure that ends with an edit', 'history', 'old', [{ fails: true }], [{ fails: false, recovery: 4 }]],
    ['passes a fix after an edit', 'history', 'old', [{ outage: 8 }], [{ recovery: 4 }], [{ outage: 4 }]],
    ['passes equal values after a longer recovery', 'history', 'old', [{ recovery: 4 }]],
    ['doubts a lower rate that comes with another lab', 'history', 'old', [{ rate: 10, outage: 4.2 }], [], ['accept']],
    ['doubts another lab after a lower rate', 'history', 'old', [{ rate: 10 }], [{ outage: 4.2 }], [{ rate: 20 }]],
    [
      'expects a deleted file until that is accepted',
      'history',
      'new',
      [],
      ['delete file'],
      [],
      ['accept removal'],
      [],
    ],
    [
      'needs a new line for a second removal',
      'history',
      'new',
      [],
      ['delete file'],
      ['accept removal'],
      ['restore file', 'accept removal'],
      ['delete file', 'accept removal'],
      [],
      ['accept removal'],
    ],
    ['expects a deleted file that a fixed baseline lacks', 'fixed', 'new', [], ['delete file'], ['restore file']],
    ['accepts no regression with a removal', 'history', 'old', [{ outage: 8 }], ['delete file'], ['accept removal']],
    [
      'keeps an acceptance after a removal',
      'history',
      'old',
      [{ outage: 8 }],
      ['accept', 'delete file'],
      ['accept removal'],
    ],
    ...[4, 8].map((outage) => [
      `${outage === 4 ? 'follows' : 'ignores'} a line from a lost history that is added again with an outage of ${outage} s`,
      'required',
      'old',
      ...[['lose cache'], ['delete file'], ['accept'], ['accept removal', 'lose cache'], [{ outage }], []],
    ]),
    ['stays inconclusive after a required history is lost', 'required', 'old', ['lose cache'], [], ['accept']],
  ]) {
    it(title, () => checkJob({ mode, nights: actions.map((each) => ({ target, actions: each })) }));
  }

  it('accepts the reported regression, but not a larger one that comes with the line', async () => {
    const nights = [[{ outage: 4.6 }], ['accept', { outage: 8 }], ['revert']].map((actions) => ({
      target: 'old',
      actions,
    }));
    const { old } = await checkJob({ mode: 'history', nights });
    assert.deepEqual(
      old.earlier.map(({ line }) => line !== undefined),
      [false, true, true, false],
    );
  });

  /** Returns the outcome of each night. A night lists its variants, and can change any field of their runs. */
  async function runNights(nights) {
    const root = mkdtempSync(join(path(), 'reports-'));
    const outcomes = [];
    let [line, accept] = [];
    for (const [day, { variants = ['a'], isAccepted, startDay = day, ...fields }] of nights.entries()) {
      if (isAccepted) accept = line;
      const runs = (await makeRuns('cut', { ...INITIAL, seeds: 5 }, startDay)).flatMap((run) =>
        variants.map((name) => ({
          ...run,
          ...{ id: run.id + name, directory: run.directory + name, variant: [`kind=${name}`], file: 'cut.yml' },
          ...{ invokedAt: getTime(day, 59), accept, ...fields },
        })),
      );
      const checks = runGate(root, { since: runs[0].invokedAt }, runs, true);
      const problem = checks.find(({ outcome }) => outcome === 'fail' || outcome === 'inconclusive');
      line = /accept: (.+)$/.exec(problem?.reason)?.[1];
      outcomes.push(problem?.outcome ?? 'pass');
    }
    return outcomes;
  }

  it('expects each variant until its removal is accepted, and forgets those of a reverted edit', () =>
    fc.assert(
      fc.asyncProperty(
        fc.array(fc.record({ variants: fc.subarray(['a', 'b', 'c'], { minLength: 1 }), isAccepted: fc.boolean() }), {
          minLength: 3,
          maxLength: 6,
        }),
        async (generated) => {
          const [nights, expected] = [[], []];
          let known = [];
          for (const { variants, isAccepted } of generated) {
            const night = { variants, isAccepted: isAccepted && expected.at(-1) === 'inconclusive' };
            if (night.isAccepted) known = nights.at(-1).variants;
            const isComplete = known.every((name) => variants.includes(name));
            if (isComplete) known = variants;
            nights.push(night);
            expected.push(isComplete ? 'pass' : 'inconclusive');
          }
          assert.deepEqual(await runNights(nights), expected);
        },
      ),
      { seed: SEED, numRuns: 60 },
    ));

  it('is inconclusive for another name until it is reverted or accepted', async () => {
    const [renamed, moved] = [{ scenario: 'other' }, { scenario: 'other', file: join(path(), 'moved.yml') }];
    writeFileSync(moved.file, '');
    for (const [edit, ending] of [
      [renamed, {}],
      [renamed, { ...renamed, isAccepted: true }],
      [moved, { ...moved, isAccepted: true }],
    ]) {
      assert.deepEqual(await runNights([{}, edit, edit, ending]), ['pass', 'inconclusive', 'inconclusive', 'pass']);
    }
  });

  describe('with commands that select different scenarios', () => {
    let root, day;
    const getFile = (name) => join(root, `${name}.yml`);
    beforeEach(() => void ([root, day] = [mkdtempSync(join(path(), 'reports-')), 0]));

    async function listProblems(names, settings = {}, fields = {}) {
      const runs = [];
      for (const name of names) {
        writeFileSync(getFile(name), '');
        for (const run of await makeRuns(name, { ...INITIAL, seeds: 5 }, day))
          runs.push({ ...run, file: getFile(name), ...fields });
      }
      return runGate(root, { since: getTime(day++, 59), ...settings }, runs, true)
        .filter(({ outcome }) => outcome === 'inconclusive')
        .map(({ reason }) => reason.replace(/.*accept: /, ''));
    }

    it('expects a deleted file, even if no command had it together with the tested ones', async () => {
      for (const name of ['a', 'b', 'c']) assert.deepEqual(await listProblems([name]), []);
      for (const name of ['a', 'b']) rmSync(getFile(name));
      for (let i = 0; i < 2; i++) assert.deepEqual(await listProblems(['c']), Array(2).fill('[without a, without b]'));
      assert.deepEqual(await listProblems(['c'], {}, { accept: 'without a, b' }), []);
    });

    it('expects an existing file only if the paths and tags have selected it before', async () => {
      await listProblems(['a', 'b', 'c']);
      assert.deepEqual(await listProblems(['a'], { paths: [getFile('a')] }), []);
      assert.deepEqual(await listProblems(['a', 'b'], { tags: ['quick'] }), []);
      for (let i = 0; i < 2; i++) assert.deepEqual(await listProblems(['a'], { tags: ['quick'] }), ['without b']);
      assert.deepEqual(await listProblems(['a', 'b']), ['without c']);
    });

    it('does not expect a scenario whose removal an older version has reported', async () => {
      await listProblems(['a', 'b', 'c'], { tags: undefined });
      await listProblems(['a', 'b'], { tags: undefined });
      assert.deepEqual(await listProblems(['a']), ['without b']);
    });

    it('explains a control run, and never expects it of a run with faults', async () => {
      const runControl = () => listProblems(['a'], {}, { variant: ['--no-faults'] });
      assert.deepEqual([await runControl(), await listProblems(['a'])], [[], []]);
      rmSync(join(root, 'history.ndjson'));
      await listProblems(['a']);
      assert.match((await runControl()).join(), /^a run with --no-faults cannot be compared/);
    });
  });

  it('never passes an outage that only a lower rate hides, and passes the lower rate alone', async () => {
    const observe = async (day, outage, rate) => ({
      runs: (await makeRuns('cut', { ...INITIAL, outage, rate, seeds: 5 }, day)).map((run) => ({
        ...run,
        measures: [{ ...run.measures[0], value: Math.floor(outage * rate) / rate, resolution: 1 / rate }],
      })),
      notRun: [],
      unreadable: [],
    });
    for (const rate of [1, 2, 4, 8, 20, 50]) {
      for (const outage of [1, 1.12, 1.2, 1.4, 1.9]) {
        const { outcome } = evaluateGate(await observe(0, 1, 100), await observe(1, outage, rate), { tolerance: 0.1 });
        assert.equal(outcome === 'nothing-worse', outage === 1, `${outage} s, ${rate}/s`);
      }
    }
  });

  it('passes an equal value with one seed if only the scenario file has changed', async () => {
    const observe = async (day, edit, inputs = {}, shift = 0) => {
      const [run] = await makeRuns('cut', { ...INITIAL, ...edit, seeds: 1 }, day);
      const measures = [{ ...run.measures[0], value: 4 + shift }];
      return {
        runs: [{ ...run, measures, madeOf: { ...run.madeOf, engine: '', ...inputs } }],
        notRun: [],
        unreadable: [],
      };
    };
    const gate = async (...night) =>
      evaluateGate(await observe(0, {}), await observe(1, ...night), { tolerance: 0.1 }).outcome;
    for (const edit of [{ rate: 10 }, { recovery: 2 }]) {
      assert.equal(await gate(edit), 'nothing-worse');
      assert.equal(await gate(edit, { lab: 'other' }), 'unknown');
      assert.equal(await gate(edit, {}, 0.1), 'unknown');
    }
  });

  it('passes an equal value with one seed if only a secret of the lab has changed', async () => {
    const observe = async (day, withoutSecrets, value = 4) => {
      const [run] = await makeRuns('cut', { ...INITIAL, seeds: 1 }, day);
      const inputs = { files: {}, params: {}, topology: `day ${day}`, withoutSecrets };
      const changes = { inputs, digest: `day ${day}`, plan: `day ${day}`, measures: [{ ...run.measures[0], value }] };
      return { runs: [{ ...run, ...changes }], notRun: [], unreadable: [] };
    };
    const gate = async (withoutSecrets, value?) =>
      evaluateGate(await observe(0, 'same'), await observe(1, withoutSecrets, value), { tolerance: 0.1 }).outcome;
    assert.equal(await gate('same'), 'nothing-worse');
    assert.equal(await gate('other'), 'unknown');
    assert.notEqual(await gate('same', 8), 'nothing-worse');
  });

  it('expects an accepted name when the earlier one returns', async () => {
    const outcomes = await runNights([{}, { scenario: 'other' }, { scenario: 'other', isAccepted: true }, {}]);
    assert.deepEqual(outcomes, ['pass', 'inconclusive', 'pass', 'inconclusive']);
  });

  it('accepts other variants that ran in the same batch as the earlier ones', async () => {
    const soon = { variants: ['b'], startedAt: getTime(0, 60), invokedAt: getTime(0, 60) };
    const outcomes = await runNights([{ wallMs: 3000_000 }, soon, { variants: ['b'], isAccepted: true }]);
    assert.deepEqual(outcomes, ['pass', 'inconclusive', 'pass']);
  });

  it('passes when the same shards are merged twice', async () => {
    assert.deepEqual(await runNights([{}, {}, { startDay: 1 }, {}]), ['pass', 'pass', 'pass', 'pass']);
  });

  it('agrees with the rule in generated sequences', () =>
    fc.assert(
      fc.asyncProperty(jobs, async (job) => void (await checkJob(job))),
      { seed: SEED, numRuns: countTrials(40) },
    ));
});
