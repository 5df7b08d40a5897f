import { closeSync, constants, mkdirSync, openSync, readFileSync, readSync, statfsSync, writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { succeeds } from '../../errors/catch-error.ts';
import { withFile } from '../fs/with-file.ts';
import { libc } from '../syscall/libc.ts';
import { MNT_DETACH } from '../syscall/mount.ts';
import { EXT4_BLOCK_BYTES, EXT4_SUPERBLOCK_OFFSET, formatExt4 } from './format-ext4.ts';

/** See loop(4). */
const LOOP_SET_FD = 0x4c00;
const LOOP_CTL_GET_FREE = 0x4c82;
/** See linux/ext4.h. */
const EXT4_IOC_SHUTDOWN = 0x8004587d;
const EXT4_GOING_FLAGS_NOLOGFLUSH = 2;
/** A bit in `s_feature_incompat`. ext4 sets it when it mounts, and clears it at a clean unmount. */
const NEEDS_RECOVERY = { offset: EXT4_SUPERBLOCK_OFFSET + 0x60, bit: 0x4 } as const;

const RELEASE_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 1;

/**
 * A mounted ext4 file system on a loop device, which is backed by a sparse in-memory file. Use it only in the embedded
 * kernel: the loop device is never detached, and disappears with the kernel.
 */
export class Ext4Volume {
  readonly mountPoint: string;
  readonly #imagePath: string;
  /** Such as 'loop0'. */
  readonly #device: string;
  /** The kernel's own reserve, in blocks. ext4 needs it to write data that it has already accepted. */
  readonly #defaultReserve: number;
  /** The blocks that no process can allocate. */
  #reserve: number;
  #isShutDown = false;

  /** @param directory an empty directory for the backing file and the mount point */
  constructor(directory: string, bytes: number) {
    // A separate tmpfs, so that the device cannot run out of space before the file system does.
    libc.mount('disk', directory, 'tmpfs', 0, `mode=700,size=${bytes}`);
    this.#imagePath = `${directory}/image`;
    this.mountPoint = `${directory}/files`;
    this.#device = withFile(this.#imagePath, 'w+', (image) => {
      formatExt4(image, bytes);
      const device = `loop${withFile('/dev/loop-control', 'r+', (fd) => libc.ioctl(fd, LOOP_CTL_GET_FREE, 0))}`;
      withFile(`/dev/${device}`, 'r+', (fd) => libc.ioctl(fd, LOOP_SET_FD, image));
      return device;
    });
    mkdirSync(this.mountPoint);
    this.#mount();
    this.#defaultReserve = this.#reserve = this.#readAttribute('reserved_clusters');
  }

  get isShutDown(): boolean {
    return this.#isShutDown;
  }

  /** Writes all cached data and metadata to the device. */
  sync(): void {
    withFile(this.mountPoint, 'r', (fd) => libc.syncfs(fd));
  }

  /**
   * Stops all writes to the device without flushing the page cache or the journal, as the crash tests of xfstests do.
   * Returns the bytes of file data that had no place on the device yet. Lost overwrites and metadata are not counted.
   */
  shutDown(): number {
    const unallocatedBlocks = this.#readAttribute('delayed_allocation_blocks');
    const flags = Uint32Array.of(EXT4_GOING_FLAGS_NOLOGFLUSH);
    withFile(this.mountPoint, 'r', (fd) => libc.ioctlWithData(fd, EXT4_IOC_SHUTDOWN, flags));
    this.#isShutDown = true;
    return unallocatedBlocks * EXT4_BLOCK_BYTES;
  }

  /**
   * Discards the page cache after `shutDown`, and mounts the file system again, which replays the journal.
   * @throws if the file system is still in use, or was unmounted cleanly. Unsynced data could survive in both cases.
   */
  async recover(): Promise<void> {
    libc.umount2(this.mountPoint, MNT_DETACH);
    for (let waitedMs = 0; this.#isDeviceInUse(); waitedMs += POLL_INTERVAL_MS) {
      if (waitedMs >= RELEASE_TIMEOUT_MS) throw new Error('the file system is still in use');
      await wait(POLL_INTERVAL_MS);
    }
    const features = Buffer.alloc(4);
    withFile(this.#imagePath, 'r', (fd) => readSync(fd, features, 0, features.length, NEEDS_RECOVERY.offset));
    const wasClean = (features.readUInt32LE() & NEEDS_RECOVERY.bit) === 0;
    this.#mount();
    this.#isShutDown = false;
    this.#setReserve(this.#reserve);
    if (wasClean) throw new Error('the file system was read-only or frozen, so it had no unsynced data');
  }

  /** Makes all but `bytes` of the free space unavailable, also to root. */
  limitFreeSpace(bytes: number): void {
    const excessBlocks = statfsSync(this.mountPoint).bavail - Math.ceil(bytes / EXT4_BLOCK_BYTES);
    this.#setReserve(this.#reserve + Math.max(excessBlocks, 0));
  }

  removeSpaceLimit(): void {
    this.#setReserve(this.#defaultReserve);
  }

  readFreeSpace(): number {
    return statfsSync(this.mountPoint).bavail * EXT4_BLOCK_BYTES;
  }

  #mount(): void {
    libc.mount(`/dev/${this.#device}`, this.mountPoint, 'ext4', 0, null);
  }

  /** An exclusive open fails for as long as any mount or open file refers to the file system (open(2)). */
  #isDeviceInUse(): boolean {
    return !succeeds('EBUSY', () => closeSync(openSync(`/dev/${this.#device}`, constants.O_RDONLY | constants.O_EXCL)));
  }

  #setReserve(blocks: number): void {
    this.#reserve = blocks;
    if (!this.#isShutDown) writeFileSync(`/sys/fs/ext4/${this.#device}/reserved_clusters`, String(blocks));
  }

  /** See Documentation/admin-guide/ext4.rst. */
  #readAttribute(name: string): number {
    return Number(readFileSync(`/sys/fs/ext4/${this.#device}/${name}`, 'utf8'));
  }
}
