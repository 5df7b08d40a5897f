import assert from 'node:assert/strict';
import { findObserverKind, observerKinds } from '../../src/plugins/observe/registry.ts';
import { defineObserverTests } from './observer-contract.ts';

describe('observers', () => {
  it('returns undefined for an unknown kind', () => {
    assert.equal(findObserverKind('bgpp'), undefined);
    assert.equal(findObserverKind('constructor'), undefined);
  });

  for (const kind of Object.values(observerKinds)) defineObserverTests(kind);
});
