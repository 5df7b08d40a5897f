import assert from 'node:assert/strict';
import { monotonicNs } from '../../../../src/linux/syscall/clock.ts';
import {
  DeadlineTimer,
  EPOLL,
  Epoll,
  clearEventFd,
  openEventFd,
  signalEventFd,
} from '../../../../src/linux/syscall/epoll.ts';
import { libc } from '../../../../src/linux/syscall/libc.ts';

describe('Epoll', () => {
  it('wakes for an event, and for a timer at its deadline', () => {
    const epoll = new Epoll();
    const timer = new DeadlineTimer();
    const event = openEventFd();
    epoll.add(event, EPOLL.IN);
    epoll.add(timer.fd, EPOLL.IN + EPOLL.EDGE);
    const woken = (): number[] => {
      const fds: number[] = [];
      // A SIGCHLD from another test's child can also end the wait.
      while (fds.length === 0) epoll.wait((fd) => fds.push(fd));
      return fds;
    };
    signalEventFd(event);
    assert.deepEqual(woken(), [event]);
    clearEventFd(event);
    for (let k = 0; k < 3; k++) {
      const at = monotonicNs() + 2e6;
      timer.arm(at);
      assert.deepEqual(woken(), [timer.fd]);
      assert.ok(monotonicNs() >= at, 'never fires early');
    }
    timer.arm(1);
    assert.deepEqual(woken(), [timer.fd], 'fires immediately for a past deadline');
    timer.arm(monotonicNs() + 1e6);
    timer.disarm();
    signalEventFd(event);
    assert.deepEqual(woken(), [event]);
    libc.close(event);
    timer.close();
    epoll.close();
  });

  it('reports a one-shot descriptor once until it is rearmed', () => {
    const epoll = new Epoll();
    const [once, other] = [openEventFd(), openEventFd()];
    epoll.add(once, EPOLL.IN + EPOLL.ONESHOT);
    epoll.add(other, EPOLL.IN);
    const woken = (): number[] => {
      const fds: number[] = [];
      while (fds.length === 0) epoll.wait((fd) => fds.push(fd));
      return fds;
    };
    signalEventFd(once);
    assert.deepEqual(woken(), [once]);
    signalEventFd(other);
    assert.deepEqual(woken(), [other]);
    epoll.modify(once, EPOLL.IN + EPOLL.ONESHOT);
    assert.deepEqual(woken().sort(), [once, other].sort());
    for (const fd of [once, other]) libc.close(fd);
    epoll.close();
  });
});
