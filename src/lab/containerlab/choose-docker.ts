import { ChaosError } from '../../errors/chaos-error.ts';
import type { DockerLocationName } from './docker-location.ts';

export interface DockerRequest {
  readonly docker: 'own' | 'host' | 'auto';
  readonly kernel: 'host' | 'embedded' | 'auto';
  readonly clock: 'real' | 'warp' | 'auto';
}

/** Whether a lab of containers can be had there. */
export type DockerAvailability =
  | { readonly works: true; readonly detail: string }
  | {
      readonly works: false;
      /** why not */
      readonly detail: string;
      /** argv that repairs it, where one does */
      readonly fix?: readonly string[];
    };

export type DockerAvailabilities = Readonly<Record<DockerLocationName, DockerAvailability>>;

export interface DockerChoice {
  readonly place: DockerLocationName;
  /** one line for people: what was chosen, and why */
  readonly why: string;
}

/** What each place is, for people. */
export const DOCKER_LOCATION_LABELS: Readonly<Record<DockerLocationName, string>> = {
  host: "the host's Docker",
  own: 'a private Docker in a sandbox on the host kernel',
  guest: 'a private Docker in the embedded kernel',
};

/**
 * Where the Docker of a lab runs: the machine's where one answers, since people's images are in it; else one of the run's
 * own, on the host's kernel where that can have it, or in the embedded kernel. What was asked for by name is taken or
 * refused, never replaced.
 * @throws ChaosError 'cannot-run-here' with every place that was possible, and what it lacks
 */
export function chooseDocker(
  request: DockerRequest,
  availabilities: DockerAvailabilities,
): DockerChoice {
  if (request.clock === 'warp') {
    // its start-up waits in loops that no time passes in (tried on 7.3: containerd's shim stood still)
    throw new ChaosError('cannot-run-here', 'Docker cannot run with the warp clock', {
      hint: 'use --clock real or --driver netns',
    });
  }
  const locations = candidateLocations(request);
  const rejected: string[] = [];
  for (const location of locations) {
    const availability = availabilities[location];
    if (!availability.works) {
      rejected.push(`${DOCKER_LOCATION_LABELS[location]}: ${availability.detail}`);
      continue;
    }
    const reasons = [
      `${DOCKER_LOCATION_LABELS[location]} (${availability.detail})`,
      ...rejected.map((each) => `cannot use ${each}`),
    ];
    return { place: location, why: reasons.join('; ') };
  }
  const fixes = locations.flatMap((location) => {
    const availability = availabilities[location];
    return !availability.works && availability.fix !== undefined
      ? [availability.fix.join(' ')]
      : [];
  });
  const canUseEmbedded =
    request.kernel === 'host' && request.docker !== 'host' && availabilities.guest.works;
  if (canUseEmbedded) fixes.push('--kernel embedded');
  throw new ChaosError(
    'cannot-run-here',
    `no usable Docker was found for this lab: ${rejected.join('; ')}`,
    { hint: [...new Set(fixes), '--driver netns'].join('\n  or: ') },
  );
}

/** Best first. */
function candidateLocations({ docker, kernel }: DockerRequest): readonly DockerLocationName[] {
  if (docker === 'host') {
    if (kernel !== 'embedded') return ['host'];
    throw new ChaosError('usage', "the host's Docker cannot run on the embedded kernel", {
      hint: 'use --kernel host or --docker own',
    });
  }
  const privateLocations: readonly DockerLocationName[] =
    kernel === 'auto' ? ['own', 'guest'] : kernel === 'host' ? ['own'] : ['guest'];
  return docker === 'own' || kernel === 'embedded'
    ? privateLocations
    : ['host', ...privateLocations];
}
