import assert from 'node:assert/strict';
import { buildPageNetwork } from '../../../../../../src/results/report/html/network/build-network.ts';
import type { PageNetwork } from '../../../../../../src/results/report/html/network/network-data.ts';
import { createCheckContext } from '../../../../../../src/results/check/evaluate-run.ts';
import type { RunEvent } from '../../../../../../src/model/events/events.ts';
import { makeRun, position, S, type RunSpec } from '../../../check/make-run.ts';
import { lab } from '../../../../plugins/observe/two-site-lab.ts';

const directions = [{ link: 'dci', direction: 'a>b' }] as const;
const fault = (kind: string, params: unknown, target: object) => ({
  kind,
  params,
  target: { directions: [], endpoints: [], ...target },
});
const step = (id: string, ...faults: ReturnType<typeof fault>[]) => ({
  id,
  position,
  startNs: 0,
  endNs: 0,
  active: [],
  describe: 'planned description',
  faults,
});

function buildNetwork(spec: RunSpec, lanes = []): PageNetwork {
  const plan = { topology: lab, groups: {}, observers: [], probes: [], ...spec.plan };
  const { run, events } = makeRun({ ...spec, plan });
  const { histories, times } = createCheckContext(run, events);
  const span = { fromNs: 0, toNs: 100 * S };
  return buildPageNetwork({ plan: run.plan, events, histories, times, span, lanes });
}

/** Returns the labels at a time, such as 'fw-a: master'. */
function labelsAt({ overlays, stateTables }: PageNetwork, seconds: number): readonly string[] {
  return overlays.flatMap(({ target, stateTableIndex, steps = [] }) => {
    let value: unknown;
    for (let i = 0; i < steps.length && Number(steps[i]) <= seconds * 1e3; i += 2) value = steps[i + 1];
    const state = stateTables[stateTableIndex]?.[String(value)];
    const { type: _, ...location } = target;
    return state === undefined ? [] : [`${Object.values(location).join(' ')}: ${state.label}`];
  });
}

describe('buildPageNetwork', () => {
  it('labels the master and the link faults while they apply', () => {
    const cut = step('cut', fault('black-hole', {}, { directions }));
    const observers = [{ id: 'gw', kind: 'vrrp', params: { group: 51, nodes: ['fw-a', 'fw-b'] } }];
    const network = buildNetwork({
      signals: {
        'gw.holds["fw-a"]': [
          [0, true],
          [30, false],
        ],
        'gw.holds["fw-b"]': [
          [0, false],
          [20, true],
        ],
      },
      types: { 'gw.holds["fw-a"]': 'boolean', 'gw.holds["fw-b"]': 'boolean' },
      steps: { cut: [10, 40] },
      plan: { observers, steps: [cut] },
    });
    assert.deepEqual(labelsAt(network, 5), ['fw-a: master']);
    assert.deepEqual(labelsAt(network, 25), ['dci a>b: cut', 'fw-a: master', 'fw-b: master']);
    assert.deepEqual(labelsAt(network, 50), ['fw-b: master']);
    // The page uses `exclusiveGroup` to detect that two masters are a conflict.
    assert.deepEqual([...new Set(network.overlays.map(({ exclusiveGroup }) => exclusiveGroup))], [undefined, 'gw']);
  });

  it('marks the values of a trace as averages', () => {
    const impair = fault('impair', { impairment: { delayNs: 70e6 }, match: {} }, { directions });
    const row = { type: 'edge', step: 'drive', edge: 'row', row: 2, fault: 0 };
    const t = 11 * S;
    const network = buildNetwork({
      steps: { drive: [10, 20], steady: [30, 40] },
      more: [{ ...row, t, scheduled: t, from: t, to: t }],
      plan: { steps: [step('drive', impair), step('steady', impair)] },
    });
    assert.deepEqual(labelsAt(network, 15), ['dci a>b: delay 70 ms on average']);
    assert.deepEqual(labelsAt(network, 35), ['dci a>b: delay 70 ms']);
  });

  it('shows targets that were selected during the run', () => {
    const steps = [step('stop', fault('node-stop', {}, {}))];
    const target = {
      type: 'target',
      step: 'stop',
      fault: 0,
      by: 'node: now gw.master',
      names: ['fw-b'],
      directions: [],
      endpoints: [],
      nodes: ['fw-b'],
    } as const;
    const network = buildNetwork({
      steps: { stop: [10, 20] },
      more: [{ t: 10 * S, ...target }],
      plan: { steps },
    });
    assert.deepEqual(labelsAt(network, 15), ['fw-b: planned description']);
  });

  it('distinguishes a stopped node from a fenced node, and shows daemons that exited', () => {
    const eventAt = (t: number, event: object): RunEvent => ({ t: t * S, ...event }) as RunEvent;
    const network = buildNetwork({
      steps: { stop: [10, 20] },
      more: [
        eventAt(10, { type: 'node-down', node: 'fw-a' }),
        eventAt(20, { type: 'node-up', node: 'fw-a', level: 'pid' }),
        eventAt(30, { type: 'node-down', node: 'fw-b' }),
        eventAt(30, { type: 'service-exited', node: 'r1', service: 'zebra', code: null, signal: 'SIGKILL' }),
        eventAt(40, { type: 'service-started', node: 'r1', service: 'zebra' }),
      ],
      plan: { steps: [step('stop', fault('node-stop', {}, { nodes: ['fw-a'] }))] },
    });
    assert.deepEqual(labelsAt(network, 15), ['fw-a: planned description', 'fw-a: off']);
    assert.deepEqual(labelsAt(network, 35), ['fw-b: fenced', 'r1: zebra exited']);
    assert.deepEqual(labelsAt(network, 45), ['fw-b: fenced']);
  });

  it('omits routers that were never neighbors, and stays small if a signal changes constantly', () => {
    const path = (from: string, to: string): string => `core.state["${from}","${to}"]`;
    const flapping = Array.from({ length: 20_000 }, (_, i) => [i / 250, i % 2 === 0 ? 'full' : 'init'] as const);
    const network = buildNetwork({
      signals: { [path('r1', 'r2')]: flapping, [path('r2', 'r1')]: [[0, 'none']] },
      types: { [path('r1', 'r2')]: 'state', [path('r2', 'r1')]: 'state' },
      plan: { observers: [{ id: 'core', kind: 'ospf', params: { nodes: ['r1', 'r2'] } }] },
    });
    assert.deepEqual(
      network.overlays.map(({ source }) => source),
      [path('r1', 'r2')],
    );
    assert.ok(JSON.stringify(network.overlays).length < 10_000);
  });
});
