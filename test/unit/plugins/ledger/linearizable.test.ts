import assert from 'node:assert/strict';
import type { RegisterOperation, RegisterValue } from '../../../../src/plugins/ledger/register-operation.ts';
import { findSmallestProof } from '../../../../src/plugins/ledger/smallest-proof.ts';
import { createRandom } from './generate-history.ts';
import { checkLinearizability, type RegisterAction, type HistoryOperation } from './check-linearizability.ts';

type OperationTimes = readonly [invokedNs: number, completedNs: number];

function operation<A extends RegisterAction>(action: A, [invokedNs, completedNs]: OperationTimes) {
  return { client: 'c', register: 'r', action, invokedNs, completedNs };
}
const write = (value: RegisterValue, ...times: OperationTimes) => operation({ type: 'write', value }, times);
const read = (value: RegisterValue, ...times: OperationTimes) => operation({ type: 'read', value }, times);
const compareAndSet = (
  expected: RegisterValue,
  value: RegisterValue,
  applied: boolean | null,
  ...times: OperationTimes
) => operation({ type: 'compare-and-set', expected, value, applied }, times);

/** Small histories with a known result. The Porcupine checker also uses the MIT 6.824 histories in its tests. */
const KNOWN_HISTORIES: readonly {
  description: string;
  answer: 'yes' | 'no';
  operations: HistoryOperation[];
}[] = [
  {
    description: 'reads during a write that return the old and the new value (MIT 6.824, quiz 2 of 2017)',
    answer: 'yes',
    operations: [write(0, 0, 1), write(100, 2, 102), read(100, 27, 77), read(0, 32, 62)],
  },
  {
    description: 'a read of the old value after a read of the new one (MIT 6.824, quiz 2 of 2017)',
    answer: 'no',
    operations: [write(0, 0, 1), write(200, 2, 102), read(200, 12, 32), read(0, 42, 92)],
  },
  {
    description: 'a read that returns the first of two completed writes',
    answer: 'no',
    operations: [write(0, 0, 1), write(1, 2, 3), read(0, 4, 5)],
  },
  {
    description: 'an unanswered write that takes effect late',
    answer: 'yes',
    operations: [write(1, 0, 1), write(2, 2, Infinity), read(1, 3, 4), read(2, 8, 9)],
  },
  {
    description: 'an unanswered write that is read and then undone',
    answer: 'no',
    operations: [write(1, 0, 1), write(2, 2, Infinity), read(2, 3, 4), read(1, 8, 9)],
  },
  {
    description: 'two successful compare-and-set operations on the same value',
    answer: 'no',
    operations: [write(1, 0, 1), compareAndSet(1, 2, true, 2, 9), compareAndSet(1, 3, true, 3, 8)],
  },
  {
    description: 'an unanswered compare-and-set that the next one depends on',
    answer: 'yes',
    operations: [
      write(1, 0, 1),
      compareAndSet(1, 2, null, 2, Infinity),
      compareAndSet(2, 3, true, 4, 8),
      read(3, 9, 10),
    ],
  },
  {
    description: 'instantaneous operations at the same time',
    answer: 'yes',
    operations: [write(1, 5, 5), read(null, 5, 5), read(1, 5, 5)],
  },
];

describe('register linearizability', () => {
  for (const { description, answer, operations } of KNOWN_HISTORIES) {
    it(`returns '${answer}' for ${description}`, () => {
      assert.equal(checkLinearizability(operations), answer);
    });
  }

  it('checks each register separately', () => {
    const other = read(null, 6, 7);
    assert.equal(checkLinearizability([write(1, 0, 1), other]), 'no');
    assert.equal(checkLinearizability([write(1, 0, 1), { ...other, register: 's' }]), 'yes');
  });

  it('returns not-decided when the search would take too long', () => {
    const operations = Array.from({ length: 40 }, (_, i) => write(i, 0, 100));
    operations.push(read(-1, 0, 100));
    assert.equal(checkLinearizability(operations, 1000), 'not-decided');
    assert.equal(checkLinearizability(operations.slice(0, 40), 1000), 'yes');
  });
});

/** Returns overlapping operations with random values. About half of these histories are not linearizable. */
function randomHistory(seed: number): RegisterOperation[] {
  const randomBelow = createRandom(seed);
  const count = 3 + randomBelow(7);
  const values = Array.from({ length: 1 + randomBelow(4) }, (_, i) => i);
  const times = (): OperationTimes => {
    const from = randomBelow(40);
    return [from, randomBelow(12) === 0 ? Infinity : from + randomBelow(25)];
  };
  return [
    ...values.map((value) => write(value, ...times())),
    ...Array.from({ length: count }, () => {
      const [from, to] = times();
      return read([null, ...values][randomBelow(values.length + 1)]!, from, Math.min(to, 99));
    }),
  ];
}

describe('findSmallestProof', () => {
  it('finds a minimal proof exactly when the exhaustive search finds no order @slow', () => {
    let nonLinearizableCount = 0;
    for (let seed = 1; seed <= 3000; seed += 1) {
      const operations = randomHistory(seed);
      const answer = checkLinearizability(operations);
      const proof = findSmallestProof(operations);
      assert.equal(proof === undefined, answer === 'yes', `seed ${String(seed)}`);
      if (proof === undefined) continue;
      nonLinearizableCount += 1;
      assert.equal(checkLinearizability(proof), 'no', `seed ${String(seed)}`);
      if (nonLinearizableCount % 10 === 0)
        assert.equal(proof.length, bruteForceProofSize(operations), `seed ${String(seed)}`);
    }
    assert.ok(nonLinearizableCount > 500 && nonLinearizableCount < 2900, String(nonLinearizableCount));
  });

  it('handles very long histories @slow', () => {
    // Three clients take turns writing and reading one register, at 200 requests per second for ten minutes.
    const operations = Array.from({ length: 120_000 }, (_, i) => {
      const times: OperationTimes = [i * 5e6, i * 5e6 + 4e6];
      const round = Math.floor(i / 2);
      return i % 2 === 0 ? write(round, ...times) : read(round, ...times);
    });
    assert.equal(findSmallestProof(operations), undefined);
    const stale = { ...operations.at(-1)!, action: { type: 'read', value: 1000 } } as const;
    assert.equal(findSmallestProof([...operations.slice(0, -1), stale])?.length, 3);
  });

  it('returns only the read when its value was never written', () => {
    assert.deepEqual(findSmallestProof([write(1, 0, 1), read(7, 2, 3)]), [read(7, 2, 3)]);
  });
});

/** Finds the size of the smallest proof by trying every subset that includes the writes of its reads. */
function bruteForceProofSize(operations: readonly RegisterOperation[]): number {
  let smallest = Infinity;
  for (let mask = 1; mask < 2 ** operations.length; mask += 1) {
    const subset = operations.filter((_, i) => (mask & (1 << i)) !== 0);
    if (subset.length >= smallest) continue;
    const written = new Set(subset.flatMap(({ action }) => (action.type === 'write' ? [action.value] : [])));
    const isComplete = subset.every(({ action }) => action.value === null || written.has(action.value));
    if (isComplete && checkLinearizability(subset) === 'no') smallest = subset.length;
  }
  return smallest;
}
