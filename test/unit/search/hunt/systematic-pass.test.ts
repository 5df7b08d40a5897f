import assert from 'node:assert/strict';
import { useTempDirectory } from '../../../scratch.ts';
import { failsIf, isFault, prepare, runModeledHunt, SCENARIO } from './modeled-hunt.ts';
import { renderHuntHtml, renderHuntText } from '../../../documents.ts';

const withRoles = () => ({ values: [['copies.primary', ['a2']]] });
const withoutLabels = (text) => text.replaceAll(/labels: \{ site: . \}, /g, '');
const withSentinel = (text) => text.replace('chaos/redis }', 'chaos/redis, env: { SENTINEL_WATCHES: 10.1.0.1 } }');
const format = ({ steps }) =>
  steps
    .map(({ fault: { settings } }) => `${settings.node} ${settings.service ?? settings.process ?? ''}`.trim())
    .join(' + ');

describe('the systematic pass of a hunt @slow', () => {
  const { path } = useTempDirectory();
  const hunt = async (limits, model, runs, options = {}) =>
    runModeledHunt(await prepare(path(), `hunt: { ${limits} }\n`, options), model, { runs });
  /** Runs one schedule to learn the size of the pass, and then the whole pass. */
  const runPass = async (limits, model, options = {}) => {
    const { total } = (await hunt(limits, model, 1, options)).report.coverage.systematic;
    const { schedules, report } = await hunt(limits, model, 2 * total, options);
    assert.deepEqual(report.coverage.systematic, { total, tested: total, untested: [] });
    return schedules.filter(({ steps }) => steps.every(({ atMs }) => atMs === 1000));
  };

  it('is followed only by new schedules, even if there are few faults to choose from', async () => {
    const { schedules } = await hunt('kinds: restart, nodes: a1, longest-schedule: 3s', () => ({}), 90);
    assert.equal(new Set(schedules.map((schedule) => JSON.stringify(schedule))).size, 90);
  });

  it('tries a link to a host early only if there is no other link', async () => {
    const isEarly = async (links) => {
      const { schedules } = await hunt(`links: [${links}]`, () => ({}), 10);
      return schedules.some(({ steps }) => steps.some(({ fault }) => fault.settings.link?.includes('client')));
    };
    assert.deepEqual([await isEarly('client:eth1'), await isEarly('client:eth1, a1:eth1')], [true, false]);
  });

  it('takes interfaces down only in the allowed nodes', async () => {
    const { schedules } = await hunt('kinds: admin-down, links: [a1:eth1, a2:eth1], nodes: a1', () => ({}), 6);
    const ends = schedules.flatMap(({ steps }) => steps.map(({ fault }) => fault.settings.end));
    assert.deepEqual([...new Set(ends)], ['a1:eth1']);
  });

  it('hits the leader, one of two equal followers, the majorities and the cluster, below and above the timers', async () => {
    const schedules = await runPass('nodes: [a1, a2, b1], kinds: node-pause', withRoles, { editLab: withoutLabels });
    const cases = schedules.map(({ steps: [{ fault, forMs }] }) => {
      const roles = [fault.settings.node].flat().map((name) => (name === 'a2' ? 'leader' : 'follower'));
      return `${roles.sort().join('+')} ${forMs >= 30_000 ? 'long' : 'short'}`;
    });
    const targets = ['leader', 'follower', 'follower+leader', 'follower+follower', 'follower+follower+leader'];
    assert.deepEqual(cases.sort(), targets.flatMap((each) => [`${each} long`, `${each} short`]).sort());
    assert.equal(schedules[0].steps[0].fault.settings.node, 'a2');
  });

  it('hits each daemon, all daemons of a node, and the programs that a run has shown', async () => {
    const model = () => ({ programs: ['client/worker'] });
    const targets = new Set(
      (await runPass('nodes: [a1, client], kinds: pause', model, { editLab: withSentinel })).map(format),
    );
    assert.deepEqual(targets, new Set(['a1 redis', 'a1 sentinel', 'a1 redis + a1 sentinel', 'client worker']));
  });

  for (const [atOnce, expected] of [
    ['1', []],
    ['2', ['a1,a2', 'a1,b1']],
    ['{ at-most: 1, of: [site=a, site=b] }', ['a1,a2']],
  ]) {
    it(`stops only the groups that fit into at-once: ${atOnce}`, async () => {
      const schedules = await runPass(`nodes: [a1, a2, b1], kinds: node-pause, at-once: ${atOnce}`, () => ({}));
      const groups = schedules.map(format).filter((names) => names.includes(','));
      assert.deepEqual([...new Set(groups.map((names) => names.replace('a2,b1', 'a1,b1')))].sort(), expected);
    });
  }

  it('starts with many kinds, and shortens the long faults once it has seen how fast the lab reacts', async () => {
    const model = ({ steps }) => ({
      changesMs: steps.slice(0, 1).map(({ atMs }) => atMs + 8000),
    });
    const steps = (await hunt('', model, 50)).schedules.flatMap((each) => (each.steps.length === 1 ? each.steps : []));
    const early = new Set(steps.slice(0, 24).map(({ fault }) => fault.kind));
    for (const kind of ['kill', 'restart', 'pause', 'carrier-loss', 'black-hole', 'partition'])
      assert.ok(early.has(kind), kind);
    const lengths = steps.filter(({ atMs, forMs }) => atMs === 1000 && forMs > 8000).map(({ forMs }) => forMs);
    assert.deepEqual([...new Set(lengths)], [30_000, 14_000]);
  });

  for (const [recovery, isEarly] of [
    ['30s', false],
    ['30m', true],
  ]) {
    it(`${isEarly ? 'tries' : 'postpones'} the slow timers if the recovery takes ${recovery}`, async () => {
      const { schedules } = await hunt('', withRoles, 20, { scenario: SCENARIO.replace('30s', recovery) });
      assert.equal(
        schedules.some(({ steps }) => steps[0].atMs > 300_000),
        isEarly,
      );
    });
  }

  it('shrinks a fault on a cluster to the members that the failure needs', async () => {
    const model = failsIf((steps) =>
      steps.some(({ fault }) => fault.settings.node.length === 3 || `${fault.settings.node}` === 'a1,b1'),
    );
    const { findings } = (await hunt('nodes: [a1, a2, b1], kinds: node-pause', model, 12)).report;
    assert.deepEqual(findings[0].steps, ['{at: 1s, for: 1s, node-pause: {node: [a1, b1]}}']);
  });

  it('says in the headline of a pass how much is untested', async () => {
    const prepared = await prepare(path(), 'hunt: { kinds: [pause, node-stop], nodes: [a1], longest-schedule: 1m }\n');
    const getHeadline = async (runs) => (await runModeledHunt(prepared, () => ({}), { runs })).report.headline;
    assert.equal(
      await getHeadline(1),
      'No findings in 1 schedule, which tested only 1 of 4 systematic cases and 1 of 2 kinds of fault',
    );
    assert.equal(await getHeadline(4), 'No findings in 4 schedules');
  });

  it('reports the cases that were inconclusive or have not run, and renders a report of an older version', async () => {
    const model = ({ steps }) => (steps.some((step) => isFault(step, 'pause')) ? { outcome: 'inconclusive' } : {});
    const { report } = await hunt('nodes: a1, kinds: [pause, restart], at-once: 1', model, 4, {
      editLab: withSentinel,
    });
    const { systematic, ...older } = report.coverage;
    const render = (each) => [renderHuntText(each, String), renderHuntHtml(each, { script: '', style: '' })];
    assert.equal(systematic.tested, 2);
    for (const text of render(report)) {
      assert.match(text, /systematic pass: 2 of 6 cases tested, 2 inconclusive, 2 not run yet/);
      assert.match(text, /\{pause: \{node: a1, service: redis\}\}: long \(inconclusive\), short/);
    }
    for (const text of render({ ...report, coverage: older })) assert.doesNotMatch(text, /systematic/);
  });
});
