import { setTimeout as wait } from 'node:timers/promises';
import { groupBy } from '../group-by.ts';
import { isProgramRunning, runsByName } from './programs.ts';
import { restartDifference } from './restart-differences.ts';
import type { SavedProgram } from './saved-program.ts';
import type { EndedForGood, NodeMark, UndoAct } from './undo-act.ts';
import type { UndoNode, UndoPlace } from './undo-place.ts';

/** What ends sooner has not been started again. */
const RUNS_FOR_MS = 1000;

/** Does it start something that a fault has ended? Whether that comes up is its own doing. */
export function startsAgain(act: UndoAct): boolean {
  if (act.do === 'run') return act.starts !== undefined;
  // If chaos does not know how to start a program, the program is not to blame for staying dead.
  if (act.do === 'start-programs') {
    return act.programs.every((program: SavedProgram) => program.unknown === undefined);
  }
  return act.do === 'start-service' || act.do === 'turn-on';
}

/** Something that runs again in a node, because undoing has started it. */
interface Again {
  readonly node: NodeMark;
  readonly name: string;
  readonly runs: (node: UndoNode) => boolean;
  readonly difference?: (node: UndoNode) => string | undefined;
}

/**
 * What undoing has started again, which may end again at any time: only a second look tells whether it was undone. A
 * daemon that lacks its port or its data lives for a while.
 */
export class StartedAgain {
  readonly #place: UndoPlace;
  readonly #all = new Map<string, Again>();
  #lastMs = -Infinity;

  constructor(place: UndoPlace) {
    this.#place = place;
  }

  /** An act that has just undone something. */
  async note(act: UndoAct): Promise<void> {
    if (act.do === 'nothing') for (const one of act.ended ?? []) this.#all.delete(keyOf(one));
    // it has booted: what somebody had started in it by hand is gone
    if (act.do === 'turn-on') this.#forget(act.node);
    for (const again of this.#startedBy(act)) {
      // a node without power starts it when it boots
      if ((await this.#isGone(again)) !== null) this.#all.set(keyOf(again), again);
      this.#lastMs = performance.now();
    }
  }

  /** Describes the restarted programs that do not run as they did before the kill. Call it before `ended`. */
  async differences(): Promise<readonly string[]> {
    const texts: string[] = [];
    for (const { node: mark, difference } of this.#all.values()) {
      if (difference === undefined) continue;
      // A daemon may need a moment to drop its privileges.
      await this.#untilSettled();
      const node = await this.#place.node(mark);
      const text = node.absent === true ? undefined : difference(node);
      if (text !== undefined) texts.push(text);
    }
    return [...new Set(texts)];
  }

  /** 'r1: zebra was started again, and does not run any more', once all of it has had its time. */
  async ended(): Promise<readonly string[]> {
    await this.#untilSettled();
    const gone: string[] = [];
    for (const again of this.#all.values()) {
      const { node, name } = again;
      if ((await this.#isGone(again)) !== true) continue;
      gone.push(`${node.name}: ${name} was restarted but is no longer running`);
    }
    this.#all.clear();
    return gone;
  }

  async #untilSettled(): Promise<void> {
    const leftMs = this.#lastMs + RUNS_FOR_MS - performance.now();
    if (this.#all.size > 0 && leftMs > 0) await wait(leftMs);
  }

  /** null: its node is gone, or has no power */
  async #isGone({ node: mark, runs }: Again): Promise<boolean | null> {
    const node = await this.#place.node(mark);
    return node.absent === true ? null : !runs(node);
  }

  #forget(node: string): void {
    for (const [key, again] of this.#all) if (again.node.name === node) this.#all.delete(key);
  }

  #startedBy(act: UndoAct): readonly Again[] {
    const { engine } = this.#place;
    const daemon = (name: string, service: string): Again => ({
      node: { name, init: null },
      name: service,
      runs: () => engine?.servicePid(name, service) !== null,
    });
    switch (act.do) {
      case 'start-programs':
        return act.programs.map((program) => ({
          node: act.node,
          name: program.command,
          runs: (node) => isProgramRunning(program, node),
          difference: (node) =>
            [...groupBy(act.programs, ({ argv }) => argv.join('\0')).values()]
              .map((originals) => restartDifference(originals, node))
              .find((text) => text !== undefined),
        }));
      case 'run': {
        const { node, starts } = act;
        if (starts === undefined) return [];
        return [{ node, name: starts, runs: (found) => runsByName(starts, found) }];
      }
      case 'start-service':
        return [daemon(act.node, act.service)];
      case 'turn-on':
        return (engine?.daemons(act.node) ?? []).map((service) => daemon(act.node, service));
      default:
        return [];
    }
  }
}

function keyOf({ node, name }: Again | EndedForGood): string {
  return `${typeof node === 'string' ? node : node.name} ${name}`;
}
