import assert from 'node:assert/strict';
import { impair } from '../../../../../src/plugins/fault/impair/impair.ts';
import type { ImpairParams } from '../../../../../src/plugins/fault/impair/impair-schema.ts';
import { impairProfiles } from '../../../../../src/plugins/fault/impair/profiles.ts';

function parseWithProfile(input: Readonly<Record<string, unknown>>): ImpairParams {
  const expanded = impair.expandShorthands?.(input);
  assert.ok(expanded && 'written' in expanded);
  return impair.schema.parse(expanded.written);
}

describe('impair profiles', () => {
  for (const [name, { about, source }] of Object.entries(impairProfiles)) {
    it(`${name} is valid and cites its source`, () => {
      assert.match(impair.describe(parseWithProfile({ profile: name })), new RegExp(`^${name}: `));
      assert.ok(about.length > 10 && source.length > 20);
    });
  }

  it('lets explicit parameters override a profile', () => {
    const { impairment, loss } = parseWithProfile({
      profile: 'lte-moving',
      delay: '80ms',
      loss: '3%',
    });
    assert.deepEqual([impairment.delayNs, impairment.jitterNs], [80e6, 15e6]);
    assert.deepEqual(loss, { type: 'random', ratio: 0.03 });
  });

  it('uses values that match the descriptions', () => {
    const { loss } = parseWithProfile({ profile: 'sfp-dying' });
    const bits = 8 * 1518;
    const expected = 1 - (1 - 1e-7) ** bits;
    assert.ok(loss?.type === 'random' && Math.abs(loss.ratio - expected) < 1e-4);
    const { impairment } = parseWithProfile({ profile: 'congested-wan' });
    const fullQueueDelayNs = ((impairment.limitPackets ?? 0) * 1514 * 8e9) / (impairment.rateBitPerSec ?? 1);
    assert.ok(Math.abs(fullQueueDelayNs - 606e6) < 1e6);
  });

  it('rejects an unknown profile and suggests a similar name', () => {
    const rejection = impair.expandShorthands?.({ profile: 'satelite-geo' });
    assert.ok(rejection && 'message' in rejection);
    assert.equal(rejection.near, 'satellite-geo');
  });
});
