import { frameClasses } from './frame-classes.ts';
import { describeMeasurements } from './measured-scenario.ts';
import { protocols } from './protocols/protocols.ts';

describe('fault filters measured by tcpdump', () => {
  describeMeasurements(frameClasses);
  describeMeasurements(protocols);
});
