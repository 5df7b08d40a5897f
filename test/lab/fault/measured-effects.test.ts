import { linkFaults } from './link-faults.ts';
import { describeMeasurements } from './measured-scenario.ts';
import { MEASURED_SCENARIOS } from './all-measured.ts';

describe('fault effects measured by independent tools', () => {
  // The link faults have a file of their own, which is part of `npm test`.
  for (const scenario of MEASURED_SCENARIOS.filter((each) => each !== linkFaults)) describeMeasurements(scenario);
});
