import assert from 'node:assert/strict';
import { observerKind, observerKinds } from '../../src/observe/registry.ts';
import { describeObserver } from './observer-contract.ts';

describe('observers', () => {
  it('returns undefined for an unknown kind', () => {
    assert.equal(observerKind('bgpp'), undefined);
    assert.equal(observerKind('constructor'), undefined);
  });

  for (const kind of Object.values(observerKinds)) describeObserver(kind);
});
