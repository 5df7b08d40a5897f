import { ChaosError } from '../../base/errors/chaos-error.ts';

/** An invalid entry of `setup` or `without`. If it comes from a scenario, the caller adds its position. */
export class LabOptionError extends ChaosError {
  readonly option: 'setup' | 'without';
  readonly index: number;

  constructor(option: 'setup' | 'without', index: number, message: string, hint: string | undefined) {
    super('usage', message, { hint });
    this.option = option;
    this.index = index;
  }
}
