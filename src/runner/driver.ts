import { ChaosError } from '../errors.ts';
import type { DockerAsked } from '../lab/containerlab/choose-docker.ts';
import type { Topology } from '../lab/topology.ts';
import { nearName } from '../scenario/near-name.ts';

/** What is asked for of the place where a lab becomes real. */
export interface AskedPlace extends DockerAsked {
  /** a key of the driver registry */
  readonly driver: string;
}

type AskedDriver = Pick<AskedPlace, 'driver'> & Partial<AskedPlace>;

/** `--driver` and what goes with it. @throws ChaosError 'usage' */
export async function checkDriver({ driver, docker = 'auto' }: AskedDriver): Promise<void> {
  const { drivers } = await import('../lab/registry.ts');
  if (!Object.hasOwn(drivers, driver)) {
    const names = Object.keys(drivers);
    const near = nearName(driver, names);
    throw new ChaosError(
      'usage',
      `--driver: ${JSON.stringify(driver)} is not one of ${names.join(', ')}`,
      { hint: near === undefined ? undefined : `did you mean ${near}?` },
    );
  }
  if (docker !== 'auto' && driver !== 'containerlab') {
    throw new ChaosError('usage', `--docker ${docker} needs --driver containerlab`);
  }
}

/** The driver of a lab that runs already: who deployed it has chosen, and nobody can choose another. */
export function driverFor(
  { attached }: Topology,
  { driver, kernel = 'auto', clock = 'auto', docker = 'auto' }: AskedDriver,
): string {
  const isAttach = driver === 'attach';
  if (attached === undefined) {
    if (!isAttach) return driver;
    throw new ChaosError('usage', '--driver attach needs an existing lab', {
      hint: 'name it in the scenario: lab: {attach: NAME}',
    });
  }
  const wrong = [
    ...(driver === 'netns' || isAttach ? [] : [`--driver ${driver}`]),
    ...(kernel === 'embedded' ? ['--kernel embedded'] : []),
    ...(clock === 'warp' ? ['--clock warp'] : []),
    ...(docker === 'own' ? ['--docker own'] : []),
  ];
  if (wrong.length === 0) return 'attach';
  throw new ChaosError(
    'usage',
    `cannot use ${wrong.join(' ')}: lab '${attached.lab}' is already running, on the host kernel in real time`,
  );
}
