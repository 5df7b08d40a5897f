import assert from 'node:assert/strict';
import { faultKinds } from '../../../src/fault/registry.ts';
import { getScheduleEndMs, getStepEndMs } from '../../../src/hunt/schedule.ts';
import { useTempDirectory } from '../../scratch.ts';
import { failsIf, isFault, overlap, prepare, runModeledHunt } from './modeled-hunt.ts';
import { needsRareEvents } from './rare-states.ts';

const passes = () => ({});
/** The planner takes most of the time of a modeled hunt. Without limits, it rejects only overlapping faults. */
const withoutPlanner = (prepared) => ({ ...prepared, isValid: () => true });

describe('the schedules of a hunt', () => {
  const { path } = useTempDirectory();
  const generate = async (text, runs = 150) =>
    (await runModeledHunt(await prepare(path(), text), passes, { runs })).schedules;
  const listOverlaps = ({ steps }) =>
    steps.flatMap((a, i) => steps.slice(i + 1).flatMap((b) => (overlap(a, b) ? [[a, b]] : [])));

  it('gives the same result for any number of slots and any order of completion', async () => {
    const prepared = await prepare(path());
    const model = failsIf((steps) => steps.filter((s) => isFault(s, 'kill') || isFault(s, 'pause')).length > 1);
    const alone = await runModeledHunt(prepared, model, { runs: 80 });
    assert.ok(alone.report.findings.length > 0);
    for (const slots of [2, 7, 64]) {
      const countTurns = (schedule) => (getScheduleEndMs(schedule) * slots) % 23;
      assert.deepEqual((await runModeledHunt(prepared, model, { runs: 80, slots, countTurns })).report, alone.report);
    }
    assert.notDeepEqual((await runModeledHunt(prepared, model, { runs: 80, seed: 2 })).schedules, alone.schedules);
  });

  it('starts a longer hunt with the schedules of a shorter one', async () => {
    assert.deepEqual((await generate('', 60)).slice(0, 25), await generate('', 25));
  });

  it('uses every kind that fits, short and long faults, overlaps, triggers and the current primary', async () => {
    const prepared = withoutPlanner(await prepare(path()));
    const { schedules, report } = await runModeledHunt(prepared, passes, { runs: 3000, mode: 'random' });
    const steps = schedules.flatMap((schedule) => schedule.steps);
    const { kinds, unusedKinds } = report.coverage;
    assert.deepEqual([...kinds, ...unusedKinds].map(({ kind }) => kind).sort(), Object.keys(faultKinds).sort());
    assert.ok(kinds.length >= 18 && kinds.every((kind) => kind.steps > 0));
    assert.ok(steps.some(({ forMs }) => forMs < 10) && steps.some(({ forMs }) => forMs > 600_000));
    assert.ok(schedules.some((schedule) => getScheduleEndMs(schedule) > 2 * 3_600_000));
    assert.ok(schedules.slice(0, 30).every((schedule) => getScheduleEndMs(schedule) < 1_200_000));
    assert.ok(schedules.some((schedule) => listOverlaps(schedule).length > 0));
    for (const key of ['when', 'until', 'flap']) assert.ok(steps.some((step) => step[key] !== undefined));
    assert.ok(steps.some(({ fault }) => fault.settings.node?.now === 'copies.primary'));
    assert.equal(new Set(schedules.slice(0, 160).map(({ seed }) => seed)).size, 11);
  });

  it("uses the faults of the scenario's timeline", async () => {
    const exec = "exec: { node: a1, argv: ['true'], undo: [] }";
    const schedules = await generate(`timeline:\n  - { id: own, at: 1s, for: 1s, ${exec} }\n`, 60);
    assert.ok(schedules.some(({ steps }) => steps.some((step) => isFault(step, 'exec'))));
  });

  it('keeps to the given targets, kinds and durations', async () => {
    const limits = '{ nodes: site=b, except-kinds: kill, longest-fault: $longest, longest-schedule: 10s, at-once: 1 }';
    for (const schedule of await generate(`params: { longest: 3s }\nhunt: ${limits}\n`)) {
      assert.deepEqual(listOverlaps(schedule), []);
      for (const step of schedule.steps) {
        assert.match(JSON.stringify(step.fault.settings), /"b1|sw:eth3/);
        assert.ok(step.fault.kind !== 'kill' && step.forMs <= 3000 && getStepEndMs(step) <= 10_000);
      }
    }
  });

  it('hits only links if only links are given', async () => {
    const steps = (await generate('hunt: { links: a1~sw }\n', 60)).flatMap((schedule) => schedule.steps);
    for (const { fault } of steps)
      assert.match(fault.settings.link ?? fault.settings.end, /^(?:a1~sw|a1:eth1|sw:eth1)$/);
  });

  it('lets faults overlap within one site, but not across sites', async () => {
    const limits = '{ kinds: [kill, pause], at-once: { at-most: 1, of: [site=a, site=b] } }';
    const pairs = (await generate(`hunt: ${limits}\n`)).flatMap(listOverlaps);
    const names = pairs.map((pair) => pair.map(({ fault }) => fault.settings.node));
    assert.ok(names.some(([a, b]) => a !== b));
    for (const pair of names) assert.equal(new Set(pair.flat().map((name) => name[0])).size, 1);
  });

  it('does not aim at a signal that names no node in the healthy lab', async () => {
    const model = () => ({ values: [['copies.primary', ['several']]] });
    const { schedules } = await runModeledHunt(await prepare(path()), model);
    assert.doesNotMatch(JSON.stringify(schedules), /"now"/);
  });

  it("does not aim at an image's service that a node's own command has replaced", async () => {
    const editLab = (text) => text.replace('a1: { ', 'a1: { cmd: sleep 1000, ');
    const prepared = await prepare(path(), 'hunt: { nodes: a1, kinds: kill }\n', { editLab });
    const [, replaced] = prepared.lab.findNode('a1').services;
    const { schedules } = await runModeledHunt(prepared, () => ({
      services: ['a1/cmd'],
      programs: [`a1/${replaced}`],
    }));
    const targets = schedules.flatMap(({ steps }) =>
      steps.map(({ fault: { settings } }) => settings.service ?? `process ${settings.process}`),
    );
    assert.deepEqual(new Set(targets), new Set(['cmd', `process ${replaced}`]));
  });

  it('finds a bug that needs three rare events by branching, but not at random', async () => {
    const prepared = withoutPlanner(await prepare(path()));
    const count = async (mode, runs) => {
      const hunts = [1, 2].map((seed) =>
        runModeledHunt(prepared, needsRareEvents(3), { seed, mode, runs, maxFindings: 1 }),
      );
      return (await Promise.all(hunts)).filter(({ report }) => report.findings.length > 0).length;
    };
    assert.deepEqual([await count('guided', 1500), await count('random', 1500)], [2, 0]);
  });

  it('tries more pairs of overlapping outages than a random search does', async () => {
    const prepared = withoutPlanner(await prepare(path()));
    const outages = ['kill', 'pause', 'node-stop', 'carrier-loss', 'black-hole'];
    const countPairs = async (mode) => {
      const { schedules } = await runModeledHunt(prepared, passes, { runs: 200, mode });
      const pairs = schedules
        .flatMap(listOverlaps)
        .filter(([a, b]) => a.atMs !== b.atMs && [a, b].every(({ fault }) => outages.includes(fault.kind)));
      return new Set(pairs.map((pair) => JSON.stringify(pair.map(({ fault }) => fault)))).size;
    };
    const [guided, random] = [await countPairs('guided'), await countPairs('random')];
    assert.ok(guided > random, `${guided} and ${random}`);
  });

  it('lets consecutive branches repeat a run up to a rare moment', async () => {
    const isCause = (step) => isFault(step, 'kill', { node: 'a1', service: 'redis' }) && step.forMs === 200;
    const model = ({ steps }) => ({ moments: steps.some(isCause) ? [{ atMs: 5000, nodes: [], events: [1] }] : [] });
    const prepared = await prepare(path(), 'hunt: { nodes: [a1, b1], kinds: [kill, pause] }\n');
    const { schedules } = await runModeledHunt(prepared, model, { runs: 36 });
    const parent = schedules.find(({ steps }) => isCause(steps[0]));
    for (const { seed, steps } of schedules.slice(32)) {
      assert.deepEqual({ seed, steps: steps.filter(({ atMs }) => atMs <= 5000) }, parent);
      assert.ok(steps.length > 1);
    }
  });

  it('tries a fault less often if the schedules that contain it fail in the control too', async () => {
    const prepared = withoutPlanner(await prepare(path(), 'hunt: { kinds: [kill, pause, black-hole] }\n'));
    const hasKill = (steps) => steps.some((step) => isFault(step, 'kill'));
    // A failure with one step would name its cause.
    const model = failsIf((steps) => steps.length > 1 && hasKill(steps));
    const getShare = async (control) => {
      const { schedules } = await runModeledHunt(prepared, control ?? passes, { control, runs: 500, mode: 'random' });
      return schedules.filter(({ steps }) => hasKill(steps)).length / schedules.length;
    };
    assert.ok((await getShare(model)) < (await getShare(undefined)) / 2);
  });

  it('tries a fault less often after it has had no effect', async () => {
    const prepared = await prepare(path(), 'hunt: { nodes: a1, kinds: [kill, clock-skew] }\n');
    const countSkews = async (model) =>
      (await runModeledHunt(prepared, model, { runs: 120, mode: 'random' })).schedules
        .flatMap(({ steps }) => steps)
        .filter((step) => isFault(step, 'clock-skew')).length;
    const blameSkews = ({ steps }) => {
      const blamedSteps = [...steps.keys()].filter((index) => isFault(steps[index], 'clock-skew'));
      return blamedSteps.length > 0 ? { outcome: 'inconclusive', blamedSteps } : {};
    };
    assert.ok((await countSkews(blameSkews)) * 2 < (await countSkews(passes)));
  });
});
