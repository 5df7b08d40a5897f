import { ChaosError } from '../errors.ts';
import { parseQuantity } from '../scenario/units.ts';

/** A time on the command line. */
export interface TimeReference {
  /** The time counts from the start of this step. Undefined: from ready. */
  readonly step: string | undefined;
  readonly offsetNs: number;
}

/** Parses `41s` or `STEP+1s`, for `--pause-at` and `chaos debug --at`. Returns undefined for any other text. */
export function parseTimeReference(text: string): TimeReference | undefined {
  const plus = text.lastIndexOf('+');
  const step = text.slice(0, Math.max(plus, 0)).trim();
  const offsetNs = parseDuration(text.slice(plus + 1).trim());
  return offsetNs === undefined ? undefined : { step: step === '' ? undefined : step, offsetNs };
}

/** Accepts the form of scenarios (4m50s) and the form of reports (1.272 s). */
function parseDuration(text: string): number | undefined {
  try {
    const { dimension, value } = parseQuantity(text.replace(/ (?=\D)/u, '').replace('µ', 'u'));
    return dimension === 'duration' && value >= 0 ? value : undefined;
  } catch (error) {
    if (error instanceof ChaosError) return undefined;
    throw error;
  }
}
