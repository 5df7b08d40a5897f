import assert from 'node:assert/strict';
import { findPreference } from '../../src/plugins/observe/signal-preference.ts';

/**
 * Asserts that a probe or observer kind declares, in `preferences`, which values of each signal are better. State signals
 * list good or bad states, and other signals say 'higher' or 'lower'. Any signal may say 'depends'.
 */
export function assertSignalPreferences(kind, specs, params?) {
  for (const { path, valueType, states } of specs) {
    const preference = findPreference(kind, params, path);
    assert.ok(preference !== undefined, `${path} is missing from \`preferences\``);
    if (preference === 'depends') continue;
    assert.equal(typeof preference === 'object', valueType === 'state', path);
    for (const state of preference.good ?? preference.bad ?? []) {
      assert.ok(states?.includes(state) ?? true, `${path} has no state ${state}`);
    }
  }
}
