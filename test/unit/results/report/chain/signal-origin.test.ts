import assert from 'node:assert/strict';
import { formatChainLines } from '../../../../../src/results/report/chain/format-chain.ts';
import { evaluateLogs } from '../../../../../src/results/report/render-reports.ts';
import { edge, makeRun, S, that } from '../../check/make-run.ts';
import { append, read, timedOut, write } from '../../../plugins/ledger/requests.ts';

/** The step `cut` lasts from 10 s to 30 s and `later` from 60 s to 70 s. The check fails at the end of the run. */
function failedCheck(condition, value, requests, { records = '', electedS = 12, more = [] } = {}) {
  const [signal] = condition.split(' ');
  const { run, events } = makeRun({
    steps: { cut: [10, 30], later: [60, 70] },
    resolutionMs: 1000,
    checks: [that(condition, edge('run', 'end'))],
    signals: {
      [signal]: [[0, value]],
      'db.leader': [
        [0, 'e1'],
        [electedS, 'e2'],
        [65, 'e3'],
      ],
    },
    more: [
      ...requests,
      ...more,
      { t: 100 * S, type: 'store-closed', ledger: 'orders' },
      {
        t: 100 * S,
        type: 'store-content',
        ledger: 'orders',
        member: 'db',
        since: 100 * S,
        records: { writer: records },
      },
    ],
    plan: {
      steps: ['cut', 'later'].map((id) => ({
        id,
        describe: 'black-hole dci',
        active: [],
        faults: [
          {
            kind: 'black-hole',
            params: {},
            target: { directions: [{ link: 'dci', direction: 'a>b' }], endpoints: [] },
          },
        ],
      })),
      observers: [{ id: 'db', kind: 'quorum', params: {} }],
      probes: [{ id: 'orders', kind: 'ledger', params: { from: [] }, ok: { lossBelow: 1, windowNs: 0 } }],
    },
  });
  const [check] = evaluateLogs({ run, events, digest: '', host: undefined }).report.checks;
  return {
    chain: formatChainLines(check.chain).map((line) => line.trim()),
    excerpt: check.excerpt,
    violation: check.chain.violation,
  };
}

describe('the chain of events for a signal that is only known at the end of the run', () => {
  const stale = [timedOut(write('a', 9)), write('b', 13, 8), read('a', 14, 7)];

  it('shows a stale read and the events before it', () => {
    const { chain, excerpt, violation } = failedCheck('orders.stale == 0', 1, stale);
    assert.deepEqual(chain, [
      '9.000 s  orders: writer wrote r0 = a (9.000 s .. no answer)',
      '10.000 s  step cut: black-hole dci (sw-a → sw-b)',
      '≤ 12.000 s  db: a majority followed e2 (between 11 s and 12 s)',
      '13.000 s  orders: writer wrote r0 = b, revision 8 (13.000 s .. 13.100 s)',
      '14.000 s  orders: stale read: reader read r0 = a, revision 7 (14.000 s .. 14.100 s)',
      '100.000 s  the check fails: orders.stale = 1',
    ]);
    assert.match(excerpt.join('\n'), /13\.100 s +-+ the violation begins/);
    assert.equal(violation.fromMs, 13_100);
  });

  it('includes an election that a poll noticed just after the read', () => {
    const { chain } = failedCheck('orders.stale == 0', 1, stale, { electedS: 15 });
    assert.ok(chain.includes('≤ 15.000 s  db: a majority followed e2 (between 14 s and 15 s)'), chain.join('\n'));
  });

  it('shows the requests that are not linearizable', () => {
    const text = failedCheck('orders.linearizable', false, stale).chain.join('\n');
    assert.match(text, /followed e2[^]*wrote r0 = b[^]*read r0 = a/);
    assert.doesNotMatch(text, /step later|e3/);
  });

  const appends = [append(1, 11), append(2, 14), append(3, 15), timedOut(append(4, 16))];
  it('prefers the events of the members to those of other nodes', () => {
    const nodes = [...Array.from({ length: 10 }, (_, i) => `other-${i}`), 'db'];
    const more = nodes.map((node, i) => ({ t: (15 + i) * S, type: 'node-down', node }));
    const { chain } = failedCheck('orders.lost == 0', 1, appends, { records: '1', more });
    assert.ok(chain.includes('25.000 s  db went down'), chain.join('\n'));
  });

  const cases = [
    ['lost', '1', /14\.100 s {2}orders: record 2 from writer to db was acknowledged and later lost \(first of 2\)/],
    ['lost-span', '1', /15\.100 s {2}orders: record 3 .* lost \(last of 2\)/],
    ['recovered', '1-4', /16\.100 s {2}orders: record 4 .* was not acknowledged but was stored/],
    ['duplicated', '1-2,2-3', /14\.100 s {2}orders: record 2 .* more than once/],
    ['reordered', '1,3,2', /14\.100 s {2}orders: record 2 .* after a later record/],
  ];
  for (const [name, records, line] of cases) {
    it(`shows the records behind ${name}, with the events before and after them`, () => {
      const text = failedCheck(`orders.${name} == 0`, 1, appends, { records }).chain.join('\n');
      assert.match(text, line);
      assert.match(text, /10\.000 s {2}step cut[^]*followed e2[^]*30\.000 s {2}step cut/);
    });
  }
});
