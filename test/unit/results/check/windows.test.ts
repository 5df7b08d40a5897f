import assert from 'node:assert/strict';
import { computeRunTimes } from '../../../../src/results/check/log/run-times.ts';
import { resolveBoundary, resolveWindow } from '../../../../src/results/check/windows.ts';
import { during, edge, makeRun, S, type RunSpec } from './make-run.ts';

const getRunTimes = (spec: RunSpec) => {
  const { run, events } = makeRun(spec);
  return computeRunTimes(run, events);
};
const defaultTimes = getRunTimes({ steps: { cut: [20, 50] }, endS: 90 });

describe('resolveWindow', () => {
  for (const [window, from, to] of [
    [during('run'), 0, 90],
    [during('cut'), 20, 50],
    [during('cut', 10), 20, 60],
    [during('recovery'), 50, 90],
    [{ text: 'baseline', from: edge('ready', 'start'), to: edge('cut', 'start') }, 0, 20],
    [{ text: 'a .. b', from: edge('cut', 'start', 5), to: edge('run', 'end', -1) }, 25, 89],
  ] as const) {
    it(`resolves ${window.text} to ${String(from)}..${String(to)} s`, () => {
      assert.deepEqual(resolveWindow(window, defaultTimes), {
        found: true,
        fromNs: from * S,
        toNs: to * S,
      });
    });
  }

  it('can extend past the end of the run', () => {
    const window = resolveWindow(during('cut', 60), defaultTimes);
    assert.deepEqual(window, { found: true, fromNs: 20 * S, toNs: 110 * S });
  });

  for (const [name, window, reason] of [
    ['a step that was not injected', during('other'), /'other' was not injected/],
    ['an empty window', { text: 'x', from: edge('cut', 'end'), to: edge('cut', 'end') }, /empty/],
    ['a window that ends before it starts', { text: 'x', from: edge('cut', 'end'), to: edge('cut', 'start') }, /empty/],
    ['a window after the end of the run', { text: 'x', from: edge('run', 'end', 5), to: edge('run', 'end', 9) }, /5 s before the window/],
  ] as const) {
    it(`does not resolve ${name}`, () => {
      const resolved = resolveWindow(window, defaultTimes);
      assert.equal(resolved.found, false);
      assert.match(resolved.reason, reason);
    });
  } // prettier-ignore

  it('resolves nothing when the lab never became ready', () => {
    const neverReady = getRunTimes({ ready: false, reason: 'never-ready' });
    assert.match((resolveWindow(during('run'), neverReady) as { reason: string }).reason, /never became ready/);
  });

  for (const [spec, boundary, reason] of [
    [{ reason: 'truncated' }, edge('cut', 'start'), "the log ends before step 'cut'"],
    [{ reason: 'truncated' }, edge('baseline', 'end'), 'the log ends before the first fault'],
    [{ reason: 'truncated' }, edge('recovery', 'start'), 'the log ends before the recovery phase'],
    [{ reason: 'interrupted' }, edge('cut', 'start'), "the run was interrupted before step 'cut'"],
    [{ reason: 'interrupted', ready: false }, edge('cut', 'start'), 'the run was interrupted before the lab was ready'],
  ] as const) {
    it(`says that ${reason}`, () => {
      assert.deepEqual(resolveBoundary(boundary, getRunTimes(spec)), { found: false, reason });
    });
  }

  it('extends an unfinished step past the end of the run', () => {
    const killed = getRunTimes({ steps: { cut: [20, null] }, endS: 30, reason: 'truncated' });
    assert.deepEqual(resolveBoundary(edge('cut', 'end', 5), killed), {
      found: true,
      atNs: Infinity,
    });
    assert.equal(killed.reason, 'truncated');
  });

  it('has no recovery window when the run ended before it', () => {
    const interrupted = getRunTimes({ steps: { cut: [20, null] }, endS: 30, reason: 'interrupted' });
    assert.match(
      (resolveBoundary(edge('recovery', 'start'), interrupted) as { reason: string }).reason,
      /before the recovery phase/,
    );
  });

  it('uses the planned windows in a control run', () => {
    const { run, events } = makeRun({ endS: 90 });
    const steps = [
      {
        id: 's',
        position: { file: '', line: 1, column: 1 },
        startNs: 10 * S,
        endNs: 20 * S,
        active: [],
        faults: [],
        describe: '',
      },
    ];
    const control = { ...run, noFaults: true, plan: { ...run.plan, steps } };
    const resolved = resolveWindow(during('s'), computeRunTimes(control, events));
    assert.deepEqual(resolved, { found: true, fromNs: 10 * S, toNs: 20 * S });
  });
});

describe('computeRunTimes', () => {
  it('covers all the time in which a fault may have acted', () => {
    const { run, events } = makeRun({ endS: 90 });
    /** Returns a boundary event that took from 5 ns before to 7 ns after its scheduled time. */
    const boundaryEvent = (name: 'start' | 'on' | 'off' | 'end', atS: number) =>
      ({
        t: atS * S,
        type: 'edge',
        step: 's',
        edge: name,
        scheduled: atS * S,
        from: atS * S - 5,
        to: atS * S + 7,
      }) as const;
    const allEvents = [
      ...events,
      boundaryEvent('start', 1),
      boundaryEvent('on', 1),
      boundaryEvent('off', 3),
      boundaryEvent('on', 5),
      boundaryEvent('off', 6),
      boundaryEvent('end', 8),
    ];
    const step = computeRunTimes(run, allEvents).steps.get('s');
    assert.deepEqual(step, {
      id: 's',
      isFault: true,
      scheduled: { start: S, end: 8 * S },
      startNs: S - 5,
      endNs: 8 * S + 7,
      active: [
        { fromNs: S - 5, toNs: 3 * S + 7 },
        { fromNs: 5 * S - 5, toNs: 6 * S + 7 },
      ],
    });
  });
});
