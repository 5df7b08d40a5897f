import { closeSync, openSync, readFileSync } from 'node:fs';
import { Epoll, EPOLL } from '../syscall/epoll.ts';
import { watchDescriptor } from '../syscall/watch-descriptor.ts';

/**
 * Watches the mount table of a process. The kernel reports that it has changed, but not how (proc_pid_mounts(5)). The
 * watch keeps the mount namespace alive, so close it before the process ends.
 */
export class MountWatch {
  readonly #path: string;
  /** Each descriptor reports a change once. One is for `#changes`, and the other one wakes the event loop. */
  readonly #fds: readonly [number, number];
  readonly #changes = new Epoll();
  readonly #stopWatching: () => void;
  #table: string;

  constructor(pid: number, onChange: () => void) {
    this.#path = `/proc/${pid}/mountinfo`;
    this.#fds = [openSync(this.#path, 'r'), openSync(this.#path, 'r')];
    this.#changes.add(this.#fds[0], EPOLL.PRIORITY);
    this.#table = readFileSync(this.#path, 'utf8');
    this.#stopWatching = watchDescriptor(this.#fds[1], EPOLL.PRIORITY, onChange);
  }

  /**
   * Returns whether a change was made and undone since the last call, so that it is not known what it was.
   * @throws if the process has ended
   */
  hasMissedChange(): boolean {
    const changed: number[] = [];
    this.#changes.wait((fd) => changed.push(fd), 0);
    if (changed.length === 0) return false;
    const before = this.#table;
    this.#table = readFileSync(this.#path, 'utf8');
    return this.#table === before;
  }

  close(): void {
    this.#stopWatching();
    this.#changes.close();
    for (const fd of this.#fds) closeSync(fd);
  }
}
