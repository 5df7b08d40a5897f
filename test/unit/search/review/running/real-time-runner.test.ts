import assert from 'node:assert/strict';
import { listFailures, toStepFaults } from '../../../../../src/search/review/lab/failures.ts';
import { RealTimeRunner } from '../../../../../src/search/review/running/real-time-runner.ts';

const links = ['a~b', 'b~c', 'c~host'].map((name) => ({ type: 'link', name, names: { new: name }, nodes: [] }));
const settings = { kinds: ['carrier-loss'], depth: 1, moments: 1, excluded: ['carrier-loss c~host'] } as const;
const topology = { nodes: [] };

/** Each run has its failure from 5 s to 35 s, and ends at 200 s with the given event. */
function createAudit(lastEvent: 'recovered' | 'not-recovered' | 'interrupted') {
  const log: string[] = [];
  const drafts = [];
  const cases = listFailures(links, settings).map((failure) => ({
    failure,
    reviewCase: { id: failure.id },
    plannedRounds: 0,
  }));
  const signals = new Map([
    ['bgp.state["a","b"]', 'established'],
    ['bgp.state["a","x"]', 'idle'],
  ]);
  const review = {
    settings,
    cases,
    topologies: { new: topology },
    followed: [{ signal: 'ping.answered' }],
    setup: {
      match: { links, nodes: [] },
      surveys: { new: { signals } },
      timing: { holdMs: 30_000, recoveryMs: 20_000 },
    },
  };
  const run = {
    report: { run: { endReason: 'completed' } },
    events: [{ type: lastEvent, conditions: [{ text: 'ping.answered', value: false, signals: {} }] }],
    signals: { times: { endNs: 200e9, steps: new Map([['failure', { scheduled: { start: 5e9, end: 35e9 } }]]) } },
    keep: (name) => name,
  };
  const labRunner = {
    async run(_side, draft, read) {
      drafts.push(draft);
      await new Promise(setImmediate);
      if (lastEvent === 'interrupted') throw new Error('interrupted');
      log.push('ended');
      return read(run);
    },
  };
  const options = { losesUnsaved: false, print: (line) => log.push(line), createAbort: (text) => new Error(text) };
  const runner = new RealTimeRunner(labRunner, () => review, options);
  const tryCase = (each, extra = {}) => {
    const timeline = [{ id: 'failure', at: '5s', for: '30s', ...toStepFaults(each.failure, 'new', topology) }];
    return runner.run(
      'new',
      { name: 'sample', timeline, searchesWorstCase: true, ...extra },
      () => each.timing?.recoveryMs,
    );
  };
  return { log, drafts, cases, tryCase };
}

describe('the audit of a running lab', () => {
  it('prints its duration, and then tries the allowed failures one after another', async () => {
    const { log, cases, tryCase } = createAudit('recovered');
    await Promise.all(cases.map((each) => tryCase(each)));
    assert.match(log[0], /^expected duration: about 3 minutes for 2 failures/u);
    assert.deepEqual(log.slice(1), [
      'trying carrier-loss a~b for 30s',
      'ended',
      'trying carrier-loss b~c for 30s',
      'ended',
    ]);
  });

  it('waits for the traffic and the working sessions, and reads a slow recovery to its end', async () => {
    const { drafts, cases, tryCase } = createAudit('recovered');
    assert.equal(await tryCase(cases[0]), 161_000);
    const healthy = ['state.known', 'ping.answered', '(bgp.state["a","b"] == "established")'];
    assert.deepEqual([drafts[0].ready.that, drafts[0].recovery.until], [healthy, healthy]);
    assert.equal(drafts[0].searchesWorstCase, undefined);
  });

  it('does not repeat a failure only to confirm it from boot', async () => {
    const { drafts, cases, tryCase } = createAudit('recovered');
    await tryCase(cases[0]);
    await tryCase(cases[0], { startsFromBoot: true });
    assert.equal(drafts.length, 1);
  });

  it('stops if the lab does not recover', async () => {
    const { drafts, cases, tryCase } = createAudit('not-recovered');
    const [first, second] = await Promise.allSettled(cases.map((each) => tryCase(each)));
    assert.equal(first.status, 'fulfilled');
    assert.match(second.reason.message, /did not recover from carrier-loss a~b within 5 minutes.*\(ping\.answered/u);
    assert.equal(drafts.length, 1);
  });

  it('announces no further failure after an interrupt', async () => {
    const { log, cases, tryCase } = createAudit('interrupted');
    await Promise.allSettled(cases.map((each) => tryCase(each)));
    assert.deepEqual(log.slice(1), ['trying carrier-loss a~b for 30s']);
  });
});
