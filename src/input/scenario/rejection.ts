import type { ProblemDetails } from './expression/expression-error.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import type { YamlPath } from './yaml/yaml.ts';

/** Explains why parameters are invalid, and which one is the cause. */
export interface ParamRejection extends ProblemDetails {
  /** Describes the problem and names the offending value. */
  readonly message: string;
  /** The path of the invalid parameter. Defaults to the whole map, for example if a key is missing. */
  readonly path?: YamlPath;
}

/**
 * A rejection as returned by a fault, observer or probe plug-in. Third-party plug-ins may use `refusal` instead of
 * `message`.
 */
export type ParamRejectionDetails = ParamRejection | (Omit<ParamRejection, 'message'> & { readonly refusal: string });
/** A plain string is a message about all parameters. */
export type ParamRejectionInput = ParamRejectionDetails | string;

export function toParamRejection(input: ParamRejectionInput): ParamRejection {
  if (typeof input === 'string') return { message: input };
  if ('message' in input) return input;
  const { refusal: message, ...rest } = input;
  return { message, ...rest };
}

/**
 * Creates the rejection for a name that is not in the lab.
 * @param noun The expected kind of object, such as 'node'.
 * @param displayedNames The names to list in the message.
 */
export function rejectUnknownName(
  noun: string,
  name: string,
  knownNames: readonly string[],
  displayedNames: readonly string[] = knownNames,
): ParamRejection {
  return {
    message: `the lab has no ${noun} '${name}'`,
    near: suggestName(name, knownNames),
    expected: formatChoices(displayedNames),
  };
}

/** Lists the valid names if there are few. For a long list, a suggestion is more useful. */
export function formatChoices(names: readonly string[]): string | undefined {
  return names.length > 0 && names.length <= 16 ? `one of ${names.join(', ')}` : undefined;
}
