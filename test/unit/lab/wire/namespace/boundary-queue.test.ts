import assert from 'node:assert/strict';
import { BoundaryQueue } from '../../../../../src/lab/wire/namespace/boundary-queue.ts';
import type { ScheduledBoundary } from '../../../../../src/lab/wire/link-namespace.ts';
import type { DesiredEffect } from '../../../../../src/model/desired-state/desired-effect.ts';

function cut(fault: string): DesiredEffect {
  return { kind: 'cut', link: 'dci', direction: 'a>b', fault };
}

function boundary(id: string, atNs: number, effects: DesiredEffect[] = [], key?: string): ScheduledBoundary {
  return { id, atNs, effects, ...(key !== undefined && { key }) };
}

/** Takes all due boundaries, formatted as 'id: faults'. */
function takeAllDue(queue: BoundaryQueue, nowNs: number): string[] {
  const lines: string[] = [];
  for (;;) {
    const next = queue.takeDue(nowNs);
    if (next === undefined) return lines;
    lines.push(`${next.id}: ${next.effects.map(({ fault }) => fault).join(' ')}`);
  }
}

describe('BoundaryQueue', () => {
  it('returns boundaries by time, and in insertion order for equal times', () => {
    const queue = new BoundaryQueue();
    for (const scheduled of [boundary('b', 2), boundary('a', 1), boundary('c', 2)]) queue.add(scheduled);
    assert.equal(queue.nextNs, 1);
    assert.deepEqual(takeAllDue(queue, 2), ['a: ', 'b: ', 'c: ']);
    assert.equal(queue.nextNs, Infinity);
  });

  it('replaces pending boundaries and skips those already applied', () => {
    const queue = new BoundaryQueue();
    queue.add(boundary('1', 1, [], 'x'));
    queue.add(boundary('2', 5, [], 'y'));
    takeAllDue(queue, 1);
    queue.replace([boundary('3', 1, [], 'x'), boundary('4', 6, [cut('late')], 'z')], 2);
    assert.deepEqual(takeAllDue(queue, 10), ['4: late']);
  });

  it('gives an overdue boundary the current desired state', () => {
    const queue = new BoundaryQueue();
    queue.add(boundary('1', 1, [cut('old')], 'x'));
    queue.add(boundary('2', 5, [], 'y'));
    takeAllDue(queue, 6);
    // A step starts at 4, but it reaches the queue only after the boundary at 5 has ended the fault 'old'.
    queue.replace(
      [
        boundary('3', 4, [cut('old'), cut('new')], 'begins'),
        boundary('4', 5, [cut('new')], 'y'),
        boundary('5', 9, [], 'ends'),
      ],
      6,
    );
    assert.deepEqual(takeAllDue(queue, 6), ['3: new']);
    assert.deepEqual(takeAllDue(queue, 9), ['5: ']);
  });

  it('peeks at the next boundaries without removing them', () => {
    const queue = new BoundaryQueue();
    for (const atNs of [3, 1, 2]) queue.add(boundary(String(atNs), atNs));
    const next = queue.peek(2).map(({ id }) => id);
    assert.deepEqual([next, queue.nextNs], [['1', '2'], 1]);
  });
});
