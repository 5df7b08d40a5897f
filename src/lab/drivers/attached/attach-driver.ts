import type { LabDriver } from '../lab.ts';

/** The driver for an existing containerlab lab. It first deploys a lab with vendor nodes. Its implementation is loaded on first use. */
export const attachDriver: LabDriver = {
  name: 'attach',
  about: 'an existing containerlab lab (lab: {attach: NAME}); faults are injected inside its nodes',
  async start(topology, context) {
    const { attachToLab } = await import('./attach-to-lab.ts');
    if (topology.attached?.deploy === undefined) return attachToLab(topology, context);
    const { deployLab } = await import('./deploy-lab.ts');
    return attachToLab(await deployLab(topology, topology.attached.deploy, context), context);
  },
};
