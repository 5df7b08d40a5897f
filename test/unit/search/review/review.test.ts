import assert from 'node:assert/strict';
import { createRandomStream, uniform } from '../../../../src/plugins/fault/random.ts';
import { FLOW_SPREAD_KEY } from '../../../../src/plugins/probe/flows/flows.ts';
import { describeSheet } from '../../../../src/search/review/report/audit-sheet.ts';
import { buildReviewReport } from '../../../../src/search/review/report/build-review-report.ts';
import { describeReview, renderReviewComment } from '../../../../src/search/review/report/review-document.ts';
import { equalCostLab, LINKS, parseMs, routedLab, runModeledReview } from './modeled-review.ts';

const only = (failure: string, outage) => (each, chance, startsFromBoot) =>
  each === failure ? (typeof outage === 'function' ? outage(chance, startsFromBoot) : outage) : 0;
const THREE_HOSTS = {
  links: { ...LINKS, third: ['h3:eth1', 'r3:eth3'] },
  addresses: { h1: '10.0.1.10/24', h2: '10.0.2.10/24', h3: '10.0.3.10/24' },
};
const CORE = 'black-hole core';
const inconclusive = (judgement: string) => ({
  verdict: { outcome: 'inconclusive', checks: 'pass', judgement, details: [] },
});

