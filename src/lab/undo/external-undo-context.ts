import { openSync } from 'node:fs';
import { collectCommandResult } from '../../base/linux/process/spawn.ts';
import { closeNamespaces, inNetns } from '../../base/linux/syscall/namespaces.ts';
import { isAlive, readProcess } from '../../base/linux/process/processes.ts';
import { readEnvironment } from '../../base/linux/process/process-details.ts';
import { createDockerClient, nullIfGone } from './docker.ts';
import type { NodeRef, ProcessRef } from './undo-action.ts';
import type { AbsentNode, UndoNode, UndoContext } from './undo-context.ts';
import { ContainerSpawner } from '../../base/linux/process/container-spawner.ts';

const GONE_NODE: AbsentNode = { absent: true, reason: 'no longer exists', keepsFiles: false };

/**
 * Gives undo actions access to nodes from outside the engine, as in the watchdog or `chaos cleanup`. It finds each node
 * through the `NodeRef` stored in the journal.
 */
export class ExternalUndoContext implements UndoContext {
  readonly engine = null;
  readonly #nodes: ExternalUndoNode[] = [];

  async node(nodeRef: NodeRef): Promise<UndoNode | AbsentNode> {
    const init = await findInitProcess(nodeRef);
    if ('absent' in init) return init;
    const cached = this.#nodes.find(({ name, initPid }) => name === nodeRef.name && initPid === init.pid);
    if (cached !== undefined && isAlive(init)) return cached;
    try {
      const node = new ExternalUndoNode(nodeRef.name, init);
      this.#nodes.push(node);
      // If the process is still alive, its PID was not reused while the namespaces were opened.
      return isAlive(init) ? node : GONE_NODE;
    } catch (error) {
      if (isAlive(init)) throw error;
      return GONE_NODE;
    }
  }

  close(): void {
    for (const node of this.#nodes) node.close();
  }
}

/** Returns a node's init process. If its container was restarted, returns the new one. */
async function findInitProcess({ init, container }: NodeRef): Promise<ProcessRef | AbsentNode> {
  if (init !== null && isAlive(init)) return init;
  if (container === undefined) return GONE_NODE;
  const docker = await createDockerClient(container.docker);
  const info = await nullIfGone(docker.getContainer(container.id).inspect());
  if (info === null) return GONE_NODE;
  const currentInit = info.State.Running ? readProcess(info.State.Pid) : undefined;
  return currentInit ?? { absent: true, reason: 'the container is not running', keepsFiles: true };
}

class ExternalUndoNode implements UndoNode {
  readonly name: string;
  readonly initPid: number;
  readonly #netnsFd: number;
  readonly #spawner: ContainerSpawner;
  readonly #env: Readonly<Record<string, string>>;

  constructor(name: string, { pid }: ProcessRef) {
    this.name = name;
    this.initPid = pid;
    this.#env = readEnvironment(pid);
    this.#spawner = new ContainerSpawner(pid);
    this.#netnsFd = openSync(`/proc/${pid}/ns/net`, 'r');
  }

  inNet<T>(body: () => T): T {
    return inNetns(this.#netnsFd, body);
  }

  async exec(argv: readonly string[], options: Parameters<UndoNode['exec']>[1]): ReturnType<UndoNode['exec']> {
    return collectCommandResult(
      this.#spawner.spawn(this.#env, argv, { ignoresPause: true, canSetClock: options.isRestart === true }),
      argv,
      options,
    );
  }

  close(): void {
    closeNamespaces({ net: this.#netnsFd });
  }
}
