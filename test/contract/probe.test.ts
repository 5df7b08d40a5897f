import assert from 'node:assert/strict';
import { findProbeKind, probeKinds } from '../../src/plugins/probe/registry.ts';
import { defineProbeTests } from './probe-contract.ts';

describe('probes', () => {
  it('returns undefined for an unknown kind', () => {
    assert.equal(findProbeKind('ping'), undefined);
    assert.equal(findProbeKind('toString'), undefined);
  });

  for (const kind of Object.values(probeKinds)) defineProbeTests(kind);
});