describe('a review of two labs @slow', () => {
  it('reports a longer outage, and spends more runs only on that failure', async () => {
    const { report, sentences, countSamples, saved } = await runModeledReview({
      old: { outage: only(CORE, 300) },
      new: { outage: only(CORE, 41_000) },
    });
    assert.equal(report.outcome, 'fail');
    assert.deepEqual(sentences, [
      'When link core fails silently, traffic from h1 to h2 is now lost for 41 s instead of 0.3 s.',
    ]);
    assert.deepEqual([countSamples(CORE), countSamples('black-hole up')], [4, 2]);
    assert.deepEqual(report.differences[0].timeline.rows[0].spans, { old: [[0, 300]], new: [[0, 41_000]] });
    assert.deepEqual([...saved.keys()], ['difference-1-old', 'difference-1']);
    assert.deepEqual(saved.get('difference-1').expect[0].budget, { total: '400ms' });
  });

  it('reports a failover that was longer than the failure, and has become slower', async () => {
    const { report, sentences } = await runModeledReview(
      { old: { outage: only(CORE, 40_000) }, new: { outage: only(CORE, 90_000) } },
      { holdMs: 30_000, kinds: ['black-hole'] },
    );
    assert.equal(report.outcome, 'fail');
    assert.match(sentences.join(), /^When link core fails silently, [^.]* now lost for 90 s instead of 40 s\.$/u);
  });

  it('finds no difference between two similar failovers of which only one outlasts the failure', async () => {
    const labs = { old: { outage: only(CORE, 28_000) }, new: { outage: only(CORE, 31_000) } };
    const { report } = await runModeledReview(labs, { holdMs: 30_000, kinds: ['black-hole'] });
    assert.deepEqual([report.outcome, report.differences], ['pass', []]);
  });

  it('reports that the cable of a slow failover is gone', async () => {
    const { up: _up, ...links } = LINKS;
    const labs = { old: { outage: only(CORE, 40_000) }, new: { links, outage: only(CORE, Infinity) } };
    const { sentences } = await runModeledReview(labs, { holdMs: 30_000, kinds: ['black-hole'] });
    assert.match(sentences.join(), /now lost until the link recovers instead of for 40 s\.$/u);
  });

  it('waits longer for a failover only if a cable leads around the failure, and says that none came', async () => {
    const outage = (failure) => (/core|left/u.test(failure) ? Infinity : 0);
    const { report, runs } = await runModeledReview({ old: { outage }, new: { outage } }, { kinds: ['black-hole'] });
    const long = runs.filter(({ draft }) => draft.timeline?.[0]?.for === '330s').flatMap(({ failures }) => failures);
    assert.deepEqual([report.outcome, long], ['pass', [CORE, CORE]]);
    assert.match(report.coverage.join(), /Neither lab failed over within 330 s in black-hole core,/u);
  });

  it('does not call two outages equal if the longer failure has no result', async () => {
    const model = {
      outage: only(CORE, Infinity),
      report: (_failures, _name, { timeline }) =>
        timeline?.[0]?.for === '330s' ? { host: { outcome: 'invalid' }, ...inconclusive('the host stalled') } : {},
    };
    const { report } = await runModeledReview({ old: model, new: model }, { kinds: ['black-hole'] });
    assert.equal(report.outcome, 'inconclusive');
    assert.match(report.headline, /whether the outage in black-hole core is permanent/u);
    assert.doesNotMatch(report.coverage.join(), /Neither lab failed over/u);
  });

  it('searches the worst moment in both labs, and then also for the flows that a permanent outage hides', async () => {
    const signal = 'ipv4.reaches["h1","h2"]';
    const lab = {
      ...THREE_HOSTS,
      outage: only('node-stop r3', Infinity),
      isSpared: (from, to) => ![from, to].includes('h3'),
      lateEvents: (failure) =>
        failure === 'node-stop r3'
          ? [false, true].map((value, i) => ({ t: 5e9 + i * 3e9, type: 'signal', signal, value }))
          : [],
    };
    const { runs } = await runModeledReview({ old: lab, new: lab }, { kinds: ['node-stop'], moments: 1 });
    const listSearches = (side, failure) =>
      runs
        .filter((run) => run.side === side && run.failures[0] === failure && run.draft.searchesWorstCase)
        .map(({ draft }) => draft.measure.failure.time.includes('h3'));
    for (const side of ['old', 'new'])
      assert.deepEqual(
        [listSearches(side, 'node-stop r2'), listSearches(side, 'node-stop r3')],
        [[true], [true, false]],
      );
  });

  for (const [newMs, expected] of [
    [41_000, [true, false, false, false]],
    [6000, [true, true, true, true]],
  ] as const) {
    it(`confirms ${newMs} ms instead of 3 s ${expected[1] ? 'with' : 'without'} further searches, if the moment makes 2 s of difference`, async () => {
      const labs = { old: { outage: only(CORE, 3000) }, new: { outage: only(CORE, newMs) } };
      for (const lab of Object.values(labs)) lab.momentRangeMs = 2000;
      const { report, runs } = await runModeledReview(labs, { kinds: ['black-hole'], moments: 1 });
      const own = runs.filter(({ side, failures }) => side === 'old' && failures[0] === CORE);
      assert.deepEqual([report.outcome, own.map(({ draft }) => draft.searchesWorstCase === true)], ['fail', expected]);
    });
  }

  it('passes with an improvement', async () => {
    const { report, sentences } = await runModeledReview({
      old: { outage: only(CORE, Infinity) },
      new: { outage: only(CORE, 2000) },
    });
    assert.equal(report.outcome, 'pass');
    assert.match(sentences[0], /now lost for 2 s instead of until the link recovers/);
    assert.equal(report.headline, 'Found 1 improvement and no regression in 15 failures.');
  });

  it('finds no difference in timer phase and equal-cost paths, even if the sides have different seeds', async () => {
    const outage = (failure, chance) =>
      failure === CORE
        ? 30_000 + 10_000 * chance
        : failure === 'black-hole up' && chance < 0.5
          ? 20_000 + 20_000 * chance
          : 0;
    for (let seed = 1; seed <= 20; seed++) {
      const { report } = await runModeledReview(
        { old: { outage }, new: { outage } },
        { seeds: { old: seed, new: 100 + seed } },
      );
      assert.deepEqual([report.outcome, report.differences], ['pass', []], `seed ${seed}`);
    }
  });

  it('confirms an outage that only half of the seeds show', async () => {
    const outage = only(CORE, (chance) => (chance < 0.5 ? 35_000 : 0));
    const { report } = await runModeledReview({ old: {}, new: { outage } }, { moments: 6 });
    assert.equal(report.outcome, 'fail');
    assert.ok(report.differences[0].rounds > 7);
  });

  it('is inconclusive if an outage is too rare to confirm', async () => {
    let count = 0;
    const { report, countSamples } = await runModeledReview({
      old: {},
      new: { outage: only(CORE, () => (count++ === 0 ? 9000 : 0)) },
    });
    assert.equal(report.outcome, 'inconclusive');
    assert.match(report.undecided[0], /now lost for 9 s.*24 rounds did not rule out chance/);
    assert.equal(countSamples(CORE), 24);
  });

  for (const side of ['old', 'new']) {
    it(`is inconclusive if a signal of the ${side} lab is unknown`, async () => {
      const { report } = await runModeledReview({ old: {}, new: {}, [side]: { outage: only(CORE, 'unknown') } });
      assert.equal(report.outcome, 'inconclusive');
      assert.match(
        report.undecided[0],
        new RegExp(`unknown whether traffic from h1 to h2 was lost in the ${side} lab`),
      );
    });

    it(`reports it as a finding if the first run of the ${side} lab fails`, async () => {
      const broken = { report: () => ({ verdict: { outcome: 'fail', judgement: 'r1 did not start', details: [] } }) };
      const { report } = await runModeledReview({ old: {}, new: {}, [side]: broken });
      assert.equal(report.outcome, 'fail');
      assert.deepEqual(report.labProblems, [
        {
          sentence: `The ${side} lab never became ready: r1 did not start.`,
          details: [],
          reportFile: `${side}-startup/report.html`,
        },
      ]);
    });
  }

  it('fails if a daemon of the new lab exits when it starts', async () => {
    const events = [{ t: -1, type: 'service-exited', node: 'r1', service: 'keepalived', code: 2, signal: null }];
    for (const endReason of ['completed', 'lab-failed']) {
      const broken = { events, report: () => ({ ...inconclusive('keepalived exited'), run: { endReason } }) };
      const { report } = await runModeledReview({ old: {}, new: broken });
      assert.deepEqual(
        [report.outcome, report.headline],
        ['fail', 'The new lab never became ready: keepalived exited.'],
      );
    }
  });

  it('is inconclusive like a run if a setup command fails or the lab cannot start', async () => {
    const message = 'ip route add 10.5.0.0/24 via 10.77.0.1: exit code 2: Nexthop has invalid gateway';
    const events = [{ t: -1, type: 'notice', node: 'h2', key: 'exec', message }];
    for (const endReason of ['completed', 'lab-failed']) {
      const broken = { events, report: () => ({ ...inconclusive('no route'), run: { endReason } }) };
      const { report } = await runModeledReview({ old: {}, new: broken });
      assert.deepEqual(
        [report.outcome, report.headline],
        ['inconclusive', 'The new lab gives no result without failures: no route (see new-startup/report.html).'],
      );
    }
  });

  for (const [signal, before, after, expected] of [
    ['database.in-sync', true, false, 'a database replica is now out of sync'],
    ['cluster.quorate', 5, 4, 'the number of cluster members with quorum is now below 5'],
    ['ospf.neighbors', 3, 2, 'the number of OSPF adjacencies is now below 3'],
  ] as const) {
    it(`reports that ${expected}`, async () => {
      const withValue = (value) => ({ events: [{ t: -1, type: 'signal', signal, value }] });
      const { sentences } = await runModeledReview({ old: withValue(before), new: withValue(after) });
      assert.deepEqual(sentences, [`Without any failure, ${expected}.`]);
    });
  }

  it('reports a backup path that drops only large packets', async () => {
    const { sentences } = await runModeledReview({ old: {}, new: { largeOutage: only(CORE, Infinity) } });
    assert.deepEqual(sentences, [
      'When link core fails silently, traffic with large packets from h1 to h2 is now lost until the link recovers. Before, it was not.',
    ]);
  });

  it('says for how long an outage continues after the failure', async () => {
    const { sentences } = await runModeledReview({ old: {}, new: { outage: only(CORE, Infinity), overrunMs: 11_000 } });
    assert.deepEqual(sentences, [
      'When link core fails silently, traffic from h1 to h2 is now lost until 11 s after the link recovers. Before, it was not.',
    ]);
  });

  it('lists changed addresses and versions', async () => {
    const withFrr = (frr: string) => () => ({ run: { endReason: 'completed', versions: { frr }, build: {} } });
    const { report } = await runModeledReview({
      old: { report: withFrr('8.4') },
      new: { report: withFrr('10.3'), addresses: { h1: '10.0.1.10/24', h2: '10.0.2.11/24' } },
    });
    assert.deepEqual(report.changes, [
      'Node h2 no longer has 10.0.2.10/24, and now has 10.0.2.11/24.',
      'The version of frr changed from 8.4 to 10.3.',
    ]);
  });

  it('does not blame a lab for a run that is inconclusive for another reason', async () => {
    const { report } = await runModeledReview({
      old: {},
      new: { report: () => inconclusive('a setting was ignored') },
    });
    assert.deepEqual([report.outcome, report.labProblems], ['inconclusive', []]);
  });

  it('is inconclusive if a fault had no effect on both sides', async () => {
    const lab = { report: (failures) => (failures.includes(CORE) ? inconclusive('the fault was not injected') : {}) };
    const { report } = await runModeledReview({ old: lab, new: lab });
    assert.deepEqual(report.undecided, [
      'When link core fails silently, a run of the new lab has no result: the fault was not injected (and 1 similar problem).',
    ]);
  });

  it('is inconclusive if no traffic works on either side', async () => {
    const { report } = await runModeledReview({ old: { isBroken: true }, new: { isBroken: true } });
    assert.deepEqual(
      [report.outcome, report.headline],
      ['inconclusive', 'No failure was tried, because no test traffic gets through without failures.'],
    );
  });

  it('reports traffic that no longer works once, and not for every failure', async () => {
    const { sentences } = await runModeledReview({ old: {}, new: { isBroken: true } });
    assert.deepEqual(sentences, ['Without any failure, traffic from h1 to h2 is now lost.']);
  });

  it('follows a flow that loses some packets even without failures', async () => {
    const { report, sentences } = await runModeledReview({
      old: { isLossy: true },
      new: { isLossy: true, outage: only(CORE, Infinity) },
    });
    assert.match(
      sentences.join(),
      /^When link core fails silently, traffic from h1 to h2 is now lost until the link recovers/,
    );
    assert.deepEqual([sentences.length, report.undecided], [1, []]);
  });

  it('does not pass a change that could not be applied', async () => {
    const { report } = await runModeledReview({ old: {}, new: {} }, { untestedChanges: ['Not tested.'] });
    assert.deepEqual([report.outcome, report.headline], ['inconclusive', 'Not tested.']);
  });

  it('finds the failure that causes a crash', async () => {
    const check = { name: 'no program crashes', outcome: 'fail', observed: 'r1: ospfd exited', budget: [] };
    const crash = { verdict: { outcome: 'fail', checks: 'fail' }, checks: [check] };
    const { sentences } = await runModeledReview({
      old: {},
      new: { report: (failures) => (failures.includes(CORE) ? crash : {}) },
    });
    assert.equal(sentences.length, 1);
    assert.match(
      sentences[0],
      /^When link core fails silently, the check "no program crashes" is now failing .*ospfd exited/,
    );
  });

  it('reports a lab that no longer returns to its state', async () => {
    const { report, sentences, countSamples } = await runModeledReview({ old: {}, new: { lasting: [CORE] } });
    assert.deepEqual(sentences, [
      'After link core recovers from a silent failure, the lab is now left with other routes or roles (an address or a route differs).',
    ]);
    assert.deepEqual(report.undecided, []);
    assert.equal(countSamples('node-stop r3'), 2);
  });

  it('tries one failure in each run, and gives all runs of a side and round the same past', async () => {
    const { runs } = await runModeledReview({ old: {}, new: {} });
    const pasts = runs.slice(2).map(({ side, draft: { timeline, observe, probes, ready, sweep } }) => {
      assert.ok(timeline.length <= 1);
      return JSON.stringify([side, observe, probes, ready, sweep]);
    });
    assert.deepEqual([pasts.length, new Set(pasts).size], [2 * 2 * 16, 2 * 2]);
  });

  it('announces a difference before it has tried the other failures, and after a run from boot', async () => {
    const { runs, announced } = await runModeledReview({
      old: { outage: only(CORE, 1000) },
      new: { outage: only(CORE, Infinity) },
    });
    const [{ line, runCount }] = announced;
    assert.equal(announced.length, 1);
    assert.match(
      line,
      /^found a regression: When link core fails silently, .* until the link recovers instead of for 1 s/,
    );
    const { side, failures, draft } = runs[runCount - 1];
    assert.deepEqual([side, failures, draft.startsFromBoot], ['new', [CORE], true]);
    assert.equal(runs.filter((run) => run.draft.startsFromBoot).length, 1);
    assert.ok(new Set(runs.slice(0, runCount).flatMap((run) => run.failures)).size <= 6);
  });

  describe('whose routes differ', () => {
    const options = { kinds: ['black-hole'], moments: 1 };
    const [direct, detour] = [routedLab(() => false), routedLab(() => true)];

    it('confirms all differences that the routes explain with three more runs of each side', async () => {
      const { report, runs, countSamples } = await runModeledReview({ old: direct, new: detour }, options);
      assert.deepEqual(report.differences.map((each) => `${each.case} ${each.change}`).sort(), [
        'black-hole core better',
        'black-hole down worse',
        'black-hole up worse',
      ]);
      assert.deepEqual(
        ['core', 'up', 'down'].map((link) => countSamples(`black-hole ${link}`)),
        [1, 1, 1],
      );
      assert.equal(runs.filter(({ draft }) => draft.recovery === '1s').length, 6);
    });

    it('repeats a failure that has an effect which the routes do not explain', async () => {
      const outage = (failure, ...rest) => (failure === 'black-hole core' ? 5000 : detour.outage(failure, ...rest));
      const { countSamples } = await runModeledReview({ old: direct, new: { ...detour, outage } }, options);
      assert.deepEqual(
        ['core', 'up'].map((link) => countSamples(`black-hole ${link}`)),
        [4, 1],
      );
    });

    it('finds no difference if the seed decides the routes of both sides', async () => {
      const labs = { old: routedLab((seed) => seed % 3 === 2), new: routedLab((seed) => seed % 3 !== 0) };
      assert.deepEqual((await runModeledReview(labs, options)).report.differences, []);
    });
  });

  describe('with equal-cost paths', () => {
    const sometimes = (seed) => seed % 5 === 0;
    const withOutage = (slow, ms) => equalCostLab(sometimes, (failure) => (failure === slow ? ms : 3000));
    const old = withOutage('none', 0);

    it('confirms a longer silent failure of a link that the flows use in few rounds', async () => {
      const { report } = await runModeledReview({ old, new: withOutage('black-hole up', 9000) });
      assert.deepEqual([report.outcome, report.differences.map((each) => each.case)], ['fail', ['black-hole up']]);
    });

    for (const failure of ['carrier-loss up', 'node-stop r3']) {
      it(`does not pass a longer outage in '${failure}'`, async () => {
        const { report } = await runModeledReview({ old, new: withOutage(failure, 9000) });
        assert.match(report.undecided.join(), /lost for 9 s instead of 3 s/);
      });
    }

    it('does not pass a longer outage if silent failures are not tried', async () => {
      const events = [{ t: 0, type: 'notice', key: FLOW_SPREAD_KEY, message: 'all flows take one path' }];
      const models = { old: { ...old, events }, new: { ...withOutage('carrier-loss up', 9000), events } };
      assert.equal((await runModeledReview(models, { kinds: ['carrier-loss'] })).report.outcome, 'inconclusive');
    });

    it('says that the flows have used a link too rarely to confirm its regression', async () => {
      const withRareOutage = (ms) =>
        equalCostLab(
          (seed) => seed % 12 === 4,
          () => ms,
        );
      const models = { old: withRareOutage(3000), new: withRareOutage(9000) };
      const { report } = await runModeledReview(models, { kinds: ['black-hole'] });
      assert.match(
        report.undecided[0],
        /24 rounds did not rule out chance. The flows used that link in only 2 of them/,
      );
    });

    it('passes equal labs as soon as the flows have used each link', async () => {
      const { report, countSamples } = await runModeledReview({ old, new: old });
      assert.deepEqual(
        [report.outcome, countSamples('black-hole up'), countSamples('black-hole core')],
        ['pass', 5, 2],
      );
    });

    it('finds a single point of failure in an audit', async () => {
      const { report } = await runModeledReview({ new: withOutage('black-hole up', Infinity) });
      assert.equal(report.failures.find((each) => each.case === 'black-hole up').severity, 'single-point');
    });

    it('is inconclusive if the flows never use a link', async () => {
      const lab = equalCostLab(() => false, Number);
      for (const models of [{ old: lab, new: lab }, { new: lab }]) {
        const { report } = await runModeledReview(models);
        assert.equal(report.outcome, 'inconclusive');
        assert.match(report.headline, /^No flow lost a packet in a silent failure of link up and link down,/);
      }
    });
  });

  it('needs more rounds for a prediction after earlier ones were wrong', async () => {
    let count = 0;
    const outage = (failure) => (failure === CORE || (failure === 'black-hole left' && count++ === 0) ? 9000 : 0);
    const { report, countSamples } = await runModeledReview({ old: {}, new: { outage } });
    assert.deepEqual([countSamples(CORE), report.differences[0].effects[0].pValue], [5, 1 / 256]);
  });

  it('lists a rare outage as an open question, without further rounds, if the review fails anyway', async () => {
    let count = 0;
    const outage = (failure) => (failure === CORE || (failure === 'node-stop r3' && count++ === 0) ? 9000 : 0);
    const { report, countSamples } = await runModeledReview({ old: {}, new: { outage } });
    assert.deepEqual([report.outcome, countSamples('node-stop r3')], ['fail', 3]);
    assert.match(report.undecided.join(), /^When node r3 is powered off, .* 3 rounds did not rule out chance\.$/);
  });

  it('makes the same runs and the same report in whichever order the runs end', async () => {
    const outage = (failure, chance) => (failure.startsWith('black-hole') && chance < 0.5 ? 9000 : 0);
    const labs = { old: { outage }, new: { outage: (...args) => (args[0] === CORE ? 40_000 : outage(...args)) } };
    const results = [];
    for (const isLastFirst of [false, true]) {
      const { runs, report } = await runModeledReview(labs, { seeds: { old: 1, new: 2 }, isLastFirst });
      results.push([runs.map((run) => JSON.stringify(run)).sort(), report]);
    }
    assert.deepEqual(results[0], results[1]);
  });

  for (const [title, side, fromBoot] of [
    ['a regression', 'new', 0],
    ['a regression', 'new', 'unknown'],
    ['an improvement', 'old', 0],
  ] as const) {
    it(`is inconclusive if ${title} has the outage ${fromBoot} in a run from boot`, async () => {
      const outage = only(CORE, (_chance, startsFromBoot) => (startsFromBoot ? fromBoot : 9000));
      const { report, announced } = await runModeledReview({ old: {}, new: {}, [side]: { outage } });
      assert.deepEqual([report.outcome, report.differences, announced], ['inconclusive', [], []]);
      assert.match(report.headline, /^When link core fails silently, .* However, a run from boot disagrees/);
    });
  }

  it('tries pairs, except a link together with its own node', async () => {
    const pair = 'black-hole core + black-hole up';
    const { sentences, runs } = await runModeledReview(
      { old: {}, new: { outage: only(pair, Infinity) } },
      { depth: 2 },
    );
    assert.match(
      sentences.join(),
      /^When link core fails silently and link up fails silently, .* until both recover\. Before, it was not\.$/,
    );
    const tried = new Set(runs.flatMap(({ failures }) => failures));
    assert.equal(tried.size, 15 + 105 - 5 - 20);
    assert.ok(!tried.has('black-hole core + node-stop r1'));
  });

  describe('with other nodes and links', () => {
    it('compares a renamed node and link as usual', async () => {
      const { core, ...others } = LINKS;
      const links = {
        ...others,
        trunk: core,
        right: ['server:eth1', 'r2:eth1'],
        up: ['r1:eth3', 'r9:eth1'],
        down: ['r9:eth2', 'r2:eth3'],
      };
      const addresses = { h1: '10.0.1.10/24', server: '10.0.2.10/24' };
      const { report, sentences } = await runModeledReview({
        old: { outage: only(CORE, 300) },
        new: { links, addresses, outage: only('black-hole trunk', 5000) },
      });
      assert.deepEqual(report.changes.toSorted(), [
        'Link core was renamed to trunk.',
        'Node h2 was renamed to server.',
        'Node r3 was renamed to r9.',
      ]);
      assert.deepEqual(sentences, [
        'When link trunk fails silently, traffic from h1 to server is now lost for 5 s instead of 0.3 s.',
      ]);
    });

    for (const [outageMs, outcome] of [
      [35_000, 'pass'],
      [50_000, 'fail'],
      [Infinity, 'fail'],
    ] as const) {
      it(`gives "${outcome}" if an added link causes ${outageMs} ms of outage, where the old links caused 35 s`, async () => {
        const { report } = await runModeledReview({
          old: { outage: only(CORE, 35_000) },
          new: {
            links: { ...LINKS, extra: ['r1:eth4', 'r2:eth4'] },
            outage: (failure) => ({ [CORE]: 35_000, 'black-hole extra': outageMs })[failure] ?? 0,
          },
        });
        assert.equal(report.outcome, outcome);
        assert.match(report.changes[0], /^Link extra was added\. Its failure interrupts 2 flows/);
      });
    }

    it('passes with a removed endpoint only if that is allowed', async () => {
      const old = THREE_HOSTS;
      const { report } = await runModeledReview({ old, new: {} });
      assert.equal(report.outcome, 'inconclusive');
      assert.deepEqual(report.changes, ['Node h3 was removed.', 'Link third was removed.']);
      assert.equal((await runModeledReview({ old, new: {} }, { allowsRemovedNodes: true })).report.outcome, 'pass');
    });

    it('keeps sending traffic to a host that has become a router', async () => {
      const { review } = await runModeledReview({ old: THREE_HOSTS, new: { ...THREE_HOSTS, routers: ['h3'] } });
      assert.equal(review.followed.length, 6);
    });

    it('uses the routers as endpoints if the labs share only one host', async () => {
      const routers = { r1: '10.0.1.1/24', r2: '10.0.2.1/24' };
      const { review } = await runModeledReview({
        old: { addresses: { ...routers, h1: '10.0.1.10/24' } },
        new: { addresses: { ...routers, h1: '10.0.1.10/24', h2: '10.0.2.10/24' } },
      });
      assert.deepEqual(review.setup.traffic.endpoints.map(({ node }) => node.name).sort(), ['h1', 'r1', 'r2']);
    });

    it('fails if an endpoint has lost its address', async () => {
      const { report } = await runModeledReview({ old: {}, new: { addresses: { h1: '10.0.1.10/24' } } });
      assert.deepEqual(
        [report.outcome, report.headline],
        ['fail', 'Node h2 no longer has the address 10.0.2.10 or a replacement, so traffic to it is lost.'],
      );
    });

    it('names both nodes that have the same address', async () => {
      const addresses = { h1: '10.0.1.10/24', h2: '10.0.1.10/24' };
      const { report } = await runModeledReview({ old: {}, new: { addresses } });
      assert.equal(report.headline, 'Address 10.0.1.10 is now on h1 and h2. Before, it was only on h1.');
    });

    it('lists a new note once for all its nodes, and not a note whose node was renamed', async () => {
      const notice = (node, message) => ({ t: 0, type: 'notice', node, key: 'exec', message });
      const added = ['r1', 'r2'].map((node) => notice(node, 'no such file (a.conf)'));
      const links = { ...LINKS, up: ['r1:eth3', 'edge-3:eth1'], down: ['edge-3:eth2', 'r2:eth3'] };
      const { report } = await runModeledReview({
        old: { events: [notice('r3', 'r3 is slow'), notice('r1', 'no such file (b.conf)')] },
        new: { links, events: [notice('edge-3', 'edge-3 is slow'), ...added] },
      });
      assert.deepEqual(report.changes, [
        'Node r3 was renamed to edge-3.',
        'New note: r1 and r2 exec: no such file (a.conf)',
      ]);
    });
  });

  describe('with a scenario of the user', () => {
    const scenarios = [{ label: 'mine', source: { name: 'mine' } }];
    const measuring = (measure: object) => ({
      report: (_failures, name) =>
        name === 'mine' ? { measures: [{ name: 'm', unit: '', notes: [], ...measure }] } : {},
    });

    const reporting = (parts: object) => ({ report: (_failures, name) => (name === 'mine' ? parts : {}) });

    it('reports a check that fails in both labs, and now for longer', async () => {
      const failing = (toMs: number) =>
        reporting({
          checks: [{ name: 'up', outcome: 'fail', observed: '', budget: [], violations: [{ fromMs: 0, toMs }] }],
        });
      const { report, sentences } = await runModeledReview({ old: failing(1000), new: failing(9000) }, { scenarios });
      assert.deepEqual(sentences, ['In scenario mine, the check "up" is now violated for 9 s instead of 1 s.']);
      assert.ok(report.coverage.includes('Both labs fail the check "up" (scenario mine).'));
    });

    describe('whose measure has a resolution of 0.5 s', () => {
      const coarse = (getValue) => ({
        report: (...args) =>
          measuring({ value: getValue(), unit: 's', better: 'lower', resolution: 0.5 }).report(...args),
      });
      const review = (before, after) =>
        runModeledReview(
          { old: coarse(before), new: coarse(after) },
          { scenarios, tolerance: 0.1, kinds: ['node-stop'] },
        );

      for (const [value, outcome, rounds, text] of [
        [0.8, 'pass', 2, /no difference/],
        [1, 'pass', 2, /unnoticed in the measure m \(scenario mine, resolution of 500 ms\)/],
        [1.1, 'pass', 2, /no difference/],
        [1.2, 'inconclusive', 4, /now 1.2 s instead of 1 s\. Its resolution of 500 ms can explain that/],
        [1.7, 'fail', 4, /1 regression/],
      ] as const) {
        it(`gives "${outcome}" if it goes from 1 s to ${value} s`, async () => {
          const { report, countSamples } = await review(
            () => 1,
            () => value,
          );
          assert.deepEqual([report.outcome, countSamples('scenario mine')], [outcome, rounds]);
          assert.match([report.headline, ...report.coverage].join(), text);
        });
      }

      it('passes equal labs whose values are a sample apart by chance', async () => {
        const random = createRandomStream(1, 'samples');
        const getValue = () => (uniform(random) < 0.5 ? 1 : 1.5);
        for (let i = 0; i < 20; i++) assert.equal((await review(getValue, getValue)).report.outcome, 'pass');
      });
    });

    it('reports a state that is no longer reached', async () => {
      const [old, next] = ['reached', 'not-reached'].map((outcome) =>
        reporting({ reached: [{ name: 'up', outcome }] }),
      );
      const { sentences } = await runModeledReview({ old, new: next }, { scenarios });
      assert.deepEqual(sentences, ['In scenario mine, the state "up" is now missed.']);
    });

    for (const [title, before, after, outcome, sentence] of [
      ['a higher outage', { value: 2, unit: 's', better: 'lower' }, { value: 4 }, 'fail', /is now 4 s instead of 2 s/],
      [
        'an availability that falls from 99 % to 91 %',
        { value: 99, unit: '%', better: 'higher' },
        { value: 91 },
        'fail',
        /now 91 % instead of 99 %/,
      ],
      ['a higher throughput', { value: 10, better: 'higher' }, { value: 20 }, 'pass', /now 20 instead of 10/],
      ['another text', { value: 'r1' }, { value: 'r2' }, 'fail', /the measure m is now r2/],
      [
        'the latency of a probe that lost packets',
        { value: 2, better: 'lower', status: 'exact', answered: 0.9 },
        { value: 9 },
        'fail',
        /now 9 instead of 2/,
      ],
      [
        'a partly observed latency',
        { value: 2, better: 'lower', answered: 0.9 },
        { status: 'partial' },
        'inconclusive',
        /^$/,
      ],
      [
        'a convergence that no longer loses packets',
        { value: 2, unit: 's', better: 'lower' },
        { value: null, unit: '', status: 'no-change' },
        'pass',
        /now 0 m?s instead of 2 s/,
      ],
      ['a lower bound', { value: 2, better: 'lower' }, { status: 'partial' }, 'inconclusive', /^$/],
    ] as const) {
      it(`gives "${outcome}" for ${title}`, async () => {
        const { report, sentences } = await runModeledReview(
          { old: measuring(before), new: measuring({ ...before, ...after }) },
          { scenarios },
        );
        assert.equal(report.outcome, outcome);
        assert.match(sentences.join(), sentence);
      });
    }
  });
});

