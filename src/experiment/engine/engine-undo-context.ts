import { withFile } from '../../base/linux/fs/with-file.ts';
import { resizeTmpfs } from '../../base/linux/syscall/mount.ts';
import { processesInNetns } from '../../base/linux/process/processes.ts';
import { formatServicePid, getNodeService } from '../../plugins/fault/node/process-runtime.ts';
import { execLogPath } from '../../lab/drivers/exec-lines.ts';
import { COMMAND_SERVICE } from '../../lab/drivers/node-command.ts';
import type { StartedLab, StartedNode } from '../../lab/drivers/lab.ts';
import { executeUndo } from '../../lab/undo/execute.ts';
import { ExternalUndoContext } from '../../lab/undo/external-undo-context.ts';
import { RestartTracker, type ExitedRestart } from '../../lab/undo/restart-tracker.ts';
import type { NodeRef, UndoAction } from '../../lab/undo/undo-action.ts';
import type { AbsentNode, EngineUndo, UndoNode, UndoContext } from '../../lab/undo/undo-context.ts';
import { formatCount } from '../../base/text/format.ts';

/** Executes undo actions inside the engine process, which has direct handles to the lab's nodes. */
export class EngineUndoContext implements UndoContext, EngineUndo {
  /** Set when the lab is up. */
  lab: StartedLab | null = null;
  readonly engine: EngineUndo = this;
  readonly #restarts = new RestartTracker(this);
  readonly #external = new ExternalUndoContext();
  readonly #runDirectory: string | undefined;

  /** @param runDirectory without it, the output of restarted programs is not logged */
  constructor(runDirectory?: string) {
    this.#runDirectory = runDirectory;
  }

  async execute(action: UndoAction): Promise<string> {
    const message = await executeUndo(action, this);
    await this.#restarts.track(action);
    return message;
  }

  /**
   * Describes the restarted programs that differ from the killed ones. Call it before `findExitedRestarts`,
   * which clears the list.
   */
  findRestartDifferences(): Promise<readonly string[]> {
    return this.#restarts.findDifferences();
  }

  /** Returns the restarted programs that have exited since. Call it at the end of a run. */
  findExitedRestarts(): Promise<readonly ExitedRestart[]> {
    return this.#restarts.findExited();
  }

  /**
   * Returns the node, or reports it as absent if it is powered off. A powered-off node needs no undo, because it boots
   * with its original configuration.
   */
  node(nodeRef: NodeRef): Promise<UndoNode | AbsentNode> {
    // The containers of an existing lab are there even if attaching to them has failed.
    if (this.lab === null && nodeRef.container !== undefined) return this.#external.node(nodeRef);
    const node = this.#node(nodeRef.name);
    if (node.power?.isOn !== false) return Promise.resolve(node);
    const keepsFiles = node.container !== undefined || node.status !== undefined;
    return Promise.resolve({ absent: true, reason: 'is powered off', keepsFiles, files: node });
  }

  async startService(name: string, service: string): Promise<string> {
    const node = this.#node(name);
    const daemon = getNodeService(node, service);
    if (daemon.pid !== null) return `${name}: ${service} is running ${formatServicePid(daemon)}`;
    // The daemon starts when the node boots. An application container knows whether a fault has powered it off.
    if (node.power?.isOn !== false || node.status !== undefined) await daemon.start();
    if (node.power?.isOn === false) return `${name}: is powered off`;
    return `${name}: ${service} restarted ${formatServicePid(daemon)}`;
  }

  runWithLog(name: string, argv: readonly string[]): boolean {
    const node = this.#node(name);
    // Docker must start the processes of a container, and it does not keep the output of background programs.
    if (node.container !== undefined || this.#runDirectory === undefined) return false;
    withFile(execLogPath(this.#runDirectory, name), 'a', (log) => {
      // The caller notices a failure, because the program does not appear.
      node.spawn(argv, { stdio: ['ignore', log, log] }).once('error', () => undefined);
    });
    return true;
  }

  async turnOn(name: string): Promise<string> {
    const node = this.#node(name);
    await node.power?.turnOn();
    return `${name}: powered on, ${formatCount(processesInNetns(node.netnsFd).length, 'process', 'processes')}`;
  }

  getServicePid(name: string, service: string): number | null {
    return getNodeService(this.#node(name), service).pid;
  }

  /** Returns the names of the node's daemons. The lab file's `cmd` is excluded, because it may exit at any time. */
  listDaemons(name: string): readonly string[] {
    const names = this.#node(name).services.map((service) => service.name);
    return names.filter((service) => service !== COMMAND_SERVICE);
  }

  resizeTmpfs(mountPoint: string, bytes: number): void {
    resizeTmpfs(mountPoint, bytes);
  }

  #node(name: string): StartedNode {
    if (this.lab === null) throw new Error(`${name}: the lab is not up`);
    return this.lab.node(name);
  }
}
