import { libcUnchecked, libc, O } from '../syscall/libc.ts';

/** The fixed part of struct inotify_event (inotify(7)): watch, mask, cookie and name length. The name follows. */
const HEADER_BYTES = 16;
const BUFFER_BYTES = 64 * 1024;
const IN_Q_OVERFLOW = 0x4000;

export interface DirectoryEvent {
  /** The watch descriptor that `add` returned, or -1 if the queue overflowed and events were lost. */
  readonly watchDescriptor: number;
  /** The name of the directory entry. */
  readonly name: string;
  /** The bits of the events that happened, such as `DirectoryWatch.created`. */
  readonly mask: number;
}

/** Watches directories for modified and created files. Its descriptor can be polled with epoll(7). */
export class DirectoryWatch {
  static readonly modified = 0x2;
  static readonly closedAfterWrite = 0x8;
  static readonly closedAfterRead = 0x10;
  static readonly opened = 0x20;
  static readonly created = 0x100;

  readonly fd: number = libc.inotify_init1(O.NONBLOCK | O.CLOEXEC);
  readonly #buffer: Buffer = Buffer.alloc(BUFFER_BYTES);

  add(directory: string, events: number): number {
    return libc.inotify_add_watch(this.fd, directory, events);
  }

  /** Reports all events since the last call. */
  drainEvents(onEvent: (event: DirectoryEvent) => void): void {
    for (;;) {
      const length = libcUnchecked.read(this.fd, this.#buffer, BUFFER_BYTES);
      if (length <= 0) return;
      for (let offset = 0; offset < length;) {
        const nameBytes = this.#buffer.readUInt32LE(offset + 12);
        const name = this.#buffer.toString('utf8', offset + HEADER_BYTES, offset + HEADER_BYTES + nameBytes);
        const mask = this.#buffer.readUInt32LE(offset + 4);
        const isOverflow = (mask & IN_Q_OVERFLOW) !== 0;
        onEvent({
          watchDescriptor: isOverflow ? -1 : this.#buffer.readInt32LE(offset),
          name: name.replace(/\0+$/, ''),
          mask,
        });
        offset += HEADER_BYTES + nameBytes;
      }
      // A short read means that the queue is empty, so another read is not needed.
      if (length < BUFFER_BYTES / 2) return;
    }
  }

  close(): void {
    libc.close(this.fd);
  }
}
