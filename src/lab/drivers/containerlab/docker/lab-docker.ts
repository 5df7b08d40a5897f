import type Docker from 'dockerode';
import type { NamespaceFds } from '../../../../base/linux/syscall/namespaces.ts';

/** The `directory` of a private Docker daemon. */
export const LAB_DIRECTORY = '/run/chaos-lab';

/** The Docker daemon that runs a lab's containers. It is either private to the run, or the host's daemon. */
export interface LabDocker {
  readonly docker: Docker;
  /** The value for DOCKER_HOST. */
  readonly address: string;
  /** The run's ID for container names and labels. Null for a private daemon. */
  readonly runId: string | null;
  /** The path of the containerlab binary. */
  readonly containerlab: string;
  /** The namespaces that containerlab sees as the host. See `createContainerlabHost`. */
  readonly host: NamespaceFds;
  /** Holds containerlab's output and the copies of bound files. The daemon sees it at the same path. */
  readonly directory: string;
  /** Stops the daemon if it is private. */
  stop(): Promise<void>;
}
