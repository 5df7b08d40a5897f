import assert from 'node:assert/strict';
import { PROTOCOL_CLASSES } from '../../src/model/desired-state/desired-effect.ts';
import { faultKinds } from '../../src/plugins/fault/registry.ts';
import { MEASURED_SCENARIOS } from '../lab/fault/all-measured.ts';
import { CLASS_CASES } from '../lab/fault/frame-classes.ts';
import { PROTOCOL_WORDS } from '../lab/fault/protocols/protocols.ts';

describe('the lab tests that measure faults with independent tools', () => {
  const measured = new Set(MEASURED_SCENARIOS.flatMap(({ measurements }) => measurements.map(({ kind }) => kind)));

  for (const kind of Object.keys(faultKinds)) {
    it(`cover ${kind}`, () => {
      assert.ok(measured.has(kind), `no independent tool measures ${kind}`);
    });
  }

  it('cover every frame class', () => {
    const names = [...CLASS_CASES.map(({ name }) => name), ...Object.keys(PROTOCOL_WORDS)];
    for (const protocol of PROTOCOL_CLASSES) assert.ok(names.includes(protocol), protocol);
  });
});
