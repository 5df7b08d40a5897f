import { ChaosError } from '../errors/chaos-error.ts';
import type { DockerRequest } from '../lab/containerlab/choose-docker.ts';
import type { Topology } from '../lab/topology.ts';
import { didYouMean } from '../scenario/suggest-name.ts';

/** The requested driver, kernel, clock and Docker daemon of a lab. */
export interface PlacementRequest extends DockerRequest {
  /** The name of a lab driver, such as 'netns' or 'containerlab'. */
  readonly driver: string;
}

type DriverRequest = Pick<PlacementRequest, 'driver'> & Partial<PlacementRequest>;

/**
 * Validates `--driver` and its related options.
 * @throws ChaosError 'usage'
 */
export async function checkDriver({ driver, docker = 'auto' }: DriverRequest): Promise<void> {
  const { drivers } = await import('../lab/registry.ts');
  if (!Object.hasOwn(drivers, driver)) {
    const names = Object.keys(drivers);
    throw new ChaosError('usage', `--driver: ${JSON.stringify(driver)} is not one of ${names.join(', ')}`, {
      hint: didYouMean(driver, names),
    });
  }
  if (docker !== 'auto' && driver !== 'containerlab') {
    throw new ChaosError('usage', `--docker ${docker} needs --driver containerlab`);
  }
}

/** Returns the driver for a lab. An existing lab always uses `attach`, and conflicting options are rejected. */
export function resolveDriver(
  { attached }: Topology,
  { driver, kernel = 'auto', clock = 'auto', docker = 'auto' }: DriverRequest,
): string {
  const isAttach = driver === 'attach';
  if (attached === undefined) {
    if (!isAttach) return driver;
    throw new ChaosError('usage', '--driver attach needs an existing lab', {
      hint: 'name it in the scenario: lab: {attach: NAME}',
    });
  }
  const conflicts = [
    ...(driver === 'netns' || isAttach ? [] : [`--driver ${driver}`]),
    ...(kernel === 'embedded' ? ['--kernel embedded'] : []),
    ...(clock === 'warp' ? ['--clock warp'] : []),
    ...(docker === 'own' ? ['--docker own'] : []),
  ];
  if (conflicts.length === 0) return 'attach';
  throw new ChaosError(
    'usage',
    `cannot use ${conflicts.join(' ')}: lab '${attached.lab}' is already running, on the host kernel in real time`,
  );
}
