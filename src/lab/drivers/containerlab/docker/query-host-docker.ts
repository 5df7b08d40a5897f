import { existsSync } from 'node:fs';
import type Docker from 'dockerode';
import { errorCode, errorMessage } from '../../../../base/errors/chaos-error.ts';
import { createDockerClient, parseDockerSocketPath } from '../../../undo/docker.ts';
import type { Environment } from '../../../../base/linux/process/environment.ts';

const DEFAULT_SOCKET = '/var/run/docker.sock';
const QUERY_TIMEOUT_MS = 5000;

/** The host's Docker daemon, or the reason why it is unusable. */
export type HostDockerStatus =
  { readonly socket: string; readonly docker: Docker; readonly version: string } | { readonly problem: string };

/** Returns the socket that the docker command would use, or undefined if DOCKER_HOST is not a local socket. */
export function getDockerSocketPath(environment: Environment): string | undefined {
  const address = environment['DOCKER_HOST'] ?? '';
  return address === '' ? DEFAULT_SOCKET : parseDockerSocketPath(address);
}

/**
 * Checks whether the host's Docker daemon is usable. A remote daemon is not, because chaos must enter the namespaces of
 * the containers.
 */
export async function queryHostDocker(environment: Environment): Promise<HostDockerStatus> {
  const socket = getDockerSocketPath(environment);
  if (socket === undefined) {
    return { problem: `DOCKER_HOST is ${environment['DOCKER_HOST'] ?? ''}, which is not a local socket` };
  }
  // Avoid loading the Docker client, which is slow and takes gigabytes of address space.
  if (!existsSync(socket)) return { problem: `cannot connect to the Docker daemon at ${socket} (ENOENT)` };
  const address = `unix://${socket}`;
  const client = await createDockerClient(address, QUERY_TIMEOUT_MS);
  try {
    const { ServerVersion, SecurityOptions } = (await client.info()) as {
      readonly ServerVersion: string;
      readonly SecurityOptions?: readonly string[];
    };
    const userNamespaceOption = SecurityOptions?.find((each) => /name=(rootless|userns)/.test(each));
    if (userNamespaceOption !== undefined) {
      return {
        problem: `the Docker daemon at ${socket} uses a user namespace (${userNamespaceOption}), which is not supported`,
      };
    }
    return { socket, docker: await createDockerClient(address), version: ServerVersion };
  } catch (error) {
    return { problem: `cannot connect to the Docker daemon at ${socket} (${errorCode(error) ?? errorMessage(error)})` };
  }
}
