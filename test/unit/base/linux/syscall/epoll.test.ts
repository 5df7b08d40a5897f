import assert from 'node:assert/strict';
import { monotonicNs } from '../../../../../src/base/linux/syscall/clock.ts';
import {
  DeadlineTimer,
  EPOLL,
  Epoll,
  clearEventFd,
  openEventFd,
  signalEventFd,
} from '../../../../../src/base/linux/syscall/epoll.ts';
import { libc } from '../../../../../src/base/linux/syscall/libc.ts';

describe('Epoll', () => {
  it('wakes for an event, and for a timer at its deadline', () => {
    const epoll = new Epoll();
    const timer = new DeadlineTimer();
    const event = openEventFd();
    epoll.add(event, EPOLL.IN);
    epoll.add(timer.fd, EPOLL.IN + EPOLL.EDGE);
    const waitForReadyFds = (): number[] => {
      const fds: number[] = [];
      // A SIGCHLD from another test's child can also end the wait.
      while (fds.length === 0) epoll.wait((fd) => fds.push(fd));
      return fds;
    };
    signalEventFd(event);
    assert.deepEqual(waitForReadyFds(), [event]);
    clearEventFd(event);
    for (let k = 0; k < 3; k++) {
      const deadlineNs = monotonicNs() + 2e6;
      timer.arm(deadlineNs);
      assert.deepEqual(waitForReadyFds(), [timer.fd]);
      assert.ok(monotonicNs() >= deadlineNs, 'never fires early');
    }
    timer.arm(1);
    assert.deepEqual(waitForReadyFds(), [timer.fd], 'fires immediately for a past deadline');
    timer.arm(monotonicNs() + 1e6);
    timer.disarm();
    signalEventFd(event);
    assert.deepEqual(waitForReadyFds(), [event]);
    libc.close(event);
    timer.close();
    epoll.close();
  });

  it('reports a one-shot descriptor once until it is rearmed', () => {
    const epoll = new Epoll();
    const [oneShotFd, otherFd] = [openEventFd(), openEventFd()];
    epoll.add(oneShotFd, EPOLL.IN + EPOLL.ONESHOT);
    epoll.add(otherFd, EPOLL.IN);
    const waitForReadyFds = (): number[] => {
      const fds: number[] = [];
      while (fds.length === 0) epoll.wait((fd) => fds.push(fd));
      return fds;
    };
    signalEventFd(oneShotFd);
    assert.deepEqual(waitForReadyFds(), [oneShotFd]);
    signalEventFd(otherFd);
    assert.deepEqual(waitForReadyFds(), [otherFd]);
    epoll.modify(oneShotFd, EPOLL.IN + EPOLL.ONESHOT);
    assert.deepEqual(waitForReadyFds().sort(), [oneShotFd, otherFd].sort());
    for (const fd of [oneShotFd, otherFd]) libc.close(fd);
    epoll.close();
  });
});
