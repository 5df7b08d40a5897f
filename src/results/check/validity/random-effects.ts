/** Finds out whether the random link faults that met traffic have affected any of it. */
import { sumBy } from '../../../base/collections/lists.ts';
import type { PlannedStep } from '../../../experiment/plan/plan.ts';
import { getStepName } from '../../../experiment/plan/steps/step-hints.ts';
import type { ImpairParams } from '../../../plugins/fault/impair/impair-schema.ts';
import type { RunTimes } from '../log/run-times.ts';
import type { FaultResult, RandomEffect, StepProblem } from '../result.ts';
import { totalNs } from '../time-spans.ts';

/** In a profile, a burst loss up to this ratio only describes the quality of a line. */
const MAX_BACKGROUND_RATIO = 0.01;
/** netem implements the Markov models, so their loss has the quantity 'impair'. */
const BURST_QUANTITIES = ['burst-time', 'impair'];
const REMEDY = 'Use a longer step, more traffic or more seeds (--seeds 1..20)';

/** One hit is enough, on any link and in any repetition of the step. */
export function listRandomEffects(
  steps: readonly PlannedStep[],
  faults: readonly FaultResult[],
  times: RunTimes,
): readonly RandomEffect[] {
  return [...Map.groupBy(faults, ({ step, index }) => `${getStepName(step)} ${index}`).values()].flatMap(
    (repetitions) => {
      const { step: id, index, kind } = repetitions[0]!;
      const planned = steps.find((each) => each.id === id);
      const params = kind === 'impair' ? planned?.faults[index]?.params : undefined;
      const { trace, profile, impairment = {} } = (params ?? {}) as Partial<ImpairParams>;
      const doses = repetitions.flatMap((fault) => {
        const activeNs = totalNs(times.steps.get(fault.step)?.active ?? []);
        return fault.doses.flatMap((dose) => (dose.seen > 0 ? { ...dose, activeNs } : []));
      });
      const toEffect = (effect: RandomEffect['effect'], missProbability: number, isBurst = false): RandomEffect => ({
        step: id,
        fault: index,
        effect,
        missProbability,
        isRequired: isBurst && planned?.mayBeIdle !== true,
      });
      // The configured loss of a trace is 0 if no packet came during its lossy rows.
      const hasLossyRows = trace?.rows.some(({ lossRatio = 0 }) => lossRatio > 0) === true;
      const findCounted = (effect: RandomEffect['effect'], ...quantities: readonly string[]): RandomEffect[] => {
        const counts = doses.filter(
          ({ quantity, asked }) => quantities.includes(quantity) && asked !== null && (asked > 0 || hasLossyRows),
        );
        // A burst is an outage however rare it is, so it is the subject of a test unless it comes with a profile.
        const isBurst = counts.some(
          ({ quantity, asked }) =>
            BURST_QUANTITIES.includes(quantity) && (profile === undefined || (asked ?? 0) > MAX_BACKGROUND_RATIO),
        );
        return counts.length === 0 ? [] : [toEffect(effect, counts.some(({ hit }) => hit > 0) ? 0 : 1, isBurst)];
      };
      const queued = doses.filter(({ quantity }) => quantity === 'impair');
      const findUncounted = (effect: RandomEffect['effect'], ratio: number, missProbability: number): RandomEffect[] =>
        ratio > 0 && queued.length > 0 ? [toEffect(effect, missProbability)] : [];
      const { corruptRatio = 0, reorderRatio = 0, reorderGap = 1, delayNs = 0, jitterNs = 0 } = impairment;
      // A packet that skips the delay overtakes nothing, unless an earlier packet is still delayed.
      const dense = queued.filter(({ seen, activeNs }) => seen * (delayNs + jitterNs) > activeNs);
      const countPackets = (counts: typeof doses): number => sumBy(counts, ({ seen }) => seen);
      const missesOrder = (counts: typeof doses): number => (1 - reorderRatio) ** (countPackets(counts) / reorderGap);
      // Traffic with a low average rate can still come in trains, as with TCP. It is therefore no evidence of a miss.
      const reorderMiss = Math.max(missesOrder(queued), Math.min(missesOrder(dense), 0.5));
      return [
        ...findCounted('loss', 'loss', ...BURST_QUANTITIES),
        ...findCounted('duplication', 'duplicate'),
        ...findUncounted('corruption', corruptRatio, (1 - corruptRatio) ** countPackets(queued)),
        ...findUncounted('reordering', reorderRatio, reorderMiss),
      ];
    },
  );
}

/**
 * Describes the burst losses that hit no packet.
 * @param effects those of one run, or of all seeds of a scenario with the same parameters
 */
export function findMissedEffects(effects: readonly RandomEffect[]): readonly Required<StepProblem>[] {
  const required = effects.filter(({ isRequired }) => isRequired);
  return [...Map.groupBy(required, ({ step, fault }) => `${step} ${fault}`).values()]
    .filter((seeds) => seeds.every(({ missProbability }) => missProbability === 1))
    .map(([first]) => ({
      type: 'no-effect',
      step: first!.step,
      text: `the burst loss of step '${getStepName(first!.step)}' hit no packet`,
      advice: `${REMEDY}. To allow a miss, add 'may-be-idle: true' to the step`,
    }));
}
