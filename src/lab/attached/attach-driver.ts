import type { LabDriver } from '../lab.ts';

/** The driver for an existing containerlab lab. Its implementation is loaded on first use. */
export const attachDriver: LabDriver = {
  name: 'attach',
  about: 'an existing containerlab lab (lab: {attach: NAME}); faults are injected inside its nodes',
  async start(topology, context) {
    const { attachToLab } = await import('./attach-to-lab.ts');
    return attachToLab(topology, context);
  },
};
