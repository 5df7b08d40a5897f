import assert from 'node:assert/strict';
import { readFinalRecords } from '../../../../../../src/plugins/probe/ledger/custom/final-read-runtime.ts';

const toRecords = (numbers: number[]) => numbers.map((record) => ({ client: 'c', record }));

/**
 * Reads a store in which the records 1 and 2 were acknowledged. Each member gives its replies in order, and repeats the
 * last one. Returns the records or the problem of each copy.
 */
async function readFinal(mode, replies: Record<string, (number[] | string)[]>, settleNs = 2e9) {
  let nowNs = 0;
  const events = await readFinalRecords(mode, {
    members: Object.keys(replies),
    acked: toRecords([1, 2]),
    settleNs,
    context: { id: 'orders', signal: new AbortController().signal, linkNamespace: { now: () => nowNs } },
    isAbandoned: () => false,
    wait: (ms) => Promise.resolve((nowNs += ms * 1e6)),
    read(member) {
      const reply = replies[member].length > 1 ? replies[member].shift()! : replies[member][0];
      return Promise.resolve(
        typeof reply === 'string'
          ? { told: reply as 'failed', problem: reply }
          : { told: 'acked', records: toRecords(reply), isEmpty: reply.length === 0 },
      );
    },
  });
  return events.map(
    ({ member, records, problem }) => `${member}: ${records === null ? problem : (records['c'] ?? '')}`,
  );
}

describe('the final read of a custom store', () => {
  it('waits for a member that lags, and reports one that never catches up or answers', async () => {
    assert.deepEqual(await readFinal('each-member', { a: [[1, 2]], b: [[1], [1, 2]] }), ['a: 1-2', 'b: 1-2']);
    assert.deepEqual(await readFinal('each-member', { a: [[1]], b: ['unknown'] }), ['a: 1', 'b: unknown']);
  });

  it('reads a shared copy through the first member that answers', async () => {
    assert.deepEqual(await readFinal('shared', { a: ['unknown'], b: [[1], [1, 2]], c: [[]] }), ['b: 1-2']);
    assert.deepEqual(await readFinal('shared', { a: ['unknown'], b: ['failed'] }), ['a: unknown', 'b: failed']);
  });

  it('drains past the last acknowledged record, and past an empty read while records are missing', async () => {
    assert.deepEqual(await readFinal('drain', { a: [[1], [], [2], [2], []] }), ['a: 1-2,2']);
  });

  it('keeps the drained records if the rest never arrives, even without time to settle', async () => {
    for (const settleNs of [0, 2e9]) assert.deepEqual(await readFinal('drain', { a: [[1], []] }, settleNs), ['a: 1']);
  });

  it('drains through the next member after a definite error', async () => {
    assert.deepEqual(await readFinal('drain', { a: [[1], 'failed'], b: [[2], []] }), ['b: 1-2']);
    assert.deepEqual(await readFinal('drain', { a: [[1, 2], 'failed'] }), ['a: failed']);
  });

  it('has no result if a drain may have dropped records or never ends', async () => {
    assert.match((await readFinal('drain', { a: [[1], 'unknown', [2], []] }))[0], /may have removed records/);
    assert.match((await readFinal('drain', { a: [[1, 2]] }))[0], /still not empty/);
    const huge = new Array(600_000).fill(1);
    assert.match((await readFinal('drain', { a: [huge] }))[0], /still not empty after 1200000 records/);
  });

  it('keeps a duplicate that only an earlier read has shown', async () => {
    assert.deepEqual(
      await readFinal('shared', {
        a: [
          [1, 1],
          [1, 2],
        ],
      }),
      ['a: 1-2,1'],
    );
    assert.deepEqual(
      await readFinal('each-member', {
        a: [
          [1, 2, 2],
          [1, 2],
        ],
        b: [[1, 2]],
      }),
      ['a: 1-2,2', 'b: 1-2'],
    );
  });

  it('has no result if a record disappears and comes back', async () => {
    const problem = (record) => [`a: record ${record} of c disappeared between two reads and then came back`];
    assert.deepEqual(await readFinal('shared', { a: [[1], [], [1, 2]] }), problem(1));
    // A proxy alternates between a server that has lost a record and a server that has not.
    assert.deepEqual(await readFinal('shared', { a: [[1], [1, 2], [1], [1, 2]] }), problem(2));
  });

  it('reports a record that disappears for good', async () => {
    assert.deepEqual(await readFinal('each-member', { a: [[1, 2], [1]], b: [[1]] }), ['a: 1', 'b: 1']);
  });

  it('does not count records as lost while their member is catching up', async () => {
    // Reads are 500 ms apart, so the records arrive after 1.5 s and 3 s.
    const lagging = () => [[], [], [], [1], [1], [1], [1, 2]];
    assert.match((await readFinal('each-member', { a: [[1, 2]], b: lagging() }))[1], /make 'settle' longer/);
    assert.match((await readFinal('shared', { a: lagging() }))[0], /make 'settle' longer/);
    assert.deepEqual(await readFinal('each-member', { a: [[1, 2]], b: lagging() }, 4e9), ['a: 1-2', 'b: 1-2']);
  });

  it('does not count the newest records as lost if their member resumes after the time to settle', async () => {
    assert.match(
      (await readFinal('each-member', { a: [[1, 2]], b: [...Array(5).fill([1]), [1, 2]] }))[1],
      /make 'settle' longer/,
    );
  });

  it('counts records as lost if their member has skipped them, or receives no more', async () => {
    assert.deepEqual(await readFinal('each-member', { a: [[1, 2]], b: [[], [2]] }), ['a: 1-2', 'b: 2']);
    assert.deepEqual(await readFinal('each-member', { a: [[1, 2]], b: [[], [1]] }), ['a: 1-2', 'b: 1']);
    assert.deepEqual(await readFinal('each-member', { a: [[2]], b: [[], [], [], [2]] }), ['a: 2', 'b: 2']);
  });
});
