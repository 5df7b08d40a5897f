import assert from 'node:assert/strict';
import { surveyLab } from '../../../../src/search/review/lab/survey.ts';

/** Surveys a lab in which one signal takes the values of `start`, and then those of `cycle` every 120 s. */
function survey(signal, start, cycle) {
  const run = (_side, { recovery }, read) => {
    const toEvents = (values, atS) => values.map((value, i) => ({ type: 'signal', t: atS * 1e9 + i, signal, value }));
    const events = toEvents(start, 2);
    for (let atS = 120; atS * 1000 < Number.parseInt(recovery); atS += 120) events.push(...toEvents(cycle, atS));
    const report = { verdict: { outcome: 'pass', details: [] }, run: { build: {} } };
    return Promise.resolve(read({ report, events, keep: () => 'report.html' }));
  };
  return surveyLab(
    { run },
    'new',
    {
      nodes: [{ name: 'r1', kind: 'linux', image: 'linux', labels: {}, env: {}, binds: [], exec: [] }],
      links: [],
      notHonoured: [],
    },
    1,
  );
}

describe('the survey of a lab', () => {
  for (const [protocol, retry, up] of [
    ['bgp', ['opensent', 'active'], 'established'],
    ['ospf', ['exstart', 'exchange'], 'full'],
    ['ospf3', ['init', 'down'], 'full'],
    ['isis', ['initializing', 'down'], 'up'],
    ['bfd', ['init', 'down'], 'up'],
  ]) {
    const signal = `${protocol}.state["r1","r2"]`;

    it(`has settled if a ${protocol} session stays down while it is retried`, async () => {
      assert.equal(Math.round((await survey(signal, [null, ...retry], retry)).settledMs), 2000);
    });

    it(`has not settled if a ${protocol} session keeps coming up and going down`, async () => {
      for (const cycle of [
        [up, ...retry],
        [...retry, up],
      ]) {
        const { reason, isFinding } = await survey(signal, [null], cycle);
        assert.deepEqual([reason, isFinding], [`${signal} still changed 1080 s after the start`, true]);
      }
    });
  }

  it('has not settled if a bridge port keeps changing its state', async () => {
    const { reason } = await survey('tree.state["sw:eth1"]', [null], ['listening', 'blocking']);
    assert.match(reason, /still changed/u);
  });
});
