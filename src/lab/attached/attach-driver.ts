import type { LabDriver } from '../lab.ts';

/** A lab of containerlab that runs already: what attaching takes is loaded with the first. */
export const attachDriver: LabDriver = {
  name: 'attach',
  about: 'an existing containerlab lab (lab: {attach: NAME}); faults are injected inside its nodes',
  async start(topology, context) {
    const { attachToLab } = await import('./attach-to-lab.ts');
    return attachToLab(topology, context);
  },
};
