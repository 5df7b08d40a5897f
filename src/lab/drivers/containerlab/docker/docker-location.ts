import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Where a container lab's Docker daemon runs. */
export type DockerLocationName = DockerLocation['place'];

/**
 * The content of docker.json in the run directory, which the runner writes for the engine. `place` is the
 * location of the daemon. `own` and `host` are also values of the `--docker` option.
 * - `guest`: a private daemon in the embedded kernel, with a disk of images.
 * - `own`: a private daemon in a sandbox on the host kernel.
 * - `host`: the host's daemon. The run's containers are labeled with its ID.
 */
export type DockerLocation =
  | { readonly place: 'guest' }
  | {
      readonly place: 'own';
      /** The path of the containerlab binary. */
      readonly containerlab: string;
      /** The built-in images in `docker save` format. */
      readonly archive: string;
      /**
       * The name of the daemon's cgroup. Cgroups outlive the sandbox, so the process that started the sandbox removes
       * this cgroup.
       */
      readonly controlGroup: string;
    }
  | {
      readonly place: 'host';
      readonly containerlab: string;
      /** The absolute path of the daemon's socket. */
      readonly socket: string;
      /** The run's ID, unique on this machine. It is used in container names and in the label `chaos-run`. */
      readonly run: string;
    };

/** The label that marks containers started by chaos. Its value is the run's ID. */
export const RUN_LABEL = 'chaos-run';

/** The subdirectory of the run directory that holds the bind sources for the host's daemon. */
export const HOST_DIRECTORY = 'chaos-lab';

const LOCATION_FILE = 'docker.json';

export function writeDockerLocation(runDirectory: string, location: DockerLocation): void {
  writeFileSync(join(runDirectory, LOCATION_FILE), `${JSON.stringify(location, null, 2)}\n`, {
    mode: 0o600,
  });
}

/** Without docker.json, Docker runs in the embedded kernel. */
export function readDockerLocation(runDirectory: string): DockerLocation {
  const path = join(runDirectory, LOCATION_FILE);
  if (!existsSync(path)) return { place: 'guest' };
  return JSON.parse(readFileSync(path, 'utf8')) as DockerLocation;
}
