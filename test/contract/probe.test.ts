import assert from 'node:assert/strict';
import { probeKind, probeKinds } from '../../src/probe/registry.ts';
import { describeProbe } from './probe-contract.ts';

describe('probes', () => {
  it('returns undefined for an unknown kind', () => {
    assert.equal(probeKind('ping'), undefined);
    assert.equal(probeKind('toString'), undefined);
  });

  for (const kind of Object.values(probeKinds)) describeProbe(kind);
});
