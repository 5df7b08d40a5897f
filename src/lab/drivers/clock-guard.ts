import { chmodSync, closeSync } from 'node:fs';
import type { ConfinedPath } from '../../base/linux/fs/confined-path.ts';
import { readNamespaceId, readProcess } from '../../base/linux/process/processes.ts';
import { bindUnixDatagram, receiveUnix } from '../../base/linux/socket/unix-socket.ts';
import { answerClockCall, installClockFilter } from '../../base/linux/syscall/clock-filter.ts';
import type { LabClockGuard, LabEvent, StartedLab } from './lab.ts';

/** Node's event loop cannot wait for a seccomp listener. A filtered call takes up to this long. */
const POLL_INTERVAL_MS = 20;
/** A program that calls in a loop must not keep the engine busy. */
const MAX_CALLS_PER_POLL = 50;

interface ClockAttempt {
  readonly netns: string | undefined;
  readonly pidns: string | undefined;
  readonly program: string;
  readonly call: string;
}

/**
 * Refuses and reports each attempt to set the clock of the machine, which all nodes share outside the embedded kernel.
 * It covers every process that this thread starts from now on, including a private Docker daemon and its containers.
 */
export class ClockGuard implements LabClockGuard {
  readonly #onEvent: (event: LabEvent) => void;
  readonly #preventsPass: () => boolean;
  readonly #listeners = new Set<number>();
  readonly #sockets = new Set<number>();
  readonly #reported = new Set<string>();
  /** The attempts that are not reported yet, because the lab is still starting. Undefined afterwards. */
  #early: Map<string, ClockAttempt> | undefined = new Map();
  #lab: StartedLab | undefined;

  /** @param preventsPass whether an attempt at this moment makes the run inconclusive */
  constructor(onEvent: (event: LabEvent) => void, preventsPass: () => boolean) {
    this.#onEvent = onEvent;
    this.#preventsPass = preventsPass;
    const listener = installClockFilter();
    if (listener !== undefined) this.#listeners.add(listener);
    else {
      const message =
        'nodes cannot set the clock, but chaos cannot report attempts, because seccomp has no free listener';
      onEvent({ type: 'notice', key: 'clock', message });
    }
    setInterval(() => this.#poll(), POLL_INTERVAL_MS).unref();
  }

  startReporting(lab: StartedLab | undefined): void {
    const early = this.#early?.values() ?? [];
    [this.#lab, this.#early] = [lab, undefined];
    for (const attempt of early) this.#report(attempt);
  }

  receiveListeners(path: ConfinedPath): () => void {
    const socket = path.useEntry(bindUnixDatagram);
    this.#sockets.add(socket);
    path.use((file) => chmodSync(file, 0o666));
    return () => {
      this.#poll();
      if (this.#sockets.delete(socket)) closeSync(socket);
    };
  }

  #poll(): void {
    for (const socket of this.#sockets) for (const fd of receiveUnix(socket).descriptors) this.#listeners.add(fd);
    for (const listener of this.#listeners)
      if (!this.#serve(listener) && this.#listeners.delete(listener)) closeSync(listener);
  }

  /** Returns false if the listener is no longer needed. */
  #serve(listener: number): boolean {
    const onRefused = (thread: number, call: string): void => {
      const [netns, pidns] = [readNamespaceId(thread, 'net'), readNamespaceId(thread, 'pid')];
      const attempt = { netns, pidns, program: readProcess(thread)?.command ?? 'a program', call };
      if (this.#early === undefined) this.#report(attempt);
      else this.#early.set(JSON.stringify(attempt), attempt);
    };
    try {
      for (let calls = 0; calls < MAX_CALLS_PER_POLL; calls++) {
        const result = answerClockCall(listener, onRefused);
        if (result !== 'answered') return result === 'idle';
      }
      return true;
    } catch {
      // A container has sent another kind of descriptor. Without a listener, filtered calls fail with ENOSYS.
      return false;
    }
  }

  #report({ netns, pidns, program, call }: ClockAttempt): void {
    const node = this.#lab?.topology.nodes.find(({ name }) => {
      const pid = this.#lab?.node(name).initPid ?? null;
      const [net, ownPidns] = pid === null ? [] : [readNamespaceId(pid, 'net'), readNamespaceId(pid, 'pid')];
      return net !== undefined && (net === netns || ownPidns === pidns);
    })?.name;
    const preventsPass = this.#preventsPass();
    const key = [node, program, preventsPass].join('\0');
    if (this.#reported.has(key)) return;
    this.#reported.add(key);
    const message =
      `${program} tried to set the clock (${call}). chaos refused, because the nodes share the machine's clock. ` +
      'To give each node its own clock, use --kernel embedded';
    this.#onEvent({
      type: 'notice',
      ...(node !== undefined && { node }),
      key: 'clock',
      message,
      ...(preventsPass && { inconclusive: true }),
    });
  }
}
