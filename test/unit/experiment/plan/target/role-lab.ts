import { z } from 'zod';
import { SignalBoard } from '../../../../../src/experiment/engine/signal-board.ts';
import { StepTracker } from '../../../../../src/experiment/engine/timeline/step-tracker.ts';
import { allKinds } from '../../../../../src/experiment/plan/kinds.ts';

/** Returns the real fault kinds, and an observer `given` that has these signals. A list holds the states of a signal. */
export function withSignals(signals) {
  const specs = Object.entries(signals).map(([path, states]) => ({
    path,
    about: '',
    unit: '',
    resolutionNs: 1,
    ...(Array.isArray(states) ? { valueType: 'state', states } : { valueType: states }),
  }));
  const given = { name: 'given', about: '', example: '', schema: z.strictObject({}), signals: () => specs };
  return { specs, kinds: { ...allKinds, observers: { given } } };
}

/**
 * Starts the steps of a plan in the order of their times, as the engine does. Returns the steps by ID.
 * @param getValues returns the signal values at the start of a step
 */
export function startSteps(plan, specs, getValues) {
  const board = new SignalBoard({ add: () => undefined }, specs);
  const { steps, ...rest } = JSON.parse(JSON.stringify(plan));
  const tracker = new StepTracker(board, rest);
  tracker.add(steps, rest.groups);
  const started = {};
  for (const { id, startNs } of steps) {
    for (const [path, value] of Object.entries(getValues(id))) board.set(path, value, startNs);
    tracker.updateFromSignals(startNs);
    const placed = tracker.place(startNs).get(id);
    if (placed.type !== 'placed') continue;
    tracker.markStarted(placed.step);
    started[id] = placed.step;
  }
  return { started, last: tracker.place(Infinity) };
}
