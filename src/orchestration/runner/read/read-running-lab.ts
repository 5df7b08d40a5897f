import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { readTextFileIfExists } from '../../../base/linux/fs/text-file.ts';
import { findLabContainers, labStartedByChaosError } from '../../../lab/drivers/attached/find-lab-containers.ts';
import { readRunningNodes } from '../../../lab/drivers/attached/read-running-nodes.ts';
import { readTopology } from '../../../input/clab/read-topology.ts';
import { queryHostDocker } from '../../../lab/drivers/containerlab/docker/query-host-docker.ts';
import { listBackgroundLabs } from '../held-lab/lab-directory.ts';
import { findSudoUserHome, getLabVariables, readUserFile, type LoadedLab } from './read-lab.ts';
import { withNodePositions } from './with-node-positions.ts';
import { readTemplateVariables } from './template-variables.ts';

/**
 * Reads a containerlab lab that is already running: the topology file that its containers refer to, and its running
 * nodes.
 * @throws ChaosError 'cannot-run-here' if the lab is unreachable or does not match its file
 */
export async function readRunningLab(name: string, environment: Readonly<Record<string, string>>): Promise<LoadedLab> {
  const backgroundLab = listBackgroundLabs(process.env).find((lab) => lab.isHeld && lab.name === name);
  const hostDocker = await queryHostDocker(process.env);
  if ('problem' in hostDocker) {
    if (backgroundLab !== undefined) throw labStartedByChaosError(name, backgroundLab.file);
    throw new ChaosError('cannot-run-here', `cannot reach lab '${name}': ${hostDocker.problem}`, {
      hint: 'start the Docker daemon, or set DOCKER_HOST=unix:///path/to/docker.sock',
    });
  }
  const { docker, socket } = hostDocker;
  const containers = await findLabContainers(docker, name, backgroundLab?.file);
  if (process.getuid?.() !== 0) {
    throw new ChaosError('cannot-run-here', `accessing the nodes of lab '${name}' requires root`, {
      // src/orchestration/remote/client/connection.ts recognizes this exact text.
      hint: 'run: sudo chaos ...',
    });
  }
  const file = containers[0]?.file ?? '';
  const text = readUserFile(file, `the topology file of lab '${name}'`);
  const topology = readTopology(text, file, {
    environment: getLabVariables(environment),
    sudoUserHome: findSudoUserHome(),
    variables: readTemplateVariables(file),
    readFile: readTextFileIfExists,
    isRunning: true,
  });
  return {
    text,
    topology: withNodePositions(await readRunningNodes(topology, { lab: name, containers, docker, socket }), file),
  };
}
