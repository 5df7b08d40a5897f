import type { StartedNode } from '../../../lab/drivers/lab.ts';
import {
  isAlive,
  isExiting,
  isInNetns,
  lastPid,
  processesBetween,
  readProcess,
  type ProcessInfo,
} from '../../../base/linux/process/processes.ts';
import { createFreezer, type Freezer } from '../node/freezer-runtime.ts';
import { listMainProcesses, listStartedProcesses } from '../node/process-runtime.ts';
import type { UndoScope } from '../../../lab/undo/journal.ts';
import { formatProcessName } from '../../../lab/undo/processes.ts';

/** The processes of a `cpu-pressure` fault. Like a CPU quota, the fault also covers new children and restarted daemons. */
export class ThrottledProcesses {
  readonly #node: StartedNode;
  readonly #service: string | undefined;
  readonly #undo: UndoScope;
  readonly #freezers: Set<Freezer>;
  #lastPid = lastPid();
  #isEnding = false;

  constructor(node: StartedNode, service: string | undefined, freezer: Freezer, undo: UndoScope) {
    this.#node = node;
    this.#service = service;
    this.#undo = undo;
    this.#freezers = new Set([freezer]);
  }

  setFrozen(frozen: boolean): void {
    for (const freezer of this.#freezers) {
      freezer.setFrozen(frozen);
      const { group, processes } = freezer.undoAction;
      if (!frozen && group === null && !processes.some(isAlive)) this.#freezers.delete(freezer);
    }
  }

  async addNewProcesses(): Promise<void> {
    const processes = this.#isEnding ? [] : this.#findNewProcesses();
    if (processes.length === 0) return;
    const { name } = this.#node;
    const freezer = createFreezer(`cpu-${name}`, processes);
    await this.#undo.step({
      about: `${name}: stop throttling ${processes.map(formatProcessName).join(', ')}`,
      apply: () => {
        freezer.attach();
        this.#freezers.add(freezer);
      },
      release: () => {
        this.#isEnding = true;
        this.#freezers.delete(freezer);
        freezer.setFrozen(false);
      },
      undo: freezer.undoAction,
      describeUndo: () => '',
    });
  }

  #findNewProcesses(): readonly ProcessInfo[] {
    const isHeld = (each: ProcessInfo | undefined): boolean =>
      each !== undefined && [...this.#freezers].some((freezer) => freezer.holds(each));
    const isFree = (each: ProcessInfo): boolean => !isHeld(each) && !isExiting(each);
    const previousPid = this.#lastPid;
    this.#lastPid = lastPid();
    const started = previousPid === this.#lastPid ? [] : processesBetween(previousPid, this.#lastPid);
    const daemons = this.#node.services
      .filter(({ name }) => this.#service === undefined || name === this.#service)
      .flatMap((service) =>
        // In an existing lab, a service is only a process name, and reading its PID scans all processes of the machine.
        service.getRestartAction === undefined
          ? listMainProcesses(this.#node, { service: service.name })
          : started.filter(({ pid, command }) => command === service.name && isInNetns(pid, this.#node.netnsFd)),
      );
    const roots = [...daemons, ...started.filter(({ parent }) => isHeld(readProcess(parent)))].filter(isFree);
    return roots.length === 0 ? [] : listStartedProcesses(this.#node, roots).filter(isFree);
  }
}
