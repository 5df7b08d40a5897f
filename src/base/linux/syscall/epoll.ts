import { CLOCK_ID, writeTimespec } from './clock.ts';
import { libcUnchecked, ERRNO, lastErrno, libc, O, SystemCallError } from './libc.ts';

/** Wrappers for epoll(7), timerfd_create(2) and eventfd(2), for a thread with a single event loop. */

const EPOLL_CTL = { ADD: 1, DEL: 2, MOD: 3 } as const;
export const EPOLL = { IN: 1, PRIORITY: 2, ONESHOT: 0x4000_0000, EDGE: 0x8000_0000 } as const;
/** The layout of struct epoll_event, which is packed only on x86-64. */
const EPOLL_EVENT_LAYOUT = process.arch === 'x64' ? { bytes: 12, data: 4 } : { bytes: 16, data: 8 };
const MAX_EVENTS = 32;

export class Epoll {
  readonly fd: number = libc.epoll_create1(O.CLOEXEC);
  readonly #event: Buffer = Buffer.alloc(EPOLL_EVENT_LAYOUT.bytes);
  readonly #events: Buffer = Buffer.alloc(EPOLL_EVENT_LAYOUT.bytes * MAX_EVENTS);

  add(fd: number, events: number): void {
    this.#control(EPOLL_CTL.ADD, fd, events);
  }

  /** Rearms an EPOLL.ONESHOT descriptor. */
  modify(fd: number, events: number): void {
    this.#control(EPOLL_CTL.MOD, fd, events);
  }

  remove(fd: number): void {
    this.#control(EPOLL_CTL.DEL, fd, 0);
  }

  /** Calls `onReady` for each ready descriptor. Blocks until one is ready, unless the timeout is 0. */
  wait(onReady: (fd: number) => void, timeoutMs: 0 | -1 = -1): void {
    const count = libcUnchecked.epoll_wait(this.fd, this.#events, MAX_EVENTS, timeoutMs);
    if (count < 0) {
      if (lastErrno() === ERRNO.EINTR) return;
      throw new SystemCallError('epoll_wait', [], lastErrno());
    }
    for (let k = 0; k < count; k++)
      onReady(this.#events.readInt32LE(k * EPOLL_EVENT_LAYOUT.bytes + EPOLL_EVENT_LAYOUT.data));
  }

  close(): void {
    libc.close(this.fd);
  }

  #control(operation: number, fd: number, events: number): void {
    this.#event.writeUInt32LE(events, 0);
    this.#event.writeInt32LE(fd, EPOLL_EVENT_LAYOUT.data);
    libc.epoll_ctl(this.fd, operation, fd, this.#event);
  }
}

const TFD_TIMER_ABSTIME = 1;

/** A CLOCK_MONOTONIC timer with absolute deadlines. If it is polled with EPOLL.EDGE, it never needs to be read. */
export class DeadlineTimer {
  readonly fd: number = libc.timerfd_create(CLOCK_ID.MONOTONIC, O.CLOEXEC | O.NONBLOCK);
  readonly #setting: Buffer = Buffer.alloc(32);

  /**
   * Sets the deadline in CLOCK_MONOTONIC nanoseconds. A past deadline fires immediately. The timer is one-shot, because
   * a periodic timer would need a read after each expiry.
   */
  arm(atNs: number): void {
    // A timer that fires a fraction of a nanosecond early would be armed again and again for the same time.
    writeTimespec(this.#setting, 16, Math.max(1, Math.ceil(atNs)));
    libc.timerfd_settime(this.fd, TFD_TIMER_ABSTIME, this.#setting, null);
  }

  disarm(): void {
    this.#setting.fill(0);
    libc.timerfd_settime(this.fd, 0, this.#setting, null);
  }

  close(): void {
    libc.close(this.fd);
  }
}

/** Opens an eventfd, with which any thread can wake the thread that polls it. */
export function openEventFd(): number {
  return libc.eventfd(0, O.CLOEXEC | O.NONBLOCK);
}

const INCREMENT = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);

export function signalEventFd(fd: number): void {
  libc.write(fd, INCREMENT, 8);
}

const count = Buffer.alloc(8);

export function clearEventFd(fd: number): void {
  libcUnchecked.read(fd, count, 8);
}
