/** The parameter `flows`, with which a probe sends one packet or request on each of several flows at the same time. */
import type { z } from 'zod';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { count } from '../../../input/scenario/units.ts';
import type { SignalSpec } from '../../observe/observer.ts';

/** A packet has one byte for the index of its flow. */
const MAX_FLOWS = 256;

/** The key of the notices which say that a lab cannot spread the flows of a probe. */
export const FLOW_SPREAD_KEY = 'flows';
/** The key of the notice which says that a hash chooses among paths. */
export const EQUAL_PATHS_KEY = 'equal paths';

export const flowsSchema: z.ZodOptional<z.ZodType<number>> = count({ min: 1, max: MAX_FLOWS })
  .optional()
  .describe(
    `number of [flows](probes.md#flows) that test different equal-cost paths and bond members, 1 to ${MAX_FLOWS}; each flow sends at \`rate\` (default: one flow, without the signal \`hit\`)`,
  );

interface FlowsParams {
  readonly flows?: number | undefined;
  readonly rate: number;
}

export function validateTotalRate({ flows = 1, rate }: FlowsParams, maxPerSecond: number): ParamRejection | undefined {
  if (flows * rate <= maxPerSecond) return undefined;
  return {
    message: `${flows} flows at ${rate}/s send ${flows * rate} times per second`,
    expected: `at most ${maxPerSecond}`,
    hint: "lower 'flows', or 'rate', which applies to each flow",
    path: ['flows'],
  };
}

/** Adds `<id>.hit` to the signals of a probe that has `flows`. */
export function withFlowSignals(
  id: string,
  { flows }: FlowsParams,
  signals: readonly SignalSpec[],
): readonly SignalSpec[] {
  if (flows === undefined) return signals;
  const { resolutionNs } = signals.find(({ timing }) => timing === 'answered')!;
  const about = 'with `flows`: percentage of the flows whose packet or request of this moment failed';
  // A measure cannot name one of several receivers.
  const role = id.includes('.') ? {} : ({ role: 'convergence' } as const);
  return [
    // The log has one result for each round, from which the evaluator cannot compute the loss of single packets.
    ...signals.map((signal): SignalSpec => (signal.timing === 'loss' ? { ...signal, timing: 'per-second' } : signal)),
    { path: `${id}.hit`, about, valueType: 'ratio', unit: '%', resolutionNs, ...role },
  ];
}
