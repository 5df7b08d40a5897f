import assert from 'node:assert/strict';
import type { TimelineBoundary } from '../../../../../src/experiment/engine/timeline/boundaries.ts';
import { BoundarySender, warmUpDesiredStates } from '../../../../../src/experiment/engine/timeline/boundary-sender.ts';
import type { LinkNamespace } from '../../../../../src/lab/wire/link-namespace.ts';
import type { DesiredEffect } from '../../../../../src/model/desired-state/desired-effect.ts';

const common = { link: 'dci', direction: 'a>b', fault: 'f' } as const;
const cut: DesiredEffect = { ...common, kind: 'cut' };
const delay: DesiredEffect = { ...common, kind: 'impair', match: {}, impairment: { delayNs: 1e6 } };

describe('warmUpDesiredStates', () => {
  it('prepares each distinct desired state once', () => {
    const prepared: (readonly DesiredEffect[])[] = [];
    const linkNamespace: Pick<LinkNamespace, 'warmUp'> = {
      warmUp: (effects) => prepared.push(effects),
    };
    const boundaries = [[cut], [cut, delay], [], [cut], [delay]].map((effects, k): TimelineBoundary => ({
      atNs: k,
      effects,
      stepChanges: [],
      nodeChanges: [],
    }));
    warmUpDesiredStates(linkNamespace as LinkNamespace, boundaries);
    assert.deepEqual(prepared, [[cut], [cut, delay], [delay]]);
  });
});

describe('BoundarySender', () => {
  it('is done when the last step has ended, although a kept fault changes later', () => {
    let scheduled = [];
    const sender = new BoundarySender({ replaceBoundaries: (list) => (scheduled = list) }, 0);
    const changes = [[{ step: 'move', edge: 'on' }], [{ step: 'move', edge: 'end' }], []];
    sender.replace(changes.map((stepChanges, atNs) => ({ atNs, effects: [], stepChanges, nodeChanges: [] })));
    const states = scheduled.map(({ id }) => {
      assert.equal(sender.markApplied({ id }).isExpected, true);
      return sender.isDone;
    });
    assert.deepEqual(states, [false, true, true]);
  });

  for (const [title, isReportedFirst] of [
    ['an applied boundary', true],
    ['a boundary whose report is still on its way', false],
  ]) {
    it(`reports each change once if a step is added to ${title}`, () => {
      const sent = [];
      const sender = new BoundarySender({ replaceBoundaries: (list) => sent.push(...list) }, 0);
      const startOf = (...steps) => ({
        atNs: 5,
        effects: [],
        stepChanges: steps.map((step) => ({ step, edge: 'start' })),
        nodeChanges: steps.map((faultName) => ({ faultName, isInjection: true })),
      });
      const applied = [];
      const applySent = () => applied.push(...sent.splice(0).map((report) => sender.markApplied(report).boundary));
      sender.replace([startOf('pause')]);
      if (isReportedFirst) applySent();
      sender.replace([startOf('pause', 'triggered')]);
      applySent();
      assert.deepEqual(applied, [startOf('pause'), startOf('triggered')]);
      assert.equal(sender.isDone, true);
    });
  }
});
