import { appendTo } from '../../../base/collections/maps.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { isSameDirection, reverseDirection, type NodeMove } from '../../../model/desired-state/node-move.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { getMovePorts } from '../../../plugins/fault/move/move.ts';
import type { PlannedStep } from '../../../experiment/plan/plan.ts';

/** Knows when the nodes of a run were moved. The frames of a moved node enter one link and leave another. */
export class MoveHistory {
  readonly #moves: readonly (NodeMove & { readonly step: string })[];
  readonly #spansByStep = new Map<string, { readonly fromNs: number; toNs: number }[]>();

  constructor(steps: readonly PlannedStep[], events: readonly RunEvent[]) {
    this.#moves = steps.flatMap(({ id, faults }) =>
      faults.flatMap((fault) => getMovePorts(fault) ?? []).map((move) => ({ ...move, step: id })),
    );
    for (const event of selectEvents(events, 'edge')) {
      if (event.edge === 'on') appendTo(this.#spansByStep, event.step, { fromNs: event.from, toNs: Infinity });
      const last = this.#spansByStep.get(event.step)?.at(-1);
      if (event.edge === 'off' && last !== undefined) last.toNs = event.from;
    }
  }

  /** Returns the direction that a frame entered, if it left direction `exit` at this time. */
  findEntry(exit: WireDirection, tNs: number): WireDirection {
    for (const { step, node, placeholder } of this.#moves) {
      const isFromNode = isSameDirection(exit, placeholder);
      if (!isFromNode && !isSameDirection(exit, reverseDirection(node))) continue;
      if (this.#isActive(step, tNs)) return isFromNode ? node : reverseDirection(placeholder);
    }
    return exit;
  }

  /** Returns the direction through which a frame leaves, if it entered direction `entry` at this time. */
  findExit(entry: WireDirection, tNs: number): WireDirection {
    for (const move of this.#moves) {
      const exit = findMovedExit(move, entry);
      if (exit !== undefined && this.#isActive(move.step, tNs)) return exit;
    }
    return entry;
  }

  #isActive(step: string, tNs: number): boolean {
    return this.#spansByStep.get(step)?.some(({ fromNs, toNs }) => tNs >= fromNs && tNs < toNs) ?? false;
  }
}

/** Returns the direction to which a move redirects the frames that enter `entry`, or undefined if it does not. */
export function findMovedExit({ node, placeholder }: NodeMove, entry: WireDirection): WireDirection | undefined {
  if (isSameDirection(entry, node)) return placeholder;
  return isSameDirection(entry, reverseDirection(placeholder)) ? reverseDirection(node) : undefined;
}
