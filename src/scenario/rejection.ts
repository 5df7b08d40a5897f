import { suggestName } from './suggest-name.ts';
import type { YamlPath } from './yaml.ts';

/** Why parameters cannot be had as they are written, and which of them it is. */
export interface ParamRejection {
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
export type ParamRejectionDetails =
  ParamRejection | (Omit<ParamRejection, 'message'> & { readonly refusal: string });
/** A text is about all parameters. */
export type ParamRejectionInput = ParamRejectionDetails | string;

export function toParamRejection(input: ParamRejectionInput): ParamRejection {
  if (typeof input === 'string') return { message: input };
  if ('message' in input) return input;
  const { refusal: message, ...rest } = input;
  return { message, ...rest };
}

/** Of a name that the lab does not have. `what` it should name; `listed`: which of the known names are worth showing */
export function rejectUnknownName(
  noun: string,
  name: string,
  known: readonly string[],
  listed: readonly string[] = known,
): ParamRejection {
  return {
    message: `the lab has no ${noun} '${name}'`,
    near: suggestName(name, known),
    expected: formatChoices(listed),
  };
}

/** What is expected where a few names are possible; of many a near one says more. */
export function formatChoices(names: readonly string[]): string | undefined {
  return names.length > 0 && names.length <= 16 ? `one of ${names.join(', ')}` : undefined;
}
