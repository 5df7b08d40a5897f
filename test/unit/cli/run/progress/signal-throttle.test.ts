import assert from 'node:assert/strict';
import { SignalThrottle } from '../../../../../src/cli/run/progress/signal-throttle.ts';

const SECOND_NS = 1e9;

describe('SignalThrottle', () => {
  /** Passes signal changes through a throttle, and returns the lines that are printed until `untilS`. */
  const printedLines = (changes: readonly (readonly [seconds: number, signal: string])[], untilS: number) => {
    const throttle = new SignalThrottle();
    const lines: string[] = [];
    changes.forEach(([seconds, signal], i) => {
      const text = `${signal} = ${String(i)}`;
      const event = { t: seconds * SECOND_NS, type: 'signal', signal, value: i } as const;
      if (!throttle.shouldSuppress(event, text)) lines.push(text);
      lines.push(...throttle.takeSummaries(seconds * SECOND_NS));
    });
    return [...lines, ...throttle.takeSummaries(untilS * SECOND_NS)];
  };

  it('prints every change of a signal that changes rarely', () => {
    const changes = Array.from({ length: 30 }, (_, i) => [i * 4, 'gw.masters'] as const);
    assert.equal(printedLines(changes, 200).length, 30);
  });

  it('summarizes a signal that changes with every packet, and shows its last value', () => {
    const changes = Array.from({ length: 3000 }, (_, i) => [i / 50, 'ping.answered'] as const);
    assert.deepEqual(printedLines([...changes, [70, 'gw.masters']], 70), [
      ...['0', '1', '2', '3'].map((value) => `ping.answered = ${value}`),
      'gw.masters = 3000',
      'ping.answered: 2996 more changes in 59.9 s, then ping.answered = 2999',
    ]);
  });

  it('prints a suppressed change once the signal is quiet', () => {
    const fiveChanges = [0, 1, 2, 3, 4].map((seconds) => [seconds, 'ping.ok'] as const);
    assert.deepEqual(printedLines(fiveChanges, 13).length, 4);
    assert.deepEqual(printedLines(fiveChanges, 14).at(-1), 'ping.ok = 4');
  });
});
