import assert from 'node:assert/strict';
import { startPolling } from '../../../../src/observe/ask/polling-run.ts';

interface Asked {
  readonly silentFrom: number;
  readonly polls: number;
  /** then it answers after all */
  readonly lateAt?: number;
  readonly isRound?: boolean;
  readonly several?: string;
}

/** Daemons that answer at once, or owe their answer from a poll on until they are given up. */
async function asked({ silentFrom, polls, lateAt, isRound = true, several }: Asked) {
  const told: string[] = [];
  let now = 0;
  let tick = (): void => undefined;
  let answer = (_: { name: string } | null): void => undefined;
  const open = (name: string) => ({
    ask: () =>
      name === 'b' && now >= silentFrom && now < (lateAt ?? Infinity)
        ? new Promise<{ name: string } | null>((resolve) => (answer = resolve))
        : Promise.resolve({ name }),
    ...(isRound && { drop: () => answer(null) }),
    close: () => answer(null),
  });
  const watch = startPolling(
    {
      nodes: ['a', 'b'],
      pollNs: 1,
      open: (node) => open(node as unknown as string),
      reducer: {
        several,
        onAnswer(node, seen, tNs, sinceNs) {
          if (seen === null) told.push(`${node} silent since ${sinceNs}, told at ${tNs}`);
          else if (!isRound) told.push(`${node} at ${tNs}`);
        },
        ...(isRound && {
          onRound: (tNs: number, sinceNs: number) =>
            void told.push(`round of ${sinceNs} at ${tNs}`),
        }),
      },
    },
    {
      id: 'db',
      lab: { node: (name: string) => name },
      room: { now: () => now },
      beforeTimeline: () => undefined,
      every: (_: number, body: () => void) => (tick = body),
      emit: (tNs: number, { message }: { message: string }) => told.push(`${tNs}: ${message}`),
    } as unknown as Parameters<typeof startPolling>[1],
  );
  for (now = 1; now <= polls; now += 1) {
    if (now === lateAt) answer({ name: 'b' });
    tick();
    await new Promise(setImmediate);
  }
  const because = watch.explain?.('db.leader');
  await watch.stop();
  return { told, because };
}

describe('startPolling', () => {
  it('reports since when a member has not responded, and explains the unknown signal', async () => {
    const { told, because } = await asked({ silentFrom: 3, polls: 7 });
    assert.deepEqual(told.slice(0, 4), [
      'round of 1 at 1',
      'round of 2 at 2',
      'b silent since 3, told at 6',
      'round of 3 at 6',
    ]);
    assert.deepEqual(because, ['b does not respond']);
  });

  it('reports an overdue response at the end of a run', async () => {
    const { told } = await asked({ silentFrom: 3, polls: 4 });
    assert.deepEqual(told.slice(2), ['b silent since 3, told at 5', 'round of 3 at 5']);
  });

  it('does not treat a pending response as missing', async () => {
    assert.deepEqual((await asked({ silentFrom: 3, polls: 3 })).told.length, 2);
  });

  it('warns once that the polled daemons do not belong together', async () => {
    const several = 'a and b are different clusters';
    const { told, because } = await asked({ silentFrom: 9, polls: 2, several });
    assert.deepEqual(told, ['round of 1 at 1', `1: db: ${several}`, 'round of 2 at 2']);
    assert.deepEqual(because, [several]);
  });

  it('polls each daemon independently without rounds, and accepts a late response', async () => {
    const { told } = await asked({ silentFrom: 2, lateAt: 6, polls: 7, isRound: false });
    assert.deepEqual(told, [
      ...['a at 1', 'b at 1', 'a at 2', 'a at 3', 'a at 4'],
      ...['b silent since 2, told at 5', 'a at 5', 'b at 6', 'a at 6', 'a at 7', 'b at 7'],
    ]);
  });
});
