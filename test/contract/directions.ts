import assert from 'node:assert/strict';
import { getSignalName } from '../../src/observe/signal-preference.ts';

/** Asserts that every signal declares which values are better, in a form that fits its type. */
export function assertSignalPreferences(kind, specs) {
  for (const { path, valueType, states } of specs) {
    const preference = kind.better[getSignalName(path)];
    assert.ok(preference !== undefined, `${path} is missing in \`better\``);
    if (preference === 'depends') continue;
    assert.equal(typeof preference === 'object', valueType === 'state', path);
    for (const state of preference.good ?? preference.bad ?? []) {
      assert.ok(states?.includes(state) ?? true, `${path} has no state ${state}`);
    }
  }
}
