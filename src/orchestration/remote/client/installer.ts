import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { SerialQueue } from '../../../base/collections/serial-queue.ts';
import { listStoredImages, exportImages } from '../../../lab/image/manage-images.ts';
import { formatImageName } from '../../../lab/image/store/store.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { listDefaultKernels } from '../../../experiment/kernel/find-kernel.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { KernelName } from '../../../experiment/run-file/run-file.ts';
import type { Caller } from '../../runner/caller.ts';
import { isImageUsedBy } from '../../runner/images/lab-images.ts';
import { listArchiveMembers } from '../tar-stream.ts';
import type { LabHostInfo } from '../calls.ts';
import { ScratchDirectory } from '../scratch.ts';
import type { LabHostConnection } from './connection.ts';
import { uploadFiles } from './upload-files.ts';

/**
 * Implements `--install`: copies the local kernels and images that the lab host lacks. The host may have no compiler
 * and no access to a package archive.
 */
export class LabHostInstaller {
  readonly #connection: LabHostConnection;
  readonly #hostInfo: LabHostInfo;
  readonly #uploadedImages: ImageManifest[] = [];
  readonly #queue = new SerialQueue();

  constructor(connection: LabHostConnection, hostInfo: LabHostInfo) {
    this.#connection = connection;
    this.#hostInfo = hostInfo;
  }

  async installKernels(print: (line: string) => void): Promise<void> {
    const connection = this.#connection;
    for (const { path, digest, version } of listDefaultKernels()) {
      if (this.#hostInfo.kernelDigests.includes(digest)) continue;
      print(`${connection.name}: installing the embedded kernel ${version} (${digest})`);
      const members = ['linux', 'info.json'].flatMap((name) => [
        ...listArchiveMembers(join(dirname(path), name), name),
      ]);
      const problem = await connection.call('kernel', await uploadFiles(connection, members));
      if (problem !== null)
        print(`${connection.name}: the kernel does not boot on the lab host, so it was not installed: ${problem}`);
    }
  }

  /**
   * Copies the lab's missing images to the host. Calls are queued, because concurrent runs usually need the same
   * images.
   */
  installImages(topology: Topology, kernel: KernelName, caller: Caller): Promise<void> {
    return this.#queue.run(() => this.#installImages(topology, kernel, caller));
  }

  async #installImages(
    topology: Topology,
    kernel: KernelName,
    { environment, interrupts, log }: Caller,
  ): Promise<void> {
    const hostImages = [...this.#hostInfo.usableImages[kernel], ...this.#uploadedImages];
    const missing = listStoredImages(environment)
      .map(({ manifest }) => manifest)
      .filter(
        (image) => isImageUsedBy(topology, image) && !hostImages.some((other) => isDeepStrictEqual(other, image)),
      );
    if (missing.length === 0) return;
    const connection = this.#connection;
    const { signal } = interrupts;
    const names = missing.map(formatImageName);
    log(`${connection.name}: installing the images ${names.join(', ')}`);
    using scratch = new ScratchDirectory();
    const archive = join(scratch.path(), 'images.tar');
    await exportImages(archive, names, { environment, signal, progress: () => undefined });
    const directory = await uploadFiles(connection, listArchiveMembers(archive, 'images.tar'), signal);
    using channel = connection.open('images', join(directory, 'images.tar'));
    using _forwarded = connection.forwardInterrupts(interrupts, channel);
    await channel.next();
    this.#uploadedImages.push(...missing);
  }
}
