import { linkFaults } from './link-faults.ts';
import { describeMeasurements } from './measured-scenario.ts';

describe('fault effects measured by independent tools', () => {
  describeMeasurements(linkFaults);
});
