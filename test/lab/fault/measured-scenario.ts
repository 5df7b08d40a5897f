import assert from 'node:assert/strict';
import { RunEvents } from './run-events.ts';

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

/** Defines one test for each measurement of a scenario. The tests share one run. */
export function describeMeasurements({ name, scenario, measurements }: MeasuredScenario): void {
  describe(name, () => {
    let run: RunEvents;
    before(() => {
      run = new RunEvents(scenario);
    });

    it('completes without errors', () => {
      run.assertCompleted();
    });

    it('injects every kind of fault that it measures', () => {
      const injected = new Set(run.injectedKinds());
      for (const { kind } of measurements) assert.ok(injected.has(kind), `${kind} was not injected`);
    });

    it('reports no fault without an effect', () => {
      assert.deepEqual(run.ineffectiveSteps(), []);
    });

    for (const { kind, about, check } of measurements) {
      it(`${kind}: ${about}`, () => {
        check(run);
      });
    }
  });
}
