import { closeSync, openSync } from 'node:fs';
import { resizeTmpfs } from '../host/mount.ts';
import { processesIn } from '../host/processes.ts';
import { pidText, serviceOf } from '../fault/node/process-run.ts';
import { execLogPath } from '../lab/exec-lines.ts';
import { COMMAND_SERVICE } from '../lab/node-command.ts';
import type { StartedLab, StartedNode } from '../lab/lab.ts';
import { executeUndo } from '../undo/execute.ts';
import { StartedAgain } from '../undo/started-again.ts';
import type { NodeMark, UndoAct } from '../undo/undo-act.ts';
import type { AbsentNode, EngineUndo, UndoNode, UndoPlace } from '../undo/undo-place.ts';

/** Undoing in the engine, which holds the nodes of its lab. */
export class UndoInEngine implements UndoPlace, EngineUndo {
  /** given when it is up */
  lab: StartedLab | null = null;
  readonly engine: EngineUndo = this;
  readonly #startedAgain = new StartedAgain(this);
  readonly #runDirectory: string | undefined;

  /** @param runDirectory without it, the output of restarted programs is not logged */
  constructor(runDirectory?: string) {
    this.#runDirectory = runDirectory;
  }

  async execute(act: UndoAct): Promise<string> {
    const said = await executeUndo(act, this);
    await this.#startedAgain.note(act);
    return said;
  }

  /** Describes the restarted programs that differ from the killed ones. Call it before `endedAgain`. */
  restartDifferences(): Promise<readonly string[]> {
    return this.#startedAgain.differences();
  }

  /** At the end of a run: what was started again, and has ended since. */
  endedAgain(): Promise<readonly string[]> {
    return this.#startedAgain.ended();
  }

  /** Without power there is nothing to undo: it boots with what it was given. */
  node({ name }: NodeMark): Promise<UndoNode | AbsentNode> {
    const node = this.#node(name);
    if (node.power?.isOn !== false) return Promise.resolve(node);
    const keepsFiles = node.container !== undefined;
    return Promise.resolve({ absent: true, why: 'is powered off', keepsFiles });
  }

  async startService(name: string, service: string): Promise<string> {
    const node = this.#node(name);
    const daemon = serviceOf(node, service);
    if (daemon.pid !== null) return `${name}: ${service} is running ${pidText(daemon)}`;
    // it starts with everything else then
    if (node.power?.isOn === false) return `${name}: is powered off`;
    await daemon.start();
    return `${name}: ${service} restarted ${pidText(daemon)}`;
  }

  runWithLog(name: string, argv: readonly string[]): boolean {
    const node = this.#node(name);
    // Docker must start the processes of a container, and it does not keep the output of background programs.
    if (node.container !== undefined || this.#runDirectory === undefined) return false;
    const log = openSync(execLogPath(this.#runDirectory, name), 'a');
    try {
      // The caller notices a failure, because the program does not appear.
      node.spawn(argv, { stdio: ['ignore', log, log] }).once('error', () => undefined);
    } finally {
      closeSync(log);
    }
    return true;
  }

  async turnOn(name: string): Promise<string> {
    const node = this.#node(name);
    await node.power?.turnOn();
    return `${name}: powered on, ${processesIn(node.netnsFd).length} processes`;
  }

  servicePid(name: string, service: string): number | null {
    return serviceOf(this.#node(name), service).pid;
  }

  /** The command of a lab file may be over soon. */
  daemons(name: string): readonly string[] {
    const names = this.#node(name).services.map((service) => service.name);
    return names.filter((service) => service !== COMMAND_SERVICE);
  }

  resize(at: string, bytes: number): void {
    resizeTmpfs(at, bytes);
  }

  #node(name: string): StartedNode {
    if (this.lab === null) throw new Error(`${name}: the lab is not up`);
    return this.lab.node(name);
  }
}
