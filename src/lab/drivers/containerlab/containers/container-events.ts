import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import type Docker from 'dockerode';
import type { NodeInitExit } from '../../lab.ts';

/** An HTTP response that streams until it is destroyed. */
type EventStream = NodeJS.ReadableStream & { destroy(): void };

interface DockerEvent {
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes: Readonly<Record<string, string>> };
}

export interface ContainerLifecycleListener {
  /** The container's init process exited, which ended all its processes. */
  died(exit: NodeInitExit): void;
  /** The container runs again, in a new network namespace. */
  onStart(): void;
}

/** Dispatches the Docker events of all containers in a lab from a single stream. */
export class ContainerEvents {
  readonly #stream: EventStream;
  readonly #execListeners = new Map<string, (code: number) => void>();
  readonly #lifecycleListeners = new Map<string, ContainerLifecycleListener>();
  /** The exit codes of `docker exec` commands that ended before a listener was registered, by exec ID. */
  readonly #execExitCodes = new Map<string, number>();
  /** The containers in which the OOM killer has killed a process since they started. */
  readonly #oomKilledContainers = new Set<string>();

  private constructor(stream: EventStream) {
    this.#stream = stream;
    // The stream fails when the daemon exits. readline repeats the error, so both need a listener.
    stream.on('error', () => undefined);
    createInterface(stream)
      .on('error', () => undefined)
      .on('line', (line) => {
        if (line.trim() !== '') this.#handleEvent(JSON.parse(line) as DockerEvent);
      });
  }

  static async watch(docker: Docker, lab: string): Promise<ContainerEvents> {
    const stream = await docker.getEvents({
      filters: { type: ['container'], label: [`containerlab=${lab}`] },
    });
    return new ContainerEvents(stream as EventStream);
  }

  /** Calls `listener` once with the exit code, immediately if the exec has already ended. */
  onExecEnd(execId: string, listener: (code: number) => void): void {
    const code = this.#execExitCodes.get(execId);
    if (code === undefined) this.#execListeners.set(execId, listener);
    else listener(code);
  }

  /** @param container The full container ID. */
  onLifecycle(container: string, listener: ContainerLifecycleListener): void {
    this.#lifecycleListeners.set(container, listener);
  }

  close(): void {
    this.#stream.destroy();
  }

  #handleEvent({ Action, Actor: { ID: container, Attributes } }: DockerEvent): void {
    const { execID, exitCode } = Attributes;
    switch (Action) {
      case 'exec_die':
        this.#handleExecExit(execID ?? '', Number(exitCode));
        return;
      case 'oom':
        this.#oomKilledContainers.add(container);
        return;
      case 'die': {
        const outOfMemory = this.#oomKilledContainers.delete(container);
        this.#lifecycleListeners.get(container)?.died({ ...decodeDockerExitCode(Number(exitCode)), outOfMemory });
        return;
      }
      case 'start':
        this.#lifecycleListeners.get(container)?.onStart();
    }
  }

  #handleExecExit(execId: string, code: number): void {
    const listener = this.#execListeners.get(execId);
    this.#execListeners.delete(execId);
    if (listener === undefined) this.#execExitCodes.set(execId, code);
    else listener(code);
  }
}

/** Docker, like a shell, reports death by signal N as exit code 128 + N. */
export function decodeDockerExitCode(code: number): Pick<NodeInitExit, 'code' | 'signal'> {
  const signal = Object.entries(constants.signals).find(([, number]) => number === code - 128)?.[0];
  return signal === undefined ? { code, signal: null } : { code: null, signal };
}
