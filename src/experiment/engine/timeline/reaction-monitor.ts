import { faultDirectionKey } from '../../../model/desired-state/direction-state.ts';
import { formatFaultName } from '../../../plugins/fault/fault-name.ts';
import type { FaultSpan } from '../../../plugins/fault/fault.ts';
import type {
  GetReactionListener,
  ReactionCounts,
  ReactionListener,
  MeasureReaction,
} from '../../../plugins/fault/reaction.ts';
import { getPossibleTargets, type PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { StartedLab } from '../../../lab/drivers/lab.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { ControlFrame } from '../../../plugins/observe/decode/frame.ts';
import type { Plan, PlannedStep } from '../../plan/plan.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import type { LinkNamespaceReport } from '../../../lab/wire/link-namespace.ts';

/**
 * Measures whether nodes react to the frames that faults send, such as rogue BPDUs. Each fault kind provides its own
 * check. This class passes captured frames and kernel state updates to those checks.
 */
export class ReactionMonitor {
  readonly #listeners = new Map<unknown, ReactionListener>();
  readonly #checks = new Map<string, MeasureReaction>();
  readonly #startChecksByFault = new Map<string, (fault: PlannedFault) => void>();

  /** Call this before the lab starts, so that the listeners also see the startup traffic. */
  async prepare({ steps, topology }: Pick<Plan, 'steps' | 'topology'>): Promise<void> {
    const getListener: GetReactionListener = <L extends ReactionListener>(
      ListenerClass: new (topology: Topology) => L,
    ): L => this.#listeners.getOrInsertComputed(ListenerClass, () => new ListenerClass(topology)) as L;
    for (const step of steps) {
      for (const [index, fault] of step.faults.entries()) {
        const kind = faultKinds[fault.kind];
        if (kind?.scope !== 'wire' || kind.reactionCheck === undefined) continue;
        const startCheck = await kind.reactionCheck.load();
        const name = formatFaultName(step, index);
        const startChecks = (each: PlannedFault): void => {
          for (const target of getPossibleTargets(each).flatMap(({ directions }) => directions)) {
            const measure = startCheck(each.params, target, getListener);
            const { delayNs = 0, jitterNs = 0 } = topology.links.find(({ id }) => id === target.link)?.properties ?? {};
            // No receiver can react before the first frame has crossed the link.
            this.#checks.set(faultDirectionKey(target, name), ({ fromNs, toNs }) =>
              measure({ fromNs: fromNs + delayNs - jitterNs, toNs }),
            );
          }
        };
        startChecks(fault);
        if (fault.roles && kind.targetParams) this.#startChecksByFault.set(name, startChecks);
      }
    }
  }

  /** Starts the checks again for the faults whose parameters were selected when the step started. */
  onStepStart(step: Pick<PlannedStep, 'id' | 'faults'>): void {
    for (const [index, fault] of step.faults.entries())
      this.#startChecksByFault.get(formatFaultName(step, index))?.(fault);
  }

  onReady(lab: StartedLab, now: () => number): void {
    for (const listener of this.#listeners.values()) listener.onReady?.(lab, now);
  }

  onFrame(frame: ControlFrame): void {
    for (const listener of this.#listeners.values()) listener.onFrame?.(frame);
  }

  onReport(report: LinkNamespaceReport): void {
    for (const listener of this.#listeners.values()) listener.onReport?.(report);
  }

  /** Returns null if the reaction to this fault cannot be observed. `activePeriod` is in lab ns. */
  measure(fault: string, target: WireDirection, activePeriod: FaultSpan): ReactionCounts | null {
    return this.#checks.get(faultDirectionKey(target, fault))?.(activePeriod) ?? null;
  }
}
