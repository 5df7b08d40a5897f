import { SerialQueue } from '../../../base/collections/serial-queue.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import type { LabContext, StartedNode } from '../lab.ts';
import { RestartScheduler } from './restart-scheduler.ts';
import type { ServiceProcesses } from './service-processes.ts';
import type { RestartPolicy } from '../../../model/topology/topology.ts';

/** The operations on a service that its supervisor needs. */
export interface SupervisedService {
  readonly name: string;
  readonly processes: ServiceProcesses;
  isRunning(): boolean;
  /** Starts the service again. Resolves when it is ready. */
  relaunch(): Promise<void>;
}

type SupervisedNode = Pick<StartedNode, 'name'>;

/**
 * Applies a restart policy to one service, for one boot of its node. The policy and the faults both start the service
 * through the supervisor, one at a time, so that it never runs twice.
 */
export class ServiceSupervisor {
  readonly scheduler: RestartScheduler;
  readonly #node: SupervisedNode;
  readonly #service: SupervisedService;
  readonly #context: Pick<LabContext, 'onEvent' | 'signal'>;
  readonly #starts = new SerialQueue();
  #startMs = 0;
  #exitCount = 0;

  constructor(
    node: SupervisedNode,
    service: SupervisedService,
    policy: RestartPolicy,
    context: Pick<LabContext, 'onEvent' | 'signal'>,
  ) {
    this.#node = node;
    this.#service = service;
    this.#context = context;
    this.scheduler = new RestartScheduler(policy, {
      onDue: () => void this.runExclusive(() => this.#restart()),
      onCrashLoop: (message) => this.#notify(message),
    });
  }

  /** Runs `start` when all earlier starts have ended. */
  runExclusive(start: () => Promise<void>): Promise<void> {
    return this.#starts.run(start);
  }

  /** Starts the service for a fault, regardless of the back-off. */
  start(): Promise<void> {
    return this.runExclusive(async () => {
      if (this.#service.isRunning()) return;
      await this.#service.processes.removeLeftovers();
      await this.#service.relaunch();
    });
  }

  /** Call it just before the main process is created. */
  onLaunch(): void {
    this.scheduler.cancel();
    this.#startMs = performance.now();
  }

  /** Handles the exit of the main process. Returns whether the service will be restarted. */
  onExit(hasFailed: boolean): boolean {
    this.#exitCount++;
    if (this.#context.signal.aborted || !this.#isNodeUp()) return false;
    this.scheduler.onExit({ hasFailed, uptimeMs: performance.now() - this.#startMs });
    // A fault that holds the restart decides which processes it kills.
    if (this.scheduler.isPending && !this.scheduler.isHeld) this.#service.processes.killLeftovers();
    return this.scheduler.isPending;
  }

  async #restart(): Promise<void> {
    const isWanted = (): boolean =>
      this.scheduler.isPending && !this.scheduler.isHeld && !this.#context.signal.aborted && this.#isNodeUp();
    const exitCount = this.#exitCount;
    try {
      await this.#service.processes.removeLeftovers(isWanted);
      const restart = isWanted() ? this.scheduler.take() : undefined;
      if (restart === undefined) return;
      const { name } = this.#service;
      this.#context.onEvent({ type: 'service-restarted', node: this.#node.name, service: name, ...restart });
      await this.#service.relaunch();
    } catch (error) {
      // A new exit has already been reported, and a daemon that is slow to get ready keeps running.
      if (this.#service.isRunning() || this.#exitCount > exitCount || !this.#isNodeUp()) return;
      this.#notify(`could not be restarted: ${errorMessage(error)}`, { otherLab: true });
    }
  }

  #isNodeUp(): boolean {
    return this.#service.processes.isNodeUp;
  }

  #notify(text: string, flags: { readonly otherLab?: true } = {}): void {
    const message = `${this.#service.name} ${text}`;
    this.#context.onEvent({ type: 'notice', node: this.#node.name, key: 'restart-policy', message, ...flags });
  }
}
