import assert from 'node:assert/strict';
import { faultKinds } from '../../../src/plugins/fault/registry.ts';
import { PROTOCOL_CLASSES } from '../../../src/model/desired-state/desired-effect.ts';
import { CLASS_CASES } from './frame-classes.ts';
import { describeMeasurements } from './measured-scenario.ts';
import { moves } from './move/move.ts';
import { processFaults } from './processes.ts';
import { PROTOCOL_WORDS } from './protocols/protocols.ts';
import { serviceFaults } from './services.ts';
import { linkFaults } from './link-faults.ts';

const scenarios = [linkFaults, moves, processFaults, serviceFaults];

/** Measures the real effects of faults in the embedded kernel with independent tools. */
describe('fault effects measured by independent tools', function () {
  this.timeout(600_000);
  const injected = new Set<string>();

  for (const scenario of scenarios) describeMeasurements(scenario, injected);

  describe('coverage of the fault registry', () => {
    const measured = new Set(scenarios.flatMap(({ measurements }) => measurements.map(({ kind }) => kind)));
    for (const kind of Object.keys(faultKinds)) {
      it(kind, () => {
        assert.ok(measured.has(kind), `no independent tool measures ${kind}`);
        assert.ok(injected.has(kind), `${kind} was not injected in any of these runs`);
      });
    }

    it('has a case for every frame class, which measured-filters.test.ts runs', () => {
      const names = [...CLASS_CASES.map(({ name }) => name), ...Object.keys(PROTOCOL_WORDS)];
      for (const protocol of PROTOCOL_CLASSES) assert.ok(names.includes(protocol), protocol);
    });
  });
});
