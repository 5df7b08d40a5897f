import assert from 'node:assert/strict';
import { load } from 'js-yaml';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { computeBoundaries } from '../../src/experiment/engine/timeline/boundaries.ts';
import type { PlacedStep } from '../../src/experiment/engine/timeline/place-steps.ts';
import type { FaultKind, ResolvedFaultParams } from '../../src/plugins/fault/fault.ts';
import { composeStates } from '../../src/model/desired-state/compose.ts';
import type { WireDirection } from '../../src/model/desired-state/desired-effect.ts';
import { EXAMPLE_TOPOLOGY as topology } from './example-topology.ts';

const TARGET_KEYS = ['link', 'end', 'node', 'toward', 'direction'];
const defaultDirection: WireDirection = { link: 'dci', direction: 'a>b' };
const span = { fromNs: 5e9, toNs: 65e9 };

/**
 * Splits a kind's example into its parameters and the keys that select its target. A kind with `selectsOwnTarget` selects the
 * target through its own parameters.
 */
function parseExample(kind: FaultKind<unknown>): {
  input: Record<string, unknown>;
  target: string[];
} {
  const step = load(kind.example) as Record<string, Record<string, unknown>>;
  assert.deepEqual(Object.keys(step), [kind.name], 'the example is one fault of this kind');
  const entries = Object.entries(step[kind.name] ?? {});
  const targetKeys = kind.selectsOwnTarget === true ? [] : TARGET_KEYS;
  return {
    input: Object.fromEntries(entries.filter(([key]) => !targetKeys.includes(key))),
    target: entries.map(([key]) => key).filter((key) => TARGET_KEYS.includes(key)),
  };
}

function resolveParams(kind: FaultKind<unknown>, params: unknown): ResolvedFaultParams<unknown> {
  const nodes = (name: string): readonly string[] | undefined =>
    topology.nodes.some((node) => node.name === name) ? [name] : undefined;
  const random = xoroshiro128plus(1);
  const resolved =
    kind.resolve === undefined ? { params } : kind.resolve(params, { topology, nodes, random, read: () => undefined });
  assert.ok(resolved !== undefined && 'params' in resolved, JSON.stringify(resolved));
  return resolved;
}

/** Defines the contract tests that every fault kind must pass. */
export function defineFaultTests(kind: FaultKind<unknown>): void {
  describe(`fault ${kind.name}`, () => {
    const params = (): unknown => resolveParams(kind, kind.schema.parse(parseExample(kind).input)).params;
    const targetDirection = (): WireDirection => resolveParams(kind, params()).directions?.[0] ?? defaultDirection;

    it('describes itself', () => {
      assert.match(kind.about, /^[A-Z].{20,}\.$/);
      assert.match(kind.verificationMethod, /^\S.{10,}[^.]$/);
      assert.ok(kind.describe(params()).length > 3);
    });

    it('declares on which vendor nodes it works', () => {
      assert.ok(kind.vendorSupport !== undefined, 'add vendorSupport');
      const changesInterface = kind.scope === 'node' && kind.targetType === 'ends';
      assert.ok(!changesInterface || kind.vendorSupport !== 'all', 'a VM does not see the interfaces of its container');
    });

    it('has an example with a target', () => {
      if (kind.selectsOwnTarget === true) assert.ok((resolveParams(kind, params()).directions ?? []).length > 0);
      else assert.ok(parseExample(kind).target.length > 0);
    });

    it('rejects an unknown parameter', () => {
      const { input } = parseExample(kind);
      assert.equal(kind.schema.safeParse({ ...input, nonsense: '1s' }).success, false);
    });

    it('accepts its example', () => {
      assert.equal(kind.validate?.(params()), undefined);
    });

    it('has parameters that survive a JSON round trip', () => {
      assert.deepEqual(JSON.parse(JSON.stringify(params())), params());
    });

    it('expects ratios between 0 and 1', () => {
      for (const effect of kind.getExpectedEffects?.(params()) ?? []) {
        if ('ratio' in effect && effect.ratio !== null) assert.ok(effect.ratio >= 0 && effect.ratio <= 1);
      }
    });

    if (kind.scope !== 'wire') return;

    it('returns desired states only for the given direction', () => {
      const { link, direction } = targetDirection();
      const states = kind.getDesiredEffects(params(), { link, direction }, 'step#1');
      assert.ok(states.length > 0);
      for (const desired of states) {
        assert.deepEqual([desired.link, desired.direction, desired.fault], [link, direction, 'step#1']);
      }
      assert.deepEqual(JSON.parse(JSON.stringify(states)), states);
      assert.equal(composeStates(states).size, 1);
    });

    it('returns deterministic phases that are sorted and within the span', () => {
      const phases = (seed: number): unknown =>
        kind.phases?.(params(), targetDirection(), 'step', span, xoroshiro128plus(seed));
      assert.deepEqual(phases(1), phases(1));
      let previousEndNs = span.fromNs;
      for (const phase of kind.phases?.(params(), targetDirection(), 'step', span, xoroshiro128plus(1)) ?? []) {
        assert.ok(phase.fromNs >= previousEndNs && phase.toNs > phase.fromNs && phase.toNs <= span.toNs);
        previousEndNs = phase.toNs;
        for (const desired of phase.wants) assert.equal(desired.fault, 'step');
      }
    });

    it('clears its desired state at the end', () => {
      const step: PlacedStep = {
        id: 'step',
        startNs: span.fromNs,
        endNs: span.toNs,
        active: [span],
        faults: [
          {
            kind: kind.name,
            params: params(),
            target: { directions: [targetDirection()], endpoints: [] },
          },
        ],
      };
      const last = computeBoundaries([step], 1).at(-1);
      assert.deepEqual([last?.atNs, last?.effects], [span.toNs, []]);
    });
  });
}
