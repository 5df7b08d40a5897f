import { ChaosError } from '../../../../base/errors/chaos-error.ts';
import type { DockerLocationName } from './docker-location.ts';

/** The user's `--docker`, `--kernel` and `--clock` options. 'own' means a private Docker daemon. */
export interface DockerRequest {
  readonly docker: 'own' | 'host' | 'auto';
  readonly kernel: 'host' | 'embedded' | 'auto';
  readonly clock: 'real' | 'warp' | 'auto';
}

/** Whether a container lab can run on a given Docker daemon. */
export type DockerAvailability =
  | { readonly works: true; readonly detail: string }
  | {
      readonly works: false;
      /** The reason why the daemon cannot be used. */
      readonly detail: string;
      /** The command that fixes the problem, if there is one. */
      readonly fix?: readonly string[];
    };

export type DockerAvailabilities = Readonly<Record<DockerLocationName, DockerAvailability>>;

export interface DockerChoice {
  readonly place: DockerLocationName;
  /** One line for the user that explains the choice. */
  readonly why: string;
}

const DOCKER_LOCATION_LABELS: Readonly<Record<DockerLocationName, string>> = {
  host: "the host's Docker",
  own: 'a private Docker in a sandbox on the host kernel',
  guest: 'a private Docker in the embedded kernel',
};

/**
 * Chooses the Docker daemon for a lab. The host's daemon is preferred, because it has the user's images. The second
 * choice is a private daemon on the host kernel, and the third is a private daemon in the embedded kernel. If the user
 * requests a daemon explicitly, there is no fallback.
 * @throws ChaosError 'cannot-run-here' with every candidate and the reason why it is unusable
 */
export function chooseDocker(request: DockerRequest, availabilities: DockerAvailabilities): DockerChoice {
  if (request.clock === 'warp') {
    // The warp clock advances only while the kernel is idle, but Docker uses busy loops during startup. On Linux 7.3,
    // containerd's shim hung.
    throw new ChaosError('cannot-run-here', 'Docker cannot run with the warp clock', {
      hint: 'use --clock real or --driver netns',
    });
  }
  const rejected: string[] = [];
  const fixes: string[] = [];
  for (const location of candidateLocations(request)) {
    const availability = availabilities[location];
    const label = DOCKER_LOCATION_LABELS[location];
    if (availability.works) {
      const reasons = [`${label} (${availability.detail})`, ...rejected.map((each) => `cannot use ${each}`)];
      return { place: location, why: reasons.join('; ') };
    }
    rejected.push(`${label}: ${availability.detail}`);
    if (availability.fix !== undefined) fixes.push(availability.fix.join(' '));
  }
  const canUseEmbedded = request.kernel === 'host' && request.docker !== 'host' && availabilities.guest.works;
  if (canUseEmbedded) fixes.push('--kernel embedded');
  throw new ChaosError('cannot-run-here', `no usable Docker was found for this lab: ${rejected.join('; ')}`, {
    hint: [...new Set(fixes), '--driver netns'].join('\n  or: '),
  });
}

/** Returns the candidates in order of preference. */
function candidateLocations({ docker, kernel }: DockerRequest): readonly DockerLocationName[] {
  if (docker === 'host') {
    if (kernel !== 'embedded') return ['host'];
    throw new ChaosError('usage', "the host's Docker cannot run on the embedded kernel", {
      hint: 'use --kernel host or --docker own',
    });
  }
  const privateLocations: readonly DockerLocationName[] =
    kernel === 'auto' ? ['own', 'guest'] : kernel === 'host' ? ['own'] : ['guest'];
  return docker === 'own' || kernel === 'embedded' ? privateLocations : ['host', ...privateLocations];
}
