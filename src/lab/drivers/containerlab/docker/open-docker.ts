import type { LabContext } from '../../lab.ts';
import type { DockerLocation } from './docker-location.ts';
import type { LabDocker } from './lab-docker.ts';

/** Starts or connects to the Docker daemon at the given location. */
export async function openDocker(location: DockerLocation, context: LabContext): Promise<LabDocker> {
  switch (location.place) {
    case 'guest': {
      const { openGuestDocker } = await import('./guest-docker.ts');
      return openGuestDocker(context);
    }
    case 'own': {
      const { openSandboxDocker } = await import('./sandbox-docker.ts');
      return openSandboxDocker(location, context);
    }
    case 'host': {
      const { openHostDocker } = await import('./host-docker.ts');
      return openHostDocker(location, context);
    }
    default:
      return location satisfies never;
  }
}
