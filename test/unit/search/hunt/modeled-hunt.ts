import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { getOrCreate } from '../../../../src/base/collections/maps.ts';
import { loadScenario } from '../../../../src/orchestration/hunt/hunt-subject.ts';
import { prepareHunt } from '../../../../src/orchestration/hunt/prepare-hunt.ts';
import { Hunt, NO_FAULTS } from '../../../../src/search/hunt/hunt.ts';
import { buildHuntReport } from '../../../../src/search/hunt/report/build-hunt-report.ts';
import { getScheduleEndMs } from '../../../../src/search/hunt/schedule.ts';

// These tests are about the search, so a function of the schedule stands in for the lab. test/lab/hunt uses real labs.

const LAB = `name: sites
topology:
  defaults: { kind: linux, image: chaos/redis }
  nodes:
    sw: { image: chaos/bridge }
    a1: { labels: { site: a }, exec: [ip address add 10.1.0.1/24 dev eth1] }
    a2: { labels: { site: a }, exec: [ip address add 10.1.0.2/24 dev eth1] }
    b1: { labels: { site: b }, exec: [ip address add 10.1.0.3/24 dev eth1] }
    client: { image: chaos/linux, exec: [ip address add 10.1.0.10/24 dev eth1] }
  links:
    - endpoints: [a1:eth1, sw:eth1]
    - endpoints: [a2:eth1, sw:eth2]
    - endpoints: [b1:eth1, sw:eth3]
    - endpoints: [client:eth1, sw:eth4]
`;

export const SCENARIO = `name: sites
lab: sites.clab.yml
observe:
  copies: { replication: {} }
ready: { that: [copies.in-sync] }
recovery: 30s
expect:
  - { name: safe, always: copies.primaries <= 1 }
`;

/**
 * The planner's answer for each schedule, by the inputs of the hunt. The planner takes most of the time of a modeled
 * hunt, and hunts with the same inputs and seed ask it about the same schedules.
 */
const plannerAnswers = new Map<string, Map<string, boolean>>();

export async function prepare(directory, extraText = '', { scenario = SCENARIO, set = {}, editLab = String } = {}) {
  const labText = editLab(LAB);
  writeFileSync(join(directory, 'sites.clab.yml'), labText);
  writeFileSync(join(directory, 'sites.yml'), scenario + extraText);
  const loaded = await loadScenario(join(directory, 'sites.yml'), { host: undefined, set });
  const prepared = prepareHunt(loaded, undefined, join(directory, 'out'));
  // The accepted failures have no effect on whether a schedule is valid.
  const { hunt: { accept: _, ...limits } = {}, ...rest } = loaded.scenario.written.value;
  const answers = getOrCreate(plannerAnswers, JSON.stringify([labText, rest, limits, set]), () => new Map());
  const isValid = (schedule) => getOrCreate(answers, JSON.stringify(schedule), () => prepared.isValid(schedule));
  return { ...prepared, isValid };
}

/** Turns the result of a model, `{ failed, outcome, ...fields }`, into the summary of a run. */
function toSummary(schedule, { failed = [], outcome = failed.length > 0 ? 'fail' : 'pass', ...fields }) {
  const { steps, idleMs } = schedule;
  return {
    outcome,
    reason: 'modeled',
    isComplete: true,
    labMs: getScheduleEndMs(schedule) + (idleMs ?? 1000),
    failures: failed.map((check) => ({ check, sentence: `Failed: "${check}"`, atMs: null })),
    passedChecks: ['safe', 'settled'].filter((check) => !failed.includes(check)),
    steps: steps.map(({ atMs, forMs }) => ({ atMs, forMs })),
    blamedSteps: [],
    goals: [],
    values: [],
    combinations: steps.map(({ fault, forMs }) => fault.kind.length * 100 + Math.round(Math.log(forMs))),
    logMessages: [],
    services: [],
    programs: [],
    timersMs: [],
    changesMs: [],
    recoveries: [],
    ...fields,
  };
}

const NO_HISTORY = { hasResult: () => false, listSuspects: () => [], addSuspect: () => undefined };

/** Returns the report, the schedules in the order in which they were run, and those that the search has examined. */
export async function runModeledHunt(prepared, model, options = {}) {
  const { runs = 40, slots = 1, seed = 1, mode = 'guided', control, countTurns = () => 1 } = options;
  const { history = NO_HISTORY, isTimeUp = () => false, onFinding = () => undefined } = options;
  const schedules = [];
  const excluded = [];
  const runWith = async (chosenModel, schedule, signal) => {
    for (let turns = countTurns(schedule); turns > 0; turns--) {
      await nextTurn();
      signal?.throwIfAborted();
    }
    return toSummary(schedule, chosenModel(schedule));
  };
  const hunt = new Hunt({
    ...prepared,
    seed,
    mode,
    maxSchedules: runs,
    maxFindings: options.maxFindings ?? Infinity,
    allowsInconclusive: options.allowsInconclusive,
    otherSeedCount: 10,
    isTimeUp: () => isTimeUp(schedules),
    deadline: options.deadline,
    history,
    runner: {
      run: (schedule, signal) => (schedules.push(schedule), runWith(model, schedule, signal)),
      runControl: control && ((schedule, signal) => runWith(control, schedule, signal)),
      isValid: prepared.isValid,
      countSlots: () => slots,
    },
    onShrinking: () => undefined,
    onKnownCause: () => undefined,
    onExcludedSuspect: (number) => excluded.push(number),
    onFinding: async (finding) => onFinding(finding),
  });
  const searched = new Set();
  const addCoverage = hunt.coverage.add.bind(hunt.coverage);
  hunt.coverage.add = (trial) => (searched.add(trial.schedule), addCoverage(trial));
  await hunt.run(toSummary(NO_FAULTS, model(NO_FAULTS)));
  const header = {
    ...{ scenario: 'sites', file: 'sites.yml', controlFile: null, seed, search: mode, command: ['chaos', 'hunt'] },
    ...{ startedAt: '2030-01-01T00:00:00Z', wallMs: 1000, unusedChecks: prepared.subject.template.unusedChecks },
    acceptKeys: prepared.subject.template.listAcceptKeys(),
  };
  const { coverage, triage } = hunt;
  const saveExample = (name) => `${name}.yml`;
  const report = buildHuntReport({ ...prepared, header, coverage, triage, problems: [], saveExample });
  return { schedules, searched, excluded, report };
}

/** Returns a model in which the check `safe` fails if the predicate is true for the steps. */
export function failsIf(predicate) {
  return (schedule) => ({ failed: predicate(schedule.steps, schedule) ? ['safe'] : [] });
}

export function isFault({ fault }, kind, settings = {}) {
  return fault.kind === kind && Object.entries(settings).every(([key, value]) => fault.settings[key] === value);
}

export function overlap(a, b) {
  return a.atMs < b.atMs + b.forMs && b.atMs < a.atMs + a.forMs;
}
