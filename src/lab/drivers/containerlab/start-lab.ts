import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { toLabId } from '../lab-id.ts';
import { serializeLabDocument } from '../../../input/clab/write-document.ts';
import type { LabContext, StartedLab, StartedNode } from '../lab.ts';
import { StartupStageTracker, startNodeInStages } from '../start-node.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { connectNodes } from './connect-nodes.ts';
import { ContainerEvents } from './containers/container-events.ts';
import { copyBinds, containerLogPath, prepareContainerFiles } from './containers/container-files.ts';
import { streamContainerLog } from './containers/container-log.ts';
import { ContainerNode } from './containers/container-node.ts';
import { ContainerPower } from './containers/container-power.ts';
import { readDockerLocation } from './docker/docker-location.ts';
import type { LabDocker } from './docker/lab-docker.ts';
import { checkDockerImages } from './check-images.ts';
import { openDocker } from './docker/open-docker.ts';
import { bindCopyPath, createDeployDocument } from './deploy-document.ts';
import { containerlabDeploy, containerlabDestroy, type ContainerlabCli } from './containerlab-cli.ts';
import { guardEntrypoint, type GuardedEntrypoint } from './guarded-command.ts';
import { protectHostSysctls } from '../protect-host.ts';

/** The prefix that containerlab gives to container names. */
const CONTAINER_PREFIX = 'clab';

const UNGUARDED_ENTRYPOINT =
  "the image's entrypoint can set the machine's clock, because the image is pulled during the deployment. " +
  'To prevent that, pull it first and remove image-pull-policy';

interface DeployedLab {
  readonly labDocker: LabDocker;
  readonly containerlab: ContainerlabCli;
  readonly events: ContainerEvents;
  readonly topologyFile: string;
  readonly nodes: readonly ContainerNode[];
}

/** Deploys a lab with containerlab and connects its links to the link namespace. */
export async function startContainerLab(topology: Topology, context: LabContext): Promise<StartedLab> {
  const labDocker = await openDocker(readDockerLocation(context.runDirectory), context);
  await checkDockerImages(labDocker, topology.nodes);
  const deployed = await deployLab(topology, labDocker, context);
  await connectNodes(
    topology,
    { ...deployed, directory: labDocker.directory, hostNetnsFd: labDocker.host.net },
    context,
  );
  const stages = new StartupStageTracker(topology.nodes);
  await Promise.all(
    deployed.nodes.map((node) =>
      startNodeInStages(node, prepareContainerFiles(node, topology, context), context, stages),
    ),
  );
  return toStartedLab(topology, deployed);
}

async function deployLab(topology: Topology, labDocker: LabDocker, context: LabContext): Promise<DeployedLab> {
  const { directory, docker, host, runId } = labDocker;
  for (const node of topology.nodes) {
    copyBinds(node, directory, context.runDirectory);
    reportMissingCpuset(node, context);
  }
  const file = join(directory, 'lab.clab.yml');
  const name = ['chaos', toLabId(topology.name), ...(runId === null ? [] : [runId])].join('-');
  const getBindSource = (node: string, index: number): string => bindCopyPath(directory, node, index);
  // A private Docker daemon inherits the engine's clock filter.
  const clockGuard = runId === null ? undefined : context.clockGuard;
  const entrypoints = new Map<string, GuardedEntrypoint>();
  for (const node of topology.nodes) {
    if (clockGuard === undefined || node.foreign === undefined) continue;
    const guarded = await guardEntrypoint(clockGuard, labDocker, node);
    if (guarded !== undefined) entrypoints.set(node.name, guarded);
    else context.onEvent({ type: 'notice', node: node.name, key: 'clock', message: UNGUARDED_ENTRYPOINT });
  }
  const text = serializeLabDocument(createDeployDocument(topology, { name, runId, getBindSource, entrypoints }));
  // The file contains the nodes' environment variables.
  writeFileSync(file, text, { mode: 0o600 });
  const events = await ContainerEvents.watch(docker, name);
  const containerlab = {
    binaryPath: labDocker.containerlab,
    dockerAddress: labDocker.address,
    directory,
    hostNamespaces: host,
  };
  await containerlabDeploy(containerlab, file, name, context.signal);
  const nodes: ContainerNode[] = [];
  for (const node of topology.nodes) {
    const container = `${CONTAINER_PREFIX}-${name}-${node.name}`;
    const started = await ContainerNode.open(node, container, { ...labDocker, events, clockGuard });
    nodes.push(started);
    const onBoot = (): void => {
      if (context.clockGuard !== undefined) started.runInNamespaces(protectHostSysctls);
      context.onNodeBoot?.(started);
    };
    onBoot();
    // A restarted container has new namespaces of all types.
    started.onNetnsReplaced(onBoot);
    await streamContainerLog(started.dockerContainer, containerLogPath(started, context));
    context.onEvent({ type: 'node-up', node: node.name, level: 'pid' });
  }
  return { labDocker, containerlab, events, topologyFile: file, nodes };
}

/**
 * Logs a notice if the kernel cannot apply `cpu-set`. Docker ignores the setting in that case, with a warning that
 * users never see.
 */
function reportMissingCpuset({ name, settings }: TopologyNode, context: LabContext): void {
  const controllers = '/sys/fs/cgroup/cgroup.controllers';
  const available = existsSync(controllers) ? readFileSync(controllers, 'utf8').split(/\s/) : [];
  if (settings?.container?.['cpu-set'] === undefined || available.includes('cpuset')) return;
  const message = 'this kernel cannot pin processes to CPUs: it has no cpuset cgroup controller';
  context.onEvent({ type: 'notice', node: name, key: 'cpu-set', message });
}

function toStartedLab(topology: Topology, deployed: DeployedLab): StartedLab {
  const { labDocker, containerlab, events, topologyFile, nodes } = deployed;
  return {
    topology,
    node(name: string): StartedNode {
      const node = nodes.find((each) => each.name === name);
      if (node === undefined) throw new ChaosError('bug', `no node '${name}' in the lab`);
      return node;
    },
    async stop(): Promise<void> {
      for (const node of nodes) {
        if (node.power instanceof ContainerPower) node.power.release();
        node.release();
      }
      await containerlabDestroy(containerlab, topologyFile);
      events.close();
      await labDocker.stop();
    },
  };
}
