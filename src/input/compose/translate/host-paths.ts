import { basename, dirname, relative } from 'node:path';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { isAtOrBelow } from '../../../model/service/disks.ts';
import type { HostEntry } from '../../../model/topology/container/container-mounts.ts';
import type { HostFiles, HostPathContent } from './host-files.ts';
import type { Translation } from './translation.ts';

export interface HostPath extends HostPathContent {
  /** Without symbolic links. */
  readonly path: string;
}

const RUNTIME_SOCKET = /^(?:docker|containerd|podman|cri-?o|cri-dockerd)\b.*\.sock$/u;
const HARMLESS_PATHS = [
  ...['/etc/localtime', '/etc/timezone', '/lib/modules', '/usr/lib/modules', '/sys/fs/cgroup'],
  ...['/dev/random', '/dev/urandom'],
];
const SYSTEM_TREES = ['/proc', '/sys', '/dev', '/boot', '/run', '/var/run'].concat(
  ['docker', 'containerd', 'containers'].map((name) => `/var/lib/${name}`),
);
/** Users keep their own files below these directories. */
const SYSTEM_DIRECTORIES = /^\/(?:etc|home|s?bin|lib|tmp|usr(?:\/s?bin|\/lib)?|var(?:\/lib|\/log|\/tmp)?)?$/u;

/** Decides which host paths a service may bind. */
export class HostPathChecker {
  readonly #translation: Translation;
  readonly #files: HostFiles;
  readonly #contents = new Map<string, HostPathContent>();

  constructor(translation: Translation, files: HostFiles) {
    this.#translation = translation;
    this.#files = files;
  }

  /** Returns undefined if the bind is refused or left out. */
  check(source: string, at: YamlPath, isCreated: boolean, isReadOnly: boolean): HostPath | undefined {
    const notify = (message: string): void => this.#translation.notify(at, 'volumes', message);
    const refuse = (message: string, hint: string): undefined => {
      this.#translation.refuse(at, { message: `cannot bind ${this.#format(source)}: ${message}`, hint });
    };
    const refuseSocket = (socket: string): undefined =>
      refuse(
        `${socket === source ? 'it' : socket} controls the containers of this machine, and the nodes of a lab are not among them`,
        'remove the mount or the service in an override file',
      );
    const path = this.#files.resolve(source);
    const names = [source, path];
    if (names.some((name) => HARMLESS_PATHS.some((each) => isAtOrBelow(name, each)))) {
      notify(`${source} is not mounted, so that runs are the same on all machines`);
      return undefined;
    }
    const socket = names.find((name) => RUNTIME_SOCKET.test(basename(name)));
    if (socket !== undefined) return refuseSocket(socket);
    if (this.#isSystemPath(path)) {
      const subject = path === source ? 'it' : `it leads to ${path}, which`;
      return refuse(`${subject} belongs to the system of this machine`, 'use a named volume, or a path in the project');
    }
    const content = this.#contents.getOrInsertComputed(path, () => this.#files.inspect(path));
    const innerSocket = content.omitted.find((each) => RUNTIME_SOCKET.test(basename(each.path)));
    if (innerSocket !== undefined) return refuseSocket(innerSocket.path);
    if (content.problem !== undefined) return refuse(content.problem, 'bind only the files that the service needs');
    if (content.type === 'special') return refuse('it is a socket, pipe or device', 'remove the mount');
    if (content.type === 'missing' && !isCreated) return refuse('it does not exist', 'create it, or correct the path');
    if (content.type === 'missing' && /.\.(?!d$)[a-z]{1,10}$/u.test(basename(path))) {
      notify(`${this.#format(source)} does not exist. As in Docker, the service gets an empty directory, not a file`);
    }
    for (const { path: omitted, reason } of content.omitted) {
      const name = this.#format(omitted);
      if (reason === 'git') notify(`${name} is not copied into the lab`);
      else if (reason === 'reports') notify(`${name} is not copied into the lab, because chaos keeps results there`);
      else if (reason === 'special') notify(`${name} is a socket, pipe or device, so it is not copied into the lab`);
      // An earlier `docker compose up` leaves data directories that only the service's user can read.
      else if (!isReadOnly && content.entries.some(isEmptyDirectoryAt(relative(path, omitted))))
        notify(`you cannot read the directory ${name}, so it starts empty`);
      else return refuse(`you cannot read ${name}`, 'make it readable, or delete it if an earlier container wrote it');
    }
    return { ...content, path };
  }

  #isSystemPath(path: string): boolean {
    if (SYSTEM_DIRECTORIES.test(path)) return true;
    const project = this.#files.resolve(this.#translation.project.directory);
    // The project itself may be in a place such as /dev/shm or /run/media.
    if (dirname(project) !== project && isAtOrBelow(path, project)) return false;
    return SYSTEM_TREES.some((tree) => isAtOrBelow(path, tree));
  }

  #format(path: string): string {
    const { directory } = this.#translation.project;
    return isAtOrBelow(path, directory) ? `./${relative(directory, path)}` : path;
  }
}

function isEmptyDirectoryAt(path: string): (entry: HostEntry) => boolean {
  return (entry) => entry.path === path && entry.emptyDirectoryMode !== undefined;
}
