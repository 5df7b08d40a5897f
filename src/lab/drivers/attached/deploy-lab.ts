import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { ChaosError, errorCode } from '../../../base/errors/chaos-error.ts';
import { inParentNetns, listInterfaces, NODE_DIRECTORY_LABEL, runIp } from '../../undo/destroy-lab.ts';
import { nullIfGone } from '../../undo/docker.ts';
import { HOST_DIRECTORY } from '../containerlab/docker/docker-location.ts';
import { queryHostDocker } from '../containerlab/docker/query-host-docker.ts';
import type { LabContext } from '../lab.ts';
import type { Deployment, Topology } from '../../../model/topology/topology.ts';
import { findLabContainers } from './find-lab-containers.ts';
import { readRunningNodes } from './read-running-nodes.ts';
import { runDeploy } from './run-deploy.ts';
import { waitUntilHealthy } from './wait-until-healthy.ts';

/** containerlab turns reverse path filtering off for the whole host (runtime/docker/docker.go). */
const OVERWRITTEN_SYSCTLS = ['all', 'default'].map((scope) => `/proc/sys/net/ipv4/conf/${scope}/rp_filter`);
const LOCK_RETRY_MS = 500;

/**
 * Deploys the unchanged lab file on the host's Docker daemon, and waits until its nodes are healthy. The undo journal
 * destroys the lab. Returns the topology with the state of the running lab.
 */
export async function deployLab(topology: Topology, deployment: Deployment, context: LabContext): Promise<Topology> {
  const { userEnvironment = {} } = context;
  if (context.journal === undefined) throw new ChaosError('bug', 'cannot deploy a lab without an undo journal');
  const host = await queryHostDocker(userEnvironment);
  if ('problem' in host) throw new ChaosError('lab-failed', host.problem);
  const { docker, socket } = host;
  const lab = topology.name;
  await waitForOtherRuns(context);
  // Since 0.79, containerlab would modify a running lab instead of failing.
  const conflict = await findLabConflict(docker, lab);
  if (conflict !== undefined) throw new ChaosError('lab-failed', conflict.message, { hint: conflict.hint });
  const directory = join(context.runDirectory, HOST_DIRECTORY);
  const interfaces = inParentNetns(listInterfaces).map(({ ifname }) => ifname);
  const bridges = deployment.bridges
    .filter((name) => !interfaces.includes(name))
    .map((name) => ({ name, mac: `02${randomBytes(5).toString('hex').replaceAll(/../gu, ':$&')}` }));
  const newNetworks: string[] = [];
  for (const name of [deployment.network, ...(deployment.otherNetworks ?? [])]) {
    if ((await nullIfGone(docker.getNetwork(name).inspect())) === null) newNetworks.push(name);
  }
  await context.journal(`remove ${directory}`, { do: 'remove-directories', paths: [directory] });
  await context.journal(`destroy lab ${lab}`, {
    do: 'destroy-lab',
    docker: `unix://${socket}`,
    lab,
    directory,
    network: newNetworks[0] ?? null,
    ...(newNetworks.length > 1 && { otherNetworks: newNetworks.slice(1) }),
    bridges,
    interfaces,
    nodes: topology.nodes.map(({ name }) => name),
    sysctls: inParentNetns(() =>
      Object.fromEntries(OVERWRITTEN_SYSCTLS.map((path) => [path, readFileSync(path, 'utf8')])),
    ),
  });
  mkdirSync(directory, { recursive: true });
  for (const path of deployment.labDirectoryFiles) {
    cpSync(join(dirname(deployment.file), path), join(directory, path), { recursive: true });
  }
  for (const { name, mac } of bridges) {
    inParentNetns(() => runIp('link', 'add', 'name', name, 'address', mac, 'up', 'type', 'bridge'));
  }
  await runDeploy(topology, deployment, { socket, directory }, context);
  await waitUntilHealthy(docker, topology, context);
  const containers = await findLabContainers(docker, lab, undefined);
  return readRunningNodes(topology, { lab, containers, docker, socket });
}

/** Returns a problem if the Docker daemon has a lab with this name, even a stopped one. */
export async function findLabConflict(
  docker: Docker,
  lab: string,
): Promise<{ readonly message: string; readonly hint: string; readonly isOtherRun: boolean } | undefined> {
  const [container] = await docker.listContainers({ all: true, filters: { label: [`containerlab=${lab}`] } });
  if (container === undefined) return undefined;
  const isOtherRun = container.Labels[NODE_DIRECTORY_LABEL]?.includes(`/${HOST_DIRECTORY}/clab-${lab}/`) === true;
  return {
    isOtherRun,
    message: `a lab named '${lab}' is already deployed, and chaos does not replace it`,
    hint: isOtherRun
      ? 'an earlier run left it behind; run: sudo chaos cleanup'
      : `to test it as it is, write lab: {attach: ${lab}} in the scenario; to remove it, run: sudo containerlab destroy --name ${lab}`,
  };
}

/**
 * Lets one run on this machine deploy at a time, because labs share their management network and the host's interface
 * names. The lock is an abstract socket, which the kernel releases when the engine exits.
 */
async function waitForOtherRuns({ signal, onProgress }: LabContext): Promise<void> {
  for (;;) {
    const server = inParentNetns(() => createServer((client) => client.destroy()).listen('\0chaos-deploy'));
    try {
      await once(server, 'listening');
      return;
    } catch (error) {
      if (errorCode(error) !== 'EADDRINUSE') throw error;
    }
    onProgress?.('waiting for another run that has deployed a lab with vendor nodes');
    await sleep(LOCK_RETRY_MS);
    signal.throwIfAborted();
  }
}
