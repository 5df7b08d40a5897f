import assert from 'node:assert/strict';
import { listJepsenHistories } from '../../../../src/plugins/ledger/jepsen-history.ts';
import { computeLedgerStats } from '../../../../src/plugins/ledger/ledger-stats.ts';
import { createJepsenRenderers } from '../../../../src/results/report/jepsen-files.ts';
import { generateHistory, toRunEvents } from './generate-history.ts';
import { append, read, timedOut, toLedgerLog, write } from './requests.ts';

const content = (member: string, ranges: string | null) => ({
  type: 'store-content',
  ledger: 'orders',
  member,
  since: 50e9,
  t: 51e9,
  records: ranges === null ? null : { writer: ranges },
});
const build = (log, name: string) => listJepsenHistories(log, -1e9).get(name)!();
const summarize = (log, name: string) =>
  build(log, name).map(({ process, type, f, value }) => `${process} ${type} ${f} ${JSON.stringify(value)}`);

describe('Jepsen histories', () => {
  const appends = [append(1, 0), timedOut(append(2, 1) as never), { ...append(3, 2), told: 'failed' }, append(3, 3)];

  it('has an add for each attempt, and a read of the records that all members have', () => {
    const log = { ...toLedgerLog(appends), contents: [content('a', '1-3'), content('b', '3,3,2')] };
    assert.deepEqual(summarize(log, 'set'), [
      ...['0 invoke add 0', '0 ok add 0', '0 invoke add 1', '0 info add 1'],
      ...['1 invoke add 2', '1 fail add 2', '1 invoke add 2', '1 ok add 2'],
      ...['2 invoke read null', '2 ok read [1,2,2]'],
    ]);
    assert.deepEqual(build(log, 'set')[1], {
      ...{ index: 1, time: 1.1e9, process: 0, type: 'ok', f: 'add', value: 0 },
      ...{ record: 1, client: 'writer', member: 'db' },
    });
  });

  it('has no successful read if a member was not read or a client failed', () => {
    const log = { ...toLedgerLog([...appends, write('x', 5)]), contents: [content('a', '1-3')] };
    const failed = { ...log, problem: { scope: 'run' } } as never;
    for (const each of [{ ...log, contents: [...log.contents, content('b', null)] }, failed]) {
      assert.equal(summarize(each, 'set').at(-1), '2 info read null');
    }
    assert.deepEqual([...listJepsenHistories(failed, 0).keys()], ['set']);
  });

  it('writes no file for a ledger with more than a million requests @slow', () => {
    const request = { ...append(1, 0), type: 'store-request', ledger: 'orders' };
    const listFiles = (count: number) => Object.keys(createJepsenRenderers(new Array(count).fill(request)));
    assert.deepEqual(listFiles(1_000_000), ['jepsen/orders.set.json']);
    assert.deepEqual(listFiles(1_000_001), []);
  });

  it('keeps operations that touch in the same nanosecond concurrent', () => {
    assert.deepEqual(summarize(toLedgerLog([write('x', 1), read('x', 1.1), write('y', 1.1)]), 'r0').slice(2), [
      ...['0 invoke write "x"', '1 invoke read null', '2 invoke write "y"'],
      ...['0 ok write "x"', '1 ok read "x"', '2 ok write "y"'],
    ]);
  });

  it('gives an empty register a value, so that Knossos rejects an empty read after a write', () => {
    assert.deepEqual(summarize(toLedgerLog([write('x', 1), read(null, 2)]), 'r0'), [
      ...['2 invoke write 0', '2 ok write 0', '0 invoke write "x"', '0 ok write "x"'],
      ...['1 invoke read null', '1 ok read 0'],
    ]);
  });

  it('writes well-formed files that show the same losses as the ledger', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { log } = generateHistory(seed, seed % 2 === 0 ? 'lost' : 'none');
      const files = createJepsenRenderers([{ t: 0, type: 'run-started' } as never, ...toRunEvents(log)]);
      for (const render of Object.values(files)) {
        const states = new Map<number, string>();
        JSON.parse(render()).forEach(({ index, time, process, type }, i, all) => {
          assert.ok(index === i && Number.isInteger(time) && time >= (all[i - 1]?.time ?? 0));
          assert.ok(
            type === 'invoke' ? ['ok', 'fail'].includes(states.get(process) ?? 'ok') : states.get(process) === 'invoke',
          );
          states.set(process, type);
        });
      }
      const set = JSON.parse(files[`jepsen/${log.ledger}.set.json`]());
      const stored = new Set(set.at(-1).value);
      const lost = set.filter(({ type, f, value }) => type === 'ok' && f === 'add' && !stored.has(value));
      assert.equal(lost.length, computeLedgerStats(log, { fromNs: 0, toNs: Infinity }).classes.lost);
    }
  });

  it('keeps its files inside the directory, whatever the event log says', () => {
    const files = createJepsenRenderers([{ ...append(1, 0), ledger: '../../x' } as never]);
    assert.deepEqual(Object.keys(files), ['jepsen/______x.set.json']);
  });
});
