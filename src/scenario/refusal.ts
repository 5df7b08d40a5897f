import { nearName } from './near-name.ts';
import type { YamlPath } from './yaml.ts';

/** Why parameters cannot be had as they are written, and which of them it is. */
export interface Refusal {
  /** what is wrong, naming the thing */
  readonly message: string;
  /** keys and indices within the parameters; default: all of them, as where one is missing */
  readonly path?: YamlPath;
  readonly expected?: string | undefined;
  /** the nearest name that exists */
  readonly near?: string | undefined;
  /** what to do */
  readonly hint?: string | undefined;
}

/** As kinds may write it: kinds of other programs have `refusal` for the message. */
export type RefusedPart = Refusal | (Omit<Refusal, 'message'> & { readonly refusal: string });
/** A text is about all parameters. */
export type Refused = RefusedPart | string;

export function refusalOf(refused: Refused): Refusal {
  if (typeof refused === 'string') return { message: refused };
  if ('message' in refused) return refused;
  const { refusal: message, ...where } = refused;
  return { message, ...where };
}

/** Of a name that the lab does not have. `what` it should name; `listed`: which of the known names are worth showing */
export function notInLab(
  what: string,
  name: string,
  known: readonly string[],
  listed: readonly string[] = known,
): Refusal {
  return {
    message: `the lab has no ${what} '${name}'`,
    near: nearName(name, known),
    expected: oneOf(listed),
  };
}

/** What is expected where a few names are possible; of many a near one says more. */
export function oneOf(names: readonly string[]): string | undefined {
  return names.length > 0 && names.length <= 16 ? `one of ${names.join(', ')}` : undefined;
}
