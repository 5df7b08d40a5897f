import assert from 'node:assert/strict';
import type { TimelineEdge } from '../../../../src/engine/timeline/edges.ts';
import { warmUp } from '../../../../src/engine/timeline/edge-sender.ts';
import type { Room } from '../../../../src/wire/room.ts';
import type { WireWant } from '../../../../src/want/want.ts';

const at = { link: 'dci', direction: 'a>b', fault: 'f' } as const;
const cut: WireWant = { ...at, kind: 'cut' };
const late: WireWant = { ...at, kind: 'impair', match: {}, impairment: { delayNs: 1e6 } };

describe('warmUpDesiredStates', () => {
  it('prepares each distinct desired state once', () => {
    const made: (readonly WireWant[])[] = [];
    const room: Pick<Room, 'warmUp'> = { warmUp: (wants) => made.push(wants) };
    const edges = [[cut], [cut, late], [], [cut], [late]].map((wants, k): TimelineEdge => ({
      atNs: k,
      wants,
      changes: [],
      node: [],
    }));
    warmUp(room as Room, edges);
    assert.deepEqual(made, [[cut], [cut, late], [late]]);
  });
});
