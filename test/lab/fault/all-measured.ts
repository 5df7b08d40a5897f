import { frameClasses } from './frame-classes.ts';
import { linkFaults } from './link-faults.ts';
import { moves } from './move/move.ts';
import { processFaults } from './processes.ts';
import { protocols } from './protocols/protocols.ts';
import { serviceFaults } from './services.ts';

/** Together, these scenarios measure every kind of fault and every frame class. */
export const MEASURED_SCENARIOS = [linkFaults, moves, frameClasses, protocols, processFaults, serviceFaults];
