import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { number, signalValue, text, texts, wireDirection } from './event-fields.ts';

/** The value of a condition, as logged in events. */
export const conditionStateSchema = z.object({
  text: text,
  value: signalValue,
  /** The latest values of the signals that the condition reads. */
  signals: z.record(z.string(), signalValue),
  /** The same values, formatted for display, such as '60.001 ms'. */
  shown: z.record(z.string(), text).exactOptional(),
  /** Explanations from observers and probes, if the condition is not true. */
  because: texts.exactOptional(),
});
export type ConditionState = Stored<typeof conditionStateSchema>;

/**
 * A step boundary. The edges `start` and `end` are the limits of the step's time window. `on` and `off` activate and
 * deactivate its faults, and `row` advances a CSV trace.
 */
export const stepBoundaryEventSchema = z.object({
  type: z.literal('edge'),
  step: text,
  edge: z.enum(['start', 'on', 'off', 'end', 'row']),
  /** For 'row': the 1-based row number. `fault` is the index of the fault in the step. */
  row: number.exactOptional(),
  fault: number.exactOptional(),
  scheduled: number,
  /** The interval in which the change took effect: the lab time just before and just after it was applied. */
  from: number,
  to: number,
});
export type StepBoundaryEvent = Stored<typeof stepBoundaryEventSchema>;

/** A condition started or ended a step. */
export const stepTriggeredSchema = z.object({
  type: z.literal('triggered'),
  step: text,
  edge: z.enum(['start', 'end']),
  /** The conditions as written in the scenario. */
  text: text,
  /** When the conditions became true. They then stayed true for the required hold time. */
  since: number,
});

/** The target that a signal or a random pick selected for a fault. It is logged when the step starts. */
export const targetResolvedEventSchema = z.object({
  type: z.literal('target'),
  step: text,
  /** The index of the fault in its step. */
  fault: number,
  /** How the target was selected, such as 'end: now gw.master' or 'link: pick 1 of 3'. */
  by: text,
  names: texts,
  directions: z.array(wireDirection),
  endpoints: texts,
  nodes: texts.exactOptional(),
  /** The resolved parameters, if they name the targets, as those of a partition do. */
  params: z.unknown().exactOptional(),
});
export type TargetResolvedEvent = Stored<typeof targetResolvedEventSchema>;

/**
 * A guard (a safety condition) has tripped. With `then: 'heal'` it ends its step, and with `then: 'stop'` it ends the
 * whole timeline.
 */
export const guardTrippedSchema = z.object({
  type: z.literal('guard'),
  guard: text,
  step: text,
  then: z.enum(['heal', 'stop']),
  /** The conditions as written in the scenario. */
  text: text,
  since: number,
});

/** An action step has finished or failed. */
export const actionFinishedEventSchema = z.object({
  type: z.literal('act'),
  step: text,
  node: text,
  argv: texts,
  /**
   * The exit code, or null if the command was killed or could not be started. `expected` is the exit code that the
   * scenario expects.
   */
  rc: number.nullable(),
  expected: number,
  /** The end of the command's output. */
  output: text,
  from: number,
  to: number,
  /** The reason why there is no exit code. */
  problem: text.exactOptional(),
});

/** A step that will not be injected in this run. */
export const stepSkippedSchema = z.object({
  type: z.literal('skipped'),
  step: text,
  reason: text,
  /** The guard that stopped the timeline before this step. */
  guard: text.exactOptional(),
  /** The conditions of a trigger that did not fire. */
  conditions: z.array(conditionStateSchema).exactOptional(),
});
