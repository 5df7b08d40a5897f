import type { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';

type RawIssue = z.core.$ZodRawIssue;

/** Pass this to `safeParse` for user input. It replaces zod's default messages. A schema's own messages take precedence. */
export const USER_ERROR_MESSAGES: { readonly error: (issue: RawIssue) => string } = {
  error: formatIssue,
};

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'a map',
  record: 'a map',
};

const FORMAT_NAMES: Readonly<Record<string, string>> = {
  ipv4: 'an IPv4 address such as 10.0.0.1',
  ipv6: 'an IPv6 address such as 2001:db8::1',
  cidrv4: 'an IPv4 prefix such as 10.0.0.0/24',
  cidrv6: 'an IPv6 prefix such as 2001:db8::/48',
};

/** Returns the name of a zod type in YAML terms. */
export function toYamlTypeName(expected: string): string {
  return TYPE_NAMES[expected] ?? expected;
}

/**
 * Describes the values that a union accepts, such as 'a string or a list'. Returns undefined if any branch failed for a
 * reason other than a wrong type or a wrong address format.
 */
export function describeAlternatives(branches: readonly (readonly z.core.$ZodIssue[])[]): string | undefined {
  const names = branches.flat().map((issue) => {
    if (issue.path.length > 0) return undefined;
    if (issue.code === 'invalid_type') return toYamlTypeName(issue.expected);
    return issue.code === 'invalid_format' ? FORMAT_NAMES[issue.format] : undefined;
  });
  return names.length === 0 || names.includes(undefined) ? undefined : unique(names).join(' or ');
}

function formatIssue(issue: RawIssue): string {
  switch (issue.code) {
    case 'invalid_type':
      return `expected ${toYamlTypeName(issue.expected)}`;
    case 'too_small':
      return formatBound(issue.origin, 'least', issue.minimum);
    case 'too_big':
      return formatBound(issue.origin, 'most', issue.maximum);
    case 'invalid_format':
      return formatExpectedValue(FORMAT_NAMES[issue.format]);
    case 'invalid_union':
      return formatExpectedValue(describeAlternatives(issue.errors));
    case 'invalid_value':
      return `expected ${issue.values.length > 1 ? 'one of ' : ''}${issue.values.map(String).join(', ')}`;
    case 'unrecognized_keys':
      return issue.keys.map((key) => `unknown key '${key}'`).join(', ');
    case 'invalid_key':
      return `invalid name: ${issue.issues[0]?.message ?? 'it is not allowed'}`;
    case 'not_multiple_of':
      return `the value must be a multiple of ${issue.divisor}`;
    case 'invalid_element':
    case 'custom':
      return formatExpectedValue(undefined);
    default:
      return issue satisfies never;
  }
}

function formatExpectedValue(expected: string | undefined): string {
  return expected === undefined ? 'the value is not valid' : `expected ${expected}`;
}

function formatBound(origin: string, side: 'least' | 'most', bound: number | bigint): string {
  const limit = `at ${side} ${bound}`;
  if (origin !== 'array' && origin !== 'string') return `the value must be ${limit}`;
  const [subject, part] = origin === 'array' ? ['list', 'item'] : ['value', 'character'];
  if (side === 'least' && bound === 1) return `the ${subject} must not be empty`;
  return `the ${subject} must have ${limit} ${part}${bound === 1 ? '' : 's'}`;
}