describe('an audit of one lab @slow', () => {
  const outage = (failure: string) =>
    /left|right|r1|r2/.test(failure) || /core \+ .* (up|down|r3)/.test(failure)
      ? Infinity
      : failure === CORE
        ? 4000
        : 0;

  it('lists single points of failure first, and the only link of a host separately', async () => {
    const { report, saved } = await runModeledReview({ new: { outage } });
    const bySeverity = (severity) =>
      report.failures.filter((each) => each.severity === severity).map((each) => each.case);
    assert.deepEqual([report.outcome, report.headline], ['fail', 'Found 2 single points of failure.']);
    assert.deepEqual(
      report.failures.slice(0, 3).map((each) => [each.case, each.outage]),
      [
        ['node-stop r1', 'permanent'],
        ['node-stop r2', 'permanent'],
        [CORE, 4000],
      ],
    );
    assert.deepEqual(bySeverity('access'), [
      'carrier-loss left',
      'black-hole left',
      'carrier-loss right',
      'black-hole right',
    ]);
    assert.deepEqual([...saved.keys()], ['failure-1', 'failure-2']);
  });

  for (const [largeMs, expected] of [
    [4000, 'traffic from h1 to h2 is lost for 3 s'],
    [Infinity, 'traffic with large packets from h1 to h2 is lost until the link recovers'],
  ] as const) {
    it(`names the right flow if small packets are lost for 3 s and large ones for ${largeMs} ms`, async () => {
      const { report } = await runModeledReview({
        new: { outage: only(CORE, 3000), largeOutage: only(CORE, largeMs) },
      });
      assert.ok(report.failures[0].sentence.startsWith(`When link core fails silently, ${expected}.`));
    });
  }

  it('fails if a flow goes down for good shortly before the recovery ends, and saves a scenario that fails', async () => {
    const events = [{ t: 82e9, type: 'signal', signal: 'ipv4.reaches["h1","h2"]', value: false }];
    const { report, saved } = await runModeledReview(
      { new: { lateEvents: () => events } },
      { kinds: ['black-hole'], recoveryMs: 20_000 },
    );
    assert.deepEqual([report.outcome, report.failures[0].severity], ['fail', 'no-recovery']);
    assert.match(report.failures[0].sentence, /traffic from h1 to h2 is lost even 20 s later/);
    assert.deepEqual(saved.get('failure-1').expect[0].budget, { total: '2250ms' });
  });

  it('ends the recovery of a BGP lab early, and does not take an outage at that end for a permanent one', async () => {
    const timers = [{ name: 'hold', valueNs: 9e9 }];
    const signal = (afterS, value) => ({
      t: (34.5 + afterS) * 1e9,
      type: 'signal',
      signal: 'ipv4.reaches["h1","h2"]',
      value,
    });
    const model = {
      events: [{ t: 0, type: 'routing-timers', node: 'r1', protocol: 'bgp', timers }],
      lateEvents: (failure) => (failure === CORE ? [signal(17, false), signal(19, true), signal(22, false)] : []),
    };
    const options = { kinds: ['black-hole'], holdMs: undefined, moments: 1 };
    const { report, runs } = await runModeledReview({ new: model }, options);
    assert.deepEqual(runs.at(-1).draft.recovery, {
      until: ['state.restored', 'ipv4.reaches["h1","h2"]', 'ipv4.reaches["h2","h1"]'],
      hold: '24s',
      'at-most': '73s',
    });
    assert.deepEqual([report.outcome, report.failures[0].repairMs], ['pass', 2000]);
    const chosen = await runModeledReview({ new: model }, { ...options, recoveryMs: 70_000 });
    assert.equal(chosen.runs.at(-1).draft.recovery, '73s');
  });

  it('does not claim "no outage" for a failure that stops an end of every flow', async () => {
    for (const [lab, expected] of [
      [{}, ['node-stop h1', 'node-stop h2']],
      [THREE_HOSTS, []],
    ]) {
      const { report, topology } = await runModeledReview({ new: lab }, { kinds: ['node-stop'] });
      const unjudged = report.failures.filter(({ isUnjudged }) => isUnjudged).map((each) => each.case);
      assert.deepEqual([report.outcome, unjudged], ['pass', expected]);
      assert.equal(
        renderReviewComment(describeReview(report, topology)).match(/^\| node-stop.*not judged/gimu)?.length ?? 0,
        expected.length,
      );
    }
  });

  it('measures a failover that takes longer than the failure, instead of calling it a single point of failure', async () => {
    const { report } = await runModeledReview({ new: { outage: only(CORE, 90_000) } }, { holdMs: 30_000 });
    assert.deepEqual([report.outcome, report.failures[0].outage], ['pass', 90_000]);
  });

  it('measures a failover that takes longer than the failure only with a later seed', async () => {
    const outage = (failure, _chance, _fromBoot, seed) => (failure !== CORE ? 0 : seed === 2 ? 90_000 : 20_000);
    const { report } = await runModeledReview({ new: { outage } }, { holdMs: 30_000, kinds: ['black-hole'] });
    assert.deepEqual([report.outcome, report.failures[0].outage], ['pass', 90_000]);
  });

  it('measures a brief outage that starts just before the end of the failure', async () => {
    const signal = 'ipv4.reaches["h1","h2"]';
    const events = [false, true].map((value, i) => ({ t: 30.5e9 + i * 6e9, type: 'signal', signal, value }));
    const model = { lateEvents: (failure) => (failure === CORE ? events : []) };
    const { report } = await runModeledReview({ new: model }, { holdMs: 30_000, kinds: ['black-hole'] });
    assert.deepEqual([report.outcome, report.failures[0].outage], ['pass', 6000]);
  });

  for (const [model, outcome, expected] of [
    [{ outage: only(CORE, 400) }, 'pass', /no outage over the limit of 1 s in 5 failures\. The longest .* 400 ms/u],
    [{ outage: only(CORE, 2000) }, 'fail', /^Found 1 failure over the limit of 1 s\. The longest .* 2 s/u],
    [{ repairOutage: only(CORE, 3000) }, 'fail', /^Found 1 failure over the limit of 1 s\. The longest .* 3 s/u],
    [{ outage: only('black-hole left', Infinity), overrunMs: 5000 }, 'pass', /except for 1 access link/u],
  ] as const) {
    it(`gives "${outcome}" for a limit if the headline matches ${expected.source}`, async () => {
      const { report, saved } = await runModeledReview({ new: model }, { maxOutageMs: 1000, kinds: ['black-hole'] });
      assert.equal(report.outcome, outcome);
      assert.match(report.headline, expected);
      assert.deepEqual(saved.get('failure-1')?.expect[0].budget, outcome === 'fail' ? { total: '1s' } : undefined);
    });
  }

  it('does not try a longer failure for a slow failover, if another outage of it is permanent', async () => {
    const model = { outage: only(CORE, Infinity), largeOutage: only(CORE, 40_000) };
    const { report, runs } = await runModeledReview({ new: model }, { kinds: ['black-hole'], holdMs: 30_000 });
    assert.equal(report.failures[0].severity, 'single-point');
    assert.deepEqual([...new Set(runs.flatMap(({ draft }) => draft.timeline?.[0]?.for ?? []))], ['30s', '330s']);
  });

  it('shows the longest outage of other nodes for an access link, in its cell and in the diagram', async () => {
    const outagesMs = { 'black-hole third toward h3': 200, 'black-hole third toward r3': Infinity };
    const isOwn = (from, to) => [from, to].includes('h3');
    const model = {
      ...THREE_HOSTS,
      outage: (failure) => outagesMs[failure] ?? 0,
      isSpared: (from, to, failure) => outagesMs[failure] === Infinity && !isOwn(from, to),
      // In the second direction, a flow between the other hosts is also lost after the repair.
      lateEvents: (failure) =>
        outagesMs[failure] === Infinity
          ? [false, true].map((value, i) => ({
              t: 70e9 + i * 2e9,
              type: 'signal',
              signal: 'ipv4.reaches["h1","h2"]',
              value,
            }))
          : [],
    };
    const { report, topology } = await runModeledReview({ new: model }, { kinds: ['one-way-loss'] });
    const page = describeReview(report, topology);
    assert.match(renderReviewComment(page), /^\| third .*2 s on repair.* 50 %/mu);
    assert.match(
      JSON.stringify(page),
      /class=\\"medium\\"><title>[^<]*traffic from h1 to h2 is lost for 2 s\. This access link also cuts off h3/u,
    );
  });

  const route = (t: number, via: string[]) => ({
    t,
    type: 'inventory',
    node: 'r1',
    routes: [{ table: 10, prefix: '10.0.2.0/24', via }],
  });
  for (const [title, finalHops, isLost] of [
    ['stays away', ['eth2'], true],
    ['returns', ['eth2', 'eth3'], false],
    ['is replaced', ['eth2', 'eth4'], false],
    ['is withdrawn with its route', [], false],
  ] as const) {
    it(`${isLost ? 'warns' : 'does not warn'} if an equal-cost next hop ${title} after the repair`, async () => {
      const lateEvents = (failure) =>
        failure === 'node-stop r3' ? [route(4.5e9, ['eth2']), route(66e9, [...finalHops])] : [];
      const model = { events: [route(0, ['eth2', 'eth3'])], lateEvents };
      const { report, topology } = await runModeledReview({ new: model }, { kinds: ['node-stop'], moments: 1 });
      const text = renderReviewComment(describeReview(report, topology));
      assert.deepEqual([report.outcome, report.headline.includes('Warning')], ['pass', isLost]);
      assert.match(text, isLost ? /^\| r3 \| ☑️ none †/mu : /^\| r3 \| ✅ none/mu);
      assert.equal(text.includes('the route from r1 to 10.0.2.0/24 in table 10 lacks the next hop eth3'), isLost);
    });
  }

  it('names another lasting change without a warning', async () => {
    const { report, topology } = await runModeledReview({ new: { lasting: [CORE] } }, { kinds: ['black-hole'] });
    const text = renderReviewComment(describeReview(report, topology));
    assert.match(text, /^\| black-hole core \| ✅ no outage.*an address or a route differs/mu);
  });

  it('describes a VRRP failover as the only host sees it', async () => {
    const signal = (name: string, t: number, value) => ({ t, type: 'signal', signal: name, value });
    const vrrp = { group: 1, addresses: ['10.0.0.1'], intervalMs: 1000 };
    const isMaster = (failure: string) => / (master|r1)$/u.test(failure);
    const model = {
      links: { master: ['r1:eth1', 'sw:p1'], backup: ['r2:eth1', 'sw:p2'], user: ['h1:eth1', 'sw:p3'] },
      addresses: { r1: '10.0.0.2/24', r2: '10.0.0.3/24', h1: '10.0.0.10/24' },
      events: [
        { t: 0, type: 'inventory', node: 'r1', vrrp },
        signal('vip1.holders', -1, 1),
        signal('ping1-1.answered', -1, true),
      ],
      outage: (failure) => (isMaster(failure) ? Infinity : 0),
      isSpared: (from, to) => from !== 'r1' && to !== 'r1',
      lateEvents: (failure) =>
        isMaster(failure) ? [signal('ping1-1.answered', 4.5e9, false), signal('ping1-1.answered', 7.5e9, true)] : [],
    };
    const { report } = await runModeledReview({ new: model }, { kinds: ['black-hole', 'node-stop'], moments: 1 });
    const find = (id: string) => report.failures.find((each) => each.case === id);
    for (const { severity, outage: outageMs, hitRatio } of ['black-hole master', 'node-stop r1'].map(find))
      assert.deepEqual([severity, outageMs, hitRatio], ['outage', 3000, 1]);
    assert.deepEqual([find('node-stop h1').isUnjudged, find('node-stop r2').isUnjudged], [true, undefined]);
  });

  for (const [title, getOutageMs, expectedMs] of [
    ['is too close to the limit', () => 990, 990],
    ['a run from boot has not confirmed', (_chance, startsFromBoot) => (startsFromBoot ? 0 : 2000), 2000],
  ] as const) {
    it(`shows an outage that ${title} as undecided`, async () => {
      const settings = { maxOutageMs: 1000, kinds: ['black-hole'], moments: 1 };
      const { review, topology } = await runModeledReview({ new: { outage: only(CORE, getOutageMs) } }, settings);
      for (const sample of review.cases.find(({ reviewCase }) => reviewCase.id === CORE).reviewCase.samples.new)
        for (const reading of sample.readings.values()) reading.boundsMs = [reading.value - 20, reading.value + 20];
      const report = buildReviewReport(review, {
        header: { labs: {}, command: [], startedAt: '' },
        untestedChanges: [],
      });
      assert.deepEqual([report.outcome, report.failures[0].outage], ['inconclusive', expectedMs]);
      assert.match(renderReviewComment(describeReview(report, topology)), /^\| core .*s, undecided 100 %/mu);
      assert.match(renderReviewComment(describeReview(report, topology)), /raise --rate/u);
      assert.doesNotMatch(JSON.stringify([report.headline, describeSheet(report)]), /--rate/u);
    });
  }

  it('names the versions of the daemons and of chaos on the sheet', async () => {
    const run = {
      endReason: 'completed',
      versions: { frr: '8.4.4', tini: '0.19', kernel: '7.3' },
      build: { chaos: '1.2.3' },
    };
    const { report, topology } = await runModeledReview({ new: { report: () => ({ run }) } }, { kinds: ['node-stop'] });
    const text = renderReviewComment(describeReview(report, topology));
    assert.match(text, /Versions: frr 8.4.4, kernel 7.3, chaos 1.2.3$/mu);
  });

  it('does not count the normal loss of a path as a flow that was hit', async () => {
    const model = {
      isLossy: true,
      strayLossesMs: [30_000],
      outage: only(CORE, 2000),
      isSpared: (from) => from === 'h1',
    };
    const { report } = await runModeledReview({ new: model }, { kinds: ['black-hole'] });
    assert.deepEqual([report.failures[0].case, report.failures[0].hitRatio], [CORE, 0.5]);
  });

  it('saves a scenario that fails for a flapping link from which the lab does not recover', async () => {
    const model = { outage: only('carrier-loss core', Infinity), overrunMs: Infinity };
    const { report, saved } = await runModeledReview({ new: model }, { kinds: ['flapping'], recoveryMs: 20_000 });
    const [{ during, budget }] = saved.get('failure-1').expect;
    assert.deepEqual([report.failures[0].severity, during], ['no-recovery', 'failure.end .. failure.end + 20s']);
    assert.ok(parseMs(budget.longest) < 20_000, budget.longest);
  });

  it('names the highest rate if the flows to all equal paths cannot have the chosen one', async () => {
    const lab = equalCostLab(
      () => true,
      () => 0,
    );
    await assert.rejects(runModeledReview({ new: lab }, { rate: 1000 }), { code: 'usage', hint: /at most 625\/s/u });
  });

  it('does not pass a limit that is shorter than the time between two packets', async () => {
    const { report } = await runModeledReview({ new: {} }, { kinds: ['black-hole'], rate: 10, maxOutageMs: 50 });
    assert.equal(report.outcome, 'inconclusive');
    assert.match(report.headline, /only every 100 ms/u);
  });

  it('does not present an outage as the worst case if the search leaves room for a longer one', async () => {
    const { review } = await runModeledReview({ new: { outage: only(CORE, 2000) } }, { kinds: ['black-hole'] });
    for (const sample of review.cases.find(({ reviewCase }) => reviewCase.id === CORE).reviewCase.samples.new)
      sample.search = { failure: { marginMs: 1000 } };
    const { failures, untested } = buildReviewReport(review, { header: {}, untestedChanges: [] });
    assert.match(failures[0].sentence, /cannot rule out a moment with up to 3 s\.$/u);
    assert.match(untested.join(), /The worst moment of black-hole core\./u);
  });

  it('tries more seeds for a failure that is close to the limit, until one exceeds it', async () => {
    const countSeeds = ({ runs }) =>
      new Set(runs.filter(({ failures }) => failures[0] === CORE).map(({ draft }) => draft.sweep.seeds)).size;
    const audit = (getOutageMs) =>
      runModeledReview(
        { new: { outage: (failure, _chance, _fromBoot, seed) => (failure === CORE ? getOutageMs(seed) : 0) } },
        { maxOutageMs: 1000, kinds: ['black-hole'], moments: 1 },
      );
    const results = [await audit(() => 500), await audit(() => 800), await audit((seed) => (seed === 3 ? 1200 : 800))];
    assert.deepEqual(
      results.map((result) => [result.report.outcome, countSeeds(result)]),
      [
        ['pass', 1],
        ['pass', 5],
        ['fail', 3],
      ],
    );
  });

  it('does not take a host for a router because its bridge forwards VRRP advertisements', async () => {
    const vrrp = { group: 1, addresses: ['10.0.1.254'], intervalMs: 1000 };
    const events = ['h1', 'h2'].map((node) => ({ t: 0, type: 'inventory', node, vrrp }));
    const addresses = { h1: '10.0.1.10/24', h2: '10.0.2.10/24', r1: { lo: '10.9.0.1/32' }, r2: { lo: '10.9.0.2/32' } };
    const { runs } = await runModeledReview({ new: { addresses, events } }, { kinds: ['black-hole'] });
    assert.deepEqual(runs.at(-1).draft.probes.ipv4.matrix.from, ['h1', 'h2']);
  });

  it('lets only the traffic of hosts decide, and lists that between routers', async () => {
    const addresses = { h1: '10.0.1.10/24', h2: '10.0.2.10/24', r1: { lo: '10.9.0.1/32' }, r2: { lo: '10.9.0.2/32' } };
    const model = { addresses, outage: only(CORE, Infinity), isSpared: (from) => from.startsWith('h') };
    const { report, runs } = await runModeledReview({ new: model }, { maxOutageMs: 1000 });
    assert.equal(report.outcome, 'pass');
    assert.deepEqual(
      report.failures.flatMap(({ routerSentence }) => routerSentence ?? []),
      ['When link core fails silently, traffic from r1 to r2 is lost until the link recovers.'],
    );
    assert.equal(
      runs.find(({ failures }) => failures[0] === CORE).draft.measure.failure.time,
      'not (ipv4.reaches["h1","h2"] and ipv4.reaches["h2","h1"])',
    );
    const chosen = await runModeledReview({ new: model }, { endpoints: ['h1', 'r1', 'r2'] });
    assert.equal(chosen.report.outcome, 'fail');
  });

  it('lists only the pairs whose failures are each survived alone', async () => {
    const { report } = await runModeledReview({ new: { outage } }, { depth: 2, kinds: ['black-hole'] });
    assert.deepEqual(
      report.failures.filter(({ severity }) => severity === 'double').map((each) => each.case),
      ['black-hole core + black-hole up', 'black-hole core + black-hole down'],
    );
  });

  it('is inconclusive if a run without failures has no result', async () => {
    const { report } = await runModeledReview({
      new: { report: (failures, name) => (name === 'sample' && failures.length === 0 ? inconclusive('no log') : {}) },
    });
    assert.deepEqual(
      [report.outcome, report.headline],
      ['inconclusive', 'Without any failure, a run has no result: no log.'],
    );
  });

  it('repeats one finding from boot for all findings of a seed', async () => {
    const { report, runs } = await runModeledReview({ new: { outage } }, { moments: 1 });
    assert.equal(report.headline, 'Found 2 single points of failure.');
    assert.equal(runs.filter(({ draft }) => draft.startsFromBoot).length, 1);
  });

  it('is inconclusive if a run from boot does not show a single point of failure', async () => {
    const { report } = await runModeledReview({
      new: { outage: only(CORE, (_chance, startsFromBoot) => (startsFromBoot ? 0 : Infinity)) },
    });
    assert.deepEqual([report.outcome, report.failures[0].severity], ['inconclusive', 'unknown']);
    assert.match(report.headline, /traffic from h1 to h2 is lost\. However, a run from boot disagrees/);
  });

  it('lists an unconfirmed outage over the limit once, and not as a permanent loss', async () => {
    const { report, topology } = await runModeledReview(
      { new: { outage: (failures, _chance, startsFromBoot) => (startsFromBoot || failures.length === 0 ? 0 : 2000) } },
      { maxOutageMs: 1000, kinds: ['black-hole'] },
    );
    const text = renderReviewComment(describeReview(report, topology));
    assert.match(report.undecided[0], /is lost for longer than the limit\. However/);
    assert.equal(text.match(/^#+ Open questions/gmu).length, 1);
  });

  it('is inconclusive if the effect of a failure is unknown', async () => {
    const { report } = await runModeledReview({ new: { outage: only(CORE, 'unknown') } });
    assert.deepEqual([report.outcome, report.failures[0].severity], ['inconclusive', 'unknown']);
  });
});
