import assert from 'node:assert/strict';
import { startPolling } from '../../../../src/observe/clients/polling-runtime.ts';

interface PollSimulation {
  readonly hangsFromPoll: number;
  readonly polls: number;
  /** The poll at which the late response arrives. */
  readonly respondsAtPoll?: number;
  readonly usesRounds?: boolean;
  readonly groupingProblem?: string;
}

/** Polls two daemons. Both respond immediately, except that b hangs from the poll `hangsFromPoll` on. */
async function simulatePolling({
  hangsFromPoll,
  polls,
  respondsAtPoll,
  usesRounds = true,
  groupingProblem,
}: PollSimulation) {
  const events: string[] = [];
  let now = 0;
  let tick = (): void => undefined;
  let respond = (_: { name: string } | null): void => undefined;
  const open = (name: string) => ({
    query: () =>
      name === 'b' && now >= hangsFromPoll && now < (respondsAtPoll ?? Infinity)
        ? new Promise<{ name: string } | null>((resolve) => (respond = resolve))
        : Promise.resolve({ name }),
    ...(usesRounds && { cancelQuery: () => respond(null) }),
    close: () => respond(null),
  });
  const watch = startPolling(
    {
      nodes: ['a', 'b'],
      pollNs: 1,
      openSession: (node) => open(node as unknown as string),
      reducer: {
        groupingProblem,
        onResponse(node, response, tNs, sinceNs) {
          if (response === null) events.push(`${node} unresponsive since ${sinceNs}, reported at ${tNs}`);
          else if (!usesRounds) events.push(`${node} at ${tNs}`);
        },
        ...(usesRounds && {
          onRound: (tNs: number, sinceNs: number) => void events.push(`round of ${sinceNs} at ${tNs}`),
        }),
      },
    },
    {
      id: 'db',
      lab: { node: (name: string) => name },
      linkNamespace: { now: () => now },
      beforeTimeline: () => undefined,
      every: (_: number, body: () => void) => (tick = body),
      emit: (tNs: number, { message }: { message: string }) => events.push(`${tNs}: ${message}`),
    } as unknown as Parameters<typeof startPolling>[1],
  );
  for (now = 1; now <= polls; now += 1) {
    if (now === respondsAtPoll) respond({ name: 'b' });
    tick();
    await new Promise(setImmediate);
  }
  const explanation = watch.explain?.('db.leader');
  await watch.stop();
  return { events, explanation };
}

describe('startPolling', () => {
  it('ignores the error of a pending query only after the run has ended', async () => {
    const pollOnce = (signal: AbortSignal) =>
      startPolling(
        {
          nodes: ['a'],
          pollNs: 1,
          openSession: () => ({ query: () => Promise.reject(new Error('EBADF')), close: () => undefined }),
          reducer: { onResponse: () => assert.fail('a failed query has no response') },
        },
        {
          lab: { node: (name: string) => name },
          linkNamespace: { now: () => 0 },
          signal,
          beforeTimeline: () => undefined,
          every: () => undefined,
        } as unknown as Parameters<typeof startPolling>[1],
      ).finish();
    await pollOnce(AbortSignal.abort());
    await assert.rejects(pollOnce(new AbortController().signal), /EBADF/);
  });

  it('reports since when a member has not responded, and explains the unknown signal', async () => {
    const { events, explanation } = await simulatePolling({
      hangsFromPoll: 3,
      polls: 7,
    });
    assert.deepEqual(events.slice(0, 4), [
      'round of 1 at 1',
      'round of 2 at 2',
      'b unresponsive since 3, reported at 6',
      'round of 3 at 6',
    ]);
    assert.deepEqual(explanation, ['b does not respond']);
  });

  it('reports an overdue response at the end of a run', async () => {
    const { events } = await simulatePolling({ hangsFromPoll: 3, polls: 4 });
    assert.deepEqual(events.slice(2), ['b unresponsive since 3, reported at 5', 'round of 3 at 5']);
  });

  it('does not treat a pending response as missing', async () => {
    assert.deepEqual((await simulatePolling({ hangsFromPoll: 3, polls: 3 })).events.length, 2);
  });

  it('warns once that the polled daemons do not belong together', async () => {
    const groupingProblem = 'a and b are different clusters';
    const { events, explanation } = await simulatePolling({
      hangsFromPoll: 9,
      polls: 2,
      groupingProblem,
    });
    assert.deepEqual(events, ['round of 1 at 1', `1: db: ${groupingProblem}`, 'round of 2 at 2']);
    assert.deepEqual(explanation, [groupingProblem]);
  });

  it('polls each daemon independently without rounds, and accepts a late response', async () => {
    const { events } = await simulatePolling({
      hangsFromPoll: 2,
      respondsAtPoll: 6,
      polls: 7,
      usesRounds: false,
    });
    assert.deepEqual(events, [
      ...['a at 1', 'b at 1', 'a at 2', 'a at 3', 'a at 4'],
      ...['b unresponsive since 2, reported at 5', 'a at 5', 'b at 6', 'a at 6', 'a at 7', 'b at 7'],
    ]);
  });
});
