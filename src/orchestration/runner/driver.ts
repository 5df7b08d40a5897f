import { joinFirst } from '../../base/collections/lists.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { DockerRequest } from '../../lab/drivers/containerlab/docker/choose-docker.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { didYouMean } from '../../base/text/suggest-name.ts';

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
  const { drivers } = await import('../../lab/drivers/registry.ts');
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

/** Returns the driver for a lab. An existing lab or a lab with vendor nodes always uses `attach`, and conflicting options are rejected. */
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
  const isDeployed = attached.deploy !== undefined;
  const conflicts = [
    ...(driver === 'netns' || isAttach || isDeployed ? [] : [`--driver ${driver}`]),
    ...(kernel === 'embedded' ? ['--kernel embedded'] : []),
    ...(clock === 'warp' ? ['--clock warp'] : []),
    ...(docker === 'own' ? ['--docker own'] : []),
  ];
  if (conflicts.length === 0) return 'attach';
  const reason = isDeployed ? "has vendor nodes, which run in the machine's Docker" : 'is already running';
  throw new ChaosError(
    'usage',
    `cannot use ${conflicts.join(' ')}: lab '${attached.lab}' ${reason}, on the host kernel in real time`,
    { hint: `remove ${conflicts.join(' ')}` },
  );
}

/**
 * Rejects a lab with vendor nodes for a command other than `chaos run`.
 * @param reason completes the sentence "LAB has vendor nodes, and ..."
 */
export function rejectVendorLab({ file, nodes, attached }: Topology, reason: string, hint?: string): void {
  if (attached?.deploy === undefined) return;
  const names = joinFirst(
    nodes.filter(({ vendor }) => vendor !== undefined).map(({ name }) => name),
    3,
  );
  throw new ChaosError('usage', `${file} has vendor nodes (${names}), and ${reason}`, {
    hint: hint ?? 'write the faults in a scenario for this lab, and run: sudo chaos run SCENARIO',
  });
}
