import assert from 'node:assert/strict';
import { chaosRun, onlyReport } from './chaos-run.ts';

const WARP = ['--kernel', 'embedded', '--clock', 'warp'];
const MEMBERS = ['etcd1', 'etcd2', 'etcd3'];
const NODES = [...MEMBERS, 'client'];

async function runLab(...args) {
  const run = await chaosRun(...args, ...WARP);
  const events = run.logs[0]
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const getTarget = (step) => events.find((event) => event.type === 'target' && event.step === step);
  const valueAt = (signal, ns) =>
    events.findLast((event) => event.signal === signal && (event.since ?? event.t) <= ns).value;
  /** Returns the terms in which etcd's own log says that a member took this role. */
  const getTerms = (node, role) =>
    [...run.serviceLogs[`${node}/etcd.log`].matchAll(new RegExp(`became ${role} at term (\\d+)`, 'g'))].map(
      ([, term]) => Number(term),
    );
  const getTerm = (step) => valueAt('db.term', getTarget(step).t);
  const getLeader = (step) =>
    MEMBERS.find((node) => getTerms(node, 'leader').includes(getTerm(step))) ?? assert.fail('no leader');
  return { run, report: onlyReport(run), events, getTarget, valueAt, getTerms, getTerm, getLeader };
}

describe('targets by role in an etcd cluster', function () {
  this.timeout(600_000);
  let lab;
  before(async () => {
    lab = await runLab('test/lab/run/scenarios/roles.yml');
  });

  /** Returns the pairs that lose the packets of the matrix probe, 2 s after a step has started. */
  function getBlockedPairs(step) {
    const atNs = lab.getTarget(step).t + 2e9;
    return listPairs((from, to) => !lab.valueAt(`mesh.reaches["${from}","${to}"]`, atNs));
  }
  const listPairs = (isWanted) =>
    NODES.flatMap((from) => NODES.filter((to) => from !== to && isWanted(from, to)).map((to) => `${from} > ${to}`));

  it('cuts the leader off from its peers, while the client still reaches it', () => {
    const leader = lab.getLeader('leader');
    const expected = listPairs((...pair) => pair.includes(leader) && !pair.includes('client'));
    assert.deepEqual(getBlockedPairs('leader'), expected);
    const { asked } = lab.report.faults.find(({ step }) => step === 'leader');
    const others = MEMBERS.filter((node) => node !== leader).join(' ');
    assert.ok(asked.endsWith(`(${leader} selected by role): ${leader} | ${others}`), asked);
    assert.ok(lab.report.notes.includes(`Step leader selected ${leader} (groups: db.leader).`));
  });

  it('runs an action on the node that an earlier step hit, although another node leads by then', () => {
    assert.notEqual(lab.getLeader('old-leader'), lab.getLeader('leader'));
    assert.equal(lab.events.find(({ type }) => type === 'act').output.trim(), lab.getLeader('leader'));
  });

  it('hits all followers', () => {
    const leader = lab.getLeader('followers');
    assert.deepEqual(
      getBlockedPairs('followers'),
      listPairs((_, to) => to !== leader && to !== 'client'),
    );
  });

  it('picks the follower that still answers while the other one is paused', () => {
    const [paused] = lab.getTarget('pause').nodes;
    const [other, third] = MEMBERS.filter((node) => node !== paused && node !== lab.getLeader('pause'));
    assert.equal(third, undefined);
    assert.deepEqual(getBlockedPairs('other'), [`${other} > client`, `client > ${other}`]);
  });

  it('does not inject a fault into all followers while the role of a member is unknown', () => {
    const [paused] = lab.getTarget('pause').nodes;
    const skipped = lab.events.filter(({ type }) => type === 'skipped').map(({ step, reason }) => `${step}: ${reason}`);
    const reason = `cannot select nodes where db.*.role == follower: the condition was unknown for ${paused}`;
    assert.deepEqual(skipped, [`all: ${reason}`]);
    assert.equal(lab.report.verdict.outcome, 'inconclusive');
  });
});

describe('the scenario raft-pre-vote', function () {
  this.timeout(600_000);

  /** Returns the run, and the terms in which etcd's log says that the isolated member campaigned. */
  async function isolateFollower(...args) {
    const lab = await runLab('scenarios/raft-pre-vote.yml', ...args);
    const [follower] = lab.getTarget('cut').names;
    assert.notEqual(follower, lab.getLeader('cut'));
    const term = lab.getTerm('cut');
    assert.ok(lab.getTerms(follower, 'follower').includes(term));
    const [preVotes, votes] = ['pre-candidate', 'candidate'].map((role) => lab.getTerms(follower, role));
    const termAtCutEnd = lab.valueAt('db.term', lab.events.find(({ edge }) => edge === 'end').t);
    return { ...lab.run, term, termAtCutEnd, preVotes, votes: votes.filter((each) => each > term) };
  }

  it('passes with pre-vote, because the isolated follower campaigns in its old term', async () => {
    const { code, output, term, preVotes, votes } = await isolateFollower();
    assert.equal(code, 0, output);
    assert.ok(preVotes.filter((each) => each === term).length >= 3);
    assert.deepEqual(votes, []);
  });

  it('fails without pre-vote, because the isolated follower raises its term', async () => {
    const { code, output, reports, preVotes, votes, termAtCutEnd } = await isolateFollower('--set', 'pre-vote=false');
    assert.equal(code, 1, output);
    const failed = reports[0].checks.filter(({ outcome }) => outcome !== 'pass').map(({ name }) => name);
    assert.deepEqual(failed, ['the term does not change']);
    assert.deepEqual(preVotes, []);
    assert.ok(votes.length >= 3);
    // The observer sees these terms while the member is still isolated.
    assert.ok(votes.slice(2).includes(termAtCutEnd));
  });
});

describe('a role that changes between two regular polls', function () {
  this.timeout(600_000);

  it('is polled again before the step, gets a note if it changes after that poll, and is inconclusive without one', async () => {
    const { events, report } = await runLab('test/lab/run/scenarios/stale-role.yml');
    assert.equal(events.find(({ type, step }) => type === 'act' && step === 'fresh').output, 'leader\n');
    const warnings = report.notes.filter((note) => note.includes('wrong target'));
    assert.equal(warnings.length, 2, report.notes.join('\n'));
    assert.match(warnings[0], /^Step stale may have hit the wrong target: .* gives left for which/);
    assert.equal(report.verdict.outcome, 'inconclusive');
    assert.match(report.verdict.judgement, /^Step sudden may have hit the wrong target: .* start it 100ms later/);
  });
});
