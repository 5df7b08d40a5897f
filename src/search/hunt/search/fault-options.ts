import type { WrittenFault } from '../../../experiment/plan/plan-hunt.ts';
import type { Dice } from './dice.ts';

/** A fault with a target, from which the generator makes steps. */
export interface FaultOption extends WrittenFault {
  /** The nodes at the target. Consecutive steps often aim at the same node. */
  readonly near: readonly string[];
  /** How often the option is drawn, relative to the other options of its kind. Default: 2. */
  readonly weight?: number;
  /** Draws further settings, such as the size of a delay. */
  readonly vary?: (dice: Dice) => WrittenFault['settings'];
  /** True if `vary` can draw a power failure. */
  readonly mayLosePower?: boolean;
  /** The further settings that the systematic pass tries. Default: one result of `vary`. */
  readonly typical?: readonly WrittenFault['settings'][];
  /** Set if the option differs in nature from a fault on one target, so that it deserves its own turn. */
  readonly shape?: 'group' | 'all-processes' | 'one-way';
  /** With the shape `all-processes`: the settings that select each process. Each one makes a step. */
  readonly parts?: readonly WrittenFault['settings'][];
  /** True for a fault from the scenario's timeline. */
  readonly isExample?: true;
}

export function toFaults({ kind, settings, parts = [{}] }: FaultOption, more?: object): readonly WrittenFault[] {
  return parts.map((part) => ({ kind, settings: { ...settings, ...part, ...more } }));
}

/** Returns whether a signal selects the target when the step starts. */
export function isLiveTarget({ settings }: WrittenFault): boolean {
  return JSON.stringify(settings).includes('{"now":');
}
