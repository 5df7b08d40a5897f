import { existsSync, mkdirSync, readlinkSync, rmSync, statfsSync, symlinkSync, writeFileSync } from 'node:fs';
import { attempt } from '../../base/errors/catch-error.ts';
import { libc } from '../../base/linux/syscall/libc.ts';
import { MNT_DETACH, MOUNT_FLAG } from '../../base/linux/syscall/mount.ts';
import { createNamespaces, inNamespaces } from '../../base/linux/syscall/namespaces.ts';
import { openFile, ownDescriptor, withFile } from '../../base/linux/fs/with-file.ts';

const DIRECTORY = '/run/netns';
const NSFS_MAGIC = 0x6e736673;

/**
 * The named network namespace that keeps a container's link interfaces while it is stopped. It outlives all processes
 * of chaos. The name is the one that `containerlab stop` uses, so `containerlab start` can also bring the node back.
 */
export class ParkingNamespace {
  readonly #container: string;
  readonly #path: string;
  readonly #hostPid: number;

  /** @param hostPid a process in the machine's own namespaces */
  constructor(container: string, hostPid: number) {
    this.#container = container;
    this.#path = `${DIRECTORY}/clab-park-${container}`;
    this.#hostPid = hostPid;
  }

  get exists(): boolean {
    return this.#onHost(() => existsSync(this.#path) && statfsSync(this.#path).type === NSFS_MAGIC);
  }

  create(): void {
    if (this.exists) return;
    using netns = ownDescriptor(createNamespaces({ files: false, pid: false }, () => undefined).net);
    this.#onHost(() => {
      mkdirSync(DIRECTORY, { recursive: true });
      writeFileSync(this.#path, '');
      libc.mount(`/proc/self/fd/${netns.fd}`, this.#path, null, MOUNT_FLAG.BIND, null);
    });
  }

  /** Calls the synchronous `body` with a descriptor of the namespace. */
  use<T>(body: (netnsFd: number) => T): T {
    using netns = this.#onHost(() => openFile(this.#path, 'r'));
    return body(netns.fd);
  }

  /** Deletes the namespace, with any interfaces in it. */
  remove(): void {
    if (this.exists) this.#onHost(() => libc.umount2(this.#path, MNT_DETACH));
    this.#onHost(() => rmSync(this.#path, { force: true }));
  }

  /** Updates the link with which `ip netns exec` and containerlab find the container's namespace, if there is one. */
  updateContainerLink(pid: number): void {
    const path = `${DIRECTORY}/${this.#container}`;
    this.#onHost(() => {
      if (attempt(() => readlinkSync(path)) === undefined) return;
      rmSync(path);
      symlinkSync(`/proc/${pid}/ns/net`, path);
    });
  }

  #onHost<T>(body: () => T): T {
    const directory = `/proc/${this.#hostPid}/ns`;
    return withFile(`${directory}/net`, 'r', (net) =>
      withFile(`${directory}/mnt`, 'r', (mnt) => inNamespaces({ net, mnt }, body)),
    );
  }
}
