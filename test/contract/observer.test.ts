import assert from 'node:assert/strict';
import { routingProtocols } from '../../src/model/events/routing-protocols.ts';
import { findObserverKind, observerKinds } from '../../src/plugins/observe/registry.ts';
import { defineObserverTests } from './observer-contract.ts';

describe('observers', () => {
  it('returns undefined for an unknown kind', () => {
    assert.equal(findObserverKind('bgpp'), undefined);
    assert.equal(findObserverKind('constructor'), undefined);
  });

  it('has the observer and the signal that each routing protocol names', () => {
    for (const { title, observer } of routingProtocols)
      assert.ok(findObserverKind(observer.kind)?.labels[observer.count], title);
  });

  for (const kind of Object.values(observerKinds)) defineObserverTests(kind);
});
