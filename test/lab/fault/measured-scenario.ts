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

/**
 * A scenario and the measurements to check in its run. One run covers several fault kinds, because booting a lab takes
 * longer than injecting a fault.
 */
export interface MeasuredScenario {
  readonly name: string;
  readonly scenario: string | object;
  readonly measurements: readonly EffectMeasurement[];
}
