import type { LabDriver } from '../lab.ts';

/** Deploys real containers with an unmodified containerlab, on a private Docker daemon or on the host's daemon. */
export const containerlabDriver: LabDriver = {
  name: 'containerlab',
  about: 'Docker containers, deployed by an unmodified containerlab 0.79 (see --docker)',
  async start(topology, context) {
    const { startContainerLab } = await import('./start-lab.ts');
    return startContainerLab(topology, context);
  },
};
