import { setTimeout as wait } from 'node:timers/promises';
import { unique } from '../../base/collections/lists.ts';
import { isProgramRunning, hasProcessNamed } from './programs.ts';
import { describeRestartDifference } from './restart-differences.ts';
import type { SavedProgram } from './saved-program.ts';
import type { TerminatedProgram, NodeRef, UndoAction } from './undo-action.ts';
import type { UndoNode, UndoContext } from './undo-context.ts';

/** A program that exits sooner than this has failed to restart. */
const SETTLE_TIME_MS = 1000;

/**
 * Returns whether an undo action restarts something that a fault stopped. If such an action fails, the failure is
 * attributed to the program and not to the cleanup.
 */
export function isRestartAction(action: UndoAction): boolean {
  if (action.do === 'run') return action.starts !== undefined;
  // If chaos does not know how to start a program, a failed restart is not the program's failure.
  if (action.do === 'start-programs') {
    return action.programs.every((program: SavedProgram) => program.unknown === undefined);
  }
  return action.do === 'start-service' || action.do === 'turn-on';
}

/** A program or daemon that an undo action has restarted. */
interface RestartedProgram {
  readonly node: NodeRef;
  readonly name: string;
  readonly isRunning: (node: UndoNode) => boolean;
  readonly describeDifference?: (node: UndoNode) => string | undefined;
}

/** A restarted program that is no longer running. */
export interface ExitedRestart {
  readonly message: string;
  readonly node: string;
  readonly program: string;
  readonly sinceRestartMs: number;
}

/**
 * Tracks restarted programs, to check later that they are still running. A daemon whose port or data is missing may run
 * for a while before it exits.
 */
export class RestartTracker {
  readonly #context: UndoContext;
  readonly #programs = new Map<string, RestartedProgram & { readonly restartMs: number }>();
  #lastRestartMs = -Infinity;

  constructor(context: UndoContext) {
    this.#context = context;
  }

  /** Records an undo action that has just been executed. */
  async track(action: UndoAction): Promise<void> {
    if (action.do === 'nothing') for (const killed of action.ended ?? []) this.#programs.delete(getKey(killed));
    // The node has rebooted, so manually started programs are gone.
    if (action.do === 'turn-on') this.#forgetNode(action.node);
    for (const restarted of this.#listRestartedBy(action)) {
      // A node that is powered off starts the program when it boots.
      if ((await this.#hasExited(restarted)) !== null) {
        this.#programs.set(getKey(restarted), { ...restarted, restartMs: performance.now() });
      }
      this.#lastRestartMs = performance.now();
    }
  }

  /**
   * Describes the restarted programs that do not run as they did before the kill. Call it before `findExited`,
   * which clears the list.
   */
  async findDifferences(): Promise<readonly string[]> {
    const messages: string[] = [];
    for (const { node: nodeRef, describeDifference } of this.#programs.values()) {
      if (describeDifference === undefined) continue;
      // A daemon may need a moment to drop its privileges.
      await this.#waitUntilSettled();
      const node = await this.#context.node(nodeRef);
      const text = node.absent === true ? undefined : describeDifference(node);
      if (text !== undefined) messages.push(text);
    }
    return unique(messages);
  }

  /** Waits for the restarted programs to settle, and returns those that have exited. */
  async findExited(): Promise<readonly ExitedRestart[]> {
    await this.#waitUntilSettled();
    const exited: ExitedRestart[] = [];
    for (const restarted of this.#programs.values()) {
      const { node, name, restartMs } = restarted;
      if ((await this.#hasExited(restarted)) !== true) continue;
      const message = `${node.name}: ${name} was restarted but is no longer running`;
      exited.push({
        message,
        node: node.name,
        program: name,
        sinceRestartMs: Math.round(performance.now() - restartMs),
      });
    }
    this.#programs.clear();
    return exited;
  }

  async #waitUntilSettled(): Promise<void> {
    const remainingMs = this.#lastRestartMs + SETTLE_TIME_MS - performance.now();
    if (this.#programs.size > 0 && remainingMs > 0) await wait(remainingMs);
  }

  /** Returns null if the node is gone or powered off. */
  async #hasExited({ node: nodeRef, isRunning }: RestartedProgram): Promise<boolean | null> {
    const node = await this.#context.node(nodeRef);
    return node.absent === true ? null : !isRunning(node);
  }

  #forgetNode(node: string): void {
    for (const [key, restarted] of this.#programs) if (restarted.node.name === node) this.#programs.delete(key);
  }

  #listRestartedBy(action: UndoAction): readonly RestartedProgram[] {
    const { engine } = this.#context;
    const toRestartedDaemon = (name: string, service: string): RestartedProgram => ({
      node: { name, init: null },
      name: service,
      isRunning: () => engine?.getServicePid(name, service) !== null,
    });
    switch (action.do) {
      case 'start-programs':
        return action.programs.map((program) => ({
          node: action.node,
          name: program.command,
          isRunning: (node) => isProgramRunning(program, node),
          describeDifference: (node) =>
            [...Map.groupBy(action.programs, ({ argv }) => argv.join('\0')).values()]
              .map((originals) => describeRestartDifference(originals, node))
              .find((text) => text !== undefined),
        }));
      case 'run': {
        const { node, starts } = action;
        if (starts === undefined) return [];
        return [{ node, name: starts, isRunning: (undoNode) => hasProcessNamed(starts, undoNode) }];
      }
      case 'start-service':
        return [toRestartedDaemon(action.node, action.service)];
      case 'turn-on':
        // The programs of an existing lab are compared with its earlier state instead.
        if (action.boot !== undefined) return [];
        return (engine?.listDaemons(action.node) ?? []).map((service) => {
          const daemon = toRestartedDaemon(action.node, service);
          // A setup script may replace a daemon after the boot, for example with `frrinit.sh restart`.
          return { ...daemon, isRunning: (node) => daemon.isRunning(node) || hasProcessNamed(service, node) };
        });
      default:
        return [];
    }
  }
}

function getKey({ node, name }: RestartedProgram | TerminatedProgram): string {
  return `${typeof node === 'string' ? node : node.name} ${name}`;
}
