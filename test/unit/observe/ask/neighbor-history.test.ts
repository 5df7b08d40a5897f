import assert from 'node:assert/strict';
import { isKnownRelease } from '../../../../src/observe/ask/dialect.ts';
import { NeighborHistory } from '../../../../src/observe/ask/neighbor-history.ts';
import { bgpd } from '../../../../src/observe/bgp/frr-bgp.ts';
import { isisd } from '../../../../src/observe/isis/frr-isis.ts';
import { ospfd } from '../../../../src/observe/ospf/frr-ospf.ts';

/** Times are milliseconds; an answer takes one. */
function follow(dialect, first) {
  const history = [];
  const table = new NeighborHistory(dialect.table, {
    onDetected: () => undefined,
    onTable(rows, sinceNs) {
      const value = Array.isArray(rows) ? rows.map(({ state }) => state).join() : rows;
      if (history.at(-1)?.[0] !== value) history.push([value, sinceNs / 1e6]);
    },
  });
  const answer = (ms, text) => {
    table.onAsked(ms * 1e6);
    table.onAnswer(text, (ms + 1) * 1e6);
  };
  answer(0, first);
  return {
    table,
    answer,
    line: (ms, text) => table.onLine(text, ms * 1e6),
    changes: () =>
      history
        .slice(1)
        .map(([value, ms]) => `${value === '' ? 'empty' : value}@${ms}`)
        .join(' '),
  };
}

const full = (upTimeInMsec = 60_000) =>
  JSON.stringify({
    neighbors: { '2.2.2.2': [{ nbrState: 'Full/DR', ifaceName: 'eth1:10.0.0.1', upTimeInMsec }] },
  });
const nsm = (from, to) =>
  `NSM[eth1:10.0.0.1:2.2.2.2:default]: State change ${from} -> ${to} (KillNbr)`;

describe('NeighborHistory', () => {
  it('tells a flap that no answer shows', () => {
    const { line, answer, changes } = follow(ospfd, full());
    line(100, nsm('Full', 'ExStart'));
    line(102, nsm('Exchange', 'Full'));
    answer(200, full());
    assert.equal(changes(), 'exstart@100 full@102');
  });

  it('waits for a line that comes just after the answer', () => {
    const { table, line, answer, changes } = follow(ospfd, full());
    answer(100, '{}');
    assert.ok(table.needsAnswer);
    line(99, nsm('Full', 'Deleted'));
    answer(102, '{}');
    assert.equal(changes(), 'empty@99');
  });

  it('knows nothing since the last answer when no known line explains a change', () => {
    const { line, answer, changes } = follow(ospfd, full());
    answer(1000, full());
    line(1500, 'neighbour 2.2.2.2 is gone, in the words of a later release');
    answer(2000, '{}');
    answer(2001, '{}');
    assert.equal(changes(), 'null@1000 empty@2002');
  });

  it('dates a change by the poll where there is no log', () => {
    const { table, answer, changes } = follow(ospfd, full());
    table.isLogged = false;
    answer(1000, '{}');
    assert.equal(changes(), 'empty@1000');
  });

  it('bridges lost lines only if the neighbour was up all the while', () => {
    for (const [uptimeMs, expected] of [
      [60_000, ''],
      [50, 'null@100 full@501'],
    ]) {
      const { table, answer, changes } = follow(ospfd, full());
      table.onLoss(100e6);
      answer(500, full(uptimeMs));
      assert.equal(changes(), expected);
    }
  });

  it('keeps the last words of a daemon that dies', () => {
    const { table, line, changes } = follow(ospfd, full());
    line(100, nsm('Full', 'Init'));
    table.onDown(150e6);
    assert.equal(changes(), 'init@100 down@150');
  });

  it('knows nothing of an answer that it cannot read, nor between lines that name no neighbour', () => {
    const up =
      'Area a:\n r2                  eth1        3  Up            29       2020.2020.2020\n';
    const { line, answer, changes } = follow(isisd, up);
    line(100, 'ISIS-Adj (a): Adjacency state change 2->3: holding time expired');
    line(300, 'ISIS-Adj (a): Adjacency state change 1->2: unspecified');
    answer(400, up);
    answer(1000, '% Unknown command');
    assert.equal(changes(), 'null@100 up@401 null@1000');
  });

  it('follows the further of two BGP connections, though the table shows the other', () => {
    const peer = (bgpState) => JSON.stringify({ default: { eth1: { bgpState } } });
    const { line, answer, changes } = follow(bgpd, peer('Active'));
    line(100, 'eth1 fd 9 went from Idle to Active');
    line(101, 'eth1 fd 9 went from Active to OpenSent');
    answer(110, peer('Active'));
    line(200, 'eth1 fd 9 went from OpenSent to OpenConfirm');
    line(201, 'eth1 fd 9 went from OpenConfirm to Established');
    line(202, 'eth1 fd -1 went from Active to Deleted');
    answer(210, peer('Established'));
    assert.equal(changes(), 'opensent@101 openconfirm@200 established@201');
  });
});

describe('isKnownRelease', () => {
  it('trusts 8.4 to 10.3', () => {
    const releases = ['?', '7.5', '8.3', '8.4', '9.1', '10.3', '10.10', '11.0'];
    assert.deepEqual(releases.filter(isKnownRelease), ['8.4', '9.1', '10.3']);
  });
});
