import { libcUnchecked, libc, O } from '../syscall/libc.ts';

/** inotify(7); struct inotify_event: watch, mask, cookie, length of the name, name */
const HEADER_BYTES = 16;
const BUFFER_BYTES = 64 * 1024;
const IN_Q_OVERFLOW = 0x4000;

/** Where something happened. */
export interface DirectoryEvent {
  /** the number that `add` gave; -1: so much happened that some of it was not kept */
  readonly watch: number;
  /** the entry of the directory */
  readonly name: string;
}

/** Files that grow, and entries that appear, in directories that are watched: to be waited for with epoll(7). */
export class DirectoryWatch {
  static readonly modified = 0x2;
  static readonly created = 0x100;

  readonly fd: number = libc.inotify_init1(O.NONBLOCK | O.CLOEXEC);
  readonly #buffer: Buffer = Buffer.alloc(BUFFER_BYTES);

  add(directory: string, events: number): number {
    return libc.inotify_add_watch(this.fd, directory, events);
  }

  /** All that has happened since the last call. */
  take(onEvent: (event: DirectoryEvent) => void): void {
    for (;;) {
      const length = libcUnchecked.read(this.fd, this.#buffer, BUFFER_BYTES);
      if (length <= 0) return;
      for (let at = 0; at < length;) {
        const nameBytes = this.#buffer.readUInt32LE(at + 12);
        const name = this.#buffer.toString(
          'utf8',
          at + HEADER_BYTES,
          at + HEADER_BYTES + nameBytes,
        );
        const isLost = (this.#buffer.readUInt32LE(at + 4) & IN_Q_OVERFLOW) !== 0;
        onEvent({
          watch: isLost ? -1 : this.#buffer.readInt32LE(at),
          name: name.replace(/\0+$/, ''),
        });
        at += HEADER_BYTES + nameBytes;
      }
      // what is left did not fit: there is no need to ask for less than a whole buffer again
      if (length < BUFFER_BYTES / 2) return;
    }
  }

  close(): void {
    libc.close(this.fd);
  }
}
