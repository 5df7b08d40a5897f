import type { RunEvents } from './run-events.ts';

/** An effect of a fault kind, as measured by an independent tool. */
export interface EffectMeasurement {
  /** The name in the fault registry. */
  readonly kind: string;
  /** Describes the effect and the tool. */
  readonly about: string;
  /** Throws if the effect is missing. */
  readonly check: (run: RunEvents) => void;
}

/** Measures several kinds in one run, because booting costs more than a fault. */
export interface MeasuredScenario {
  readonly name: string;
  readonly scenario: string | object;
  readonly measurements: readonly EffectMeasurement[];
}
