import { rmSync } from 'node:fs';
import { basename, isAbsolute } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type Dockerode from 'dockerode';
import type { UndoActionOf } from './undo-action.ts';

/** Matches directories created by chaos, or by containerlab for a chaos lab. */
const CHAOS_DIRECTORY = /^(clab-)?chaos-./u;

/**
 * Returns '/var/run/docker.sock' for 'unix:///var/run/docker.sock', or undefined if the address is not a Unix socket.
 */
export function parseDockerSocketPath(address: string): string | undefined {
  return /^unix:\/\/(\/.+)$/u.exec(address)?.[1];
}

/**
 * Creates a client for a Docker daemon.
 * @param address for example 'unix:///var/run/docker.sock'
 * @param timeoutMs the request timeout; none by default
 */
export async function createDockerClient(address: string, timeoutMs?: number): Promise<Dockerode> {
  // Imported lazily, so that runs without containers do not load it.
  const { default: Docker } = await import('dockerode');
  const timeoutOption = timeoutMs === undefined ? {} : { timeout: timeoutMs };
  const socketPath = parseDockerSocketPath(address);
  if (socketPath !== undefined) return new Docker({ socketPath, ...timeoutOption });
  const { hostname, port } = new URL(address);
  return new Docker({ host: hostname, port, ...timeoutOption });
}

export async function restoreContainerState(action: UndoActionOf<'container'>): Promise<string> {
  const { node, want: desiredState } = action;
  const docker = await createDockerClient(action.container.docker);
  const container = docker.getContainer(action.container.id);
  const info = await nullIfGone(container.inspect());
  if (info === null) return `${node}: the container no longer exists`;
  const { Paused, Running } = info.State;
  if (desiredState === 'unpaused' && Paused) await container.unpause();
  if (desiredState === 'started' && !Running) await container.start();
  return `${node}: the container is running`;
}

/**
 * The delay before containers are listed a second time. Docker may still create a container after the process that
 * requested it has died.
 */
const RECHECK_DELAY_MS = 500;

/** Removes the containers with a label, and then their networks. Docker removes only empty networks. */
export async function removeContainers({ docker: address, label }: UndoActionOf<'remove-containers'>): Promise<string> {
  const docker = await createDockerClient(address);
  const filters = JSON.stringify({ label: [label] });
  const count = await removeLabeledContainers(docker, label);
  const networks = await docker.listNetworks({ filters });
  for (const { Id } of networks) await nullIfGone(docker.getNetwork(Id).remove());
  return `${count} container${count === 1 ? '' : 's'} with label ${label} removed`;
}

/** Returns the number of removed containers. */
export async function removeLabeledContainers(
  docker: Dockerode,
  label: string,
  isSelected: (container: Dockerode.ContainerInfo) => boolean = () => true,
  recheckDelayMs: number = RECHECK_DELAY_MS,
): Promise<number> {
  const removed = new Set<string>();
  for (let pass = 0; pass < 2; pass++) {
    if (pass > 0) await sleep(recheckDelayMs);
    for (;;) {
      const containers = (await docker.listContainers({ all: true, filters: { label: [label] } })).filter(isSelected);
      if (containers.length === 0) break;
      await Promise.all(
        containers.map(({ Id }) => nullIfGone(docker.getContainer(Id).remove({ force: true, v: true }))),
      );
      for (const { Id } of containers) removed.add(Id);
    }
  }
  return removed.size;
}

/** Resolves to null if the Docker object does not exist or is already being removed. */
export function nullIfGone<T>(request: Promise<T>): Promise<T | null> {
  return nullIfStatus([404, 409], request);
}

/** Resolves to null if a Docker request fails with one of these HTTP status codes. */
export async function nullIfStatus<T>(statusCodes: readonly number[], request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    if (statusCodes.includes((error as { readonly statusCode?: number }).statusCode ?? 0)) return null;
    throw error;
  }
}

export function removeDirectories({ paths }: UndoActionOf<'remove-directories'>): string {
  for (const path of paths) {
    if (!isAbsolute(path) || !CHAOS_DIRECTORY.test(basename(path))) {
      throw new Error(`${path} was not removed: its name is not that of a chaos directory`);
    }
    rmSync(path, { recursive: true, force: true });
  }
  return paths.map((path) => `${path} removed`).join(', ');
}
