import assert from 'node:assert/strict';
import { getSignalName } from '../../src/observe/signal-preference.ts';

/** Asserts that every signal declares which values are better, in a form that fits its type. */
export function checkDirections(kind, specs) {
  for (const { path, valueType, states } of specs) {
    const direction = kind.better[getSignalName(path)];
    assert.ok(direction !== undefined, `${path} is missing in \`better\``);
    if (direction === 'depends') continue;
    assert.equal(typeof direction === 'object', valueType === 'state', path);
    for (const state of direction.good ?? direction.bad ?? []) {
      assert.ok(states?.includes(state) ?? true, `${path} has no state ${state}`);
    }
  }
}
