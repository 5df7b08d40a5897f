import type { EnvironmentProblem } from './service.ts';

export function invalidValueProblem(variable: string, value: string, expected: string): EnvironmentProblem {
  return { variable, message: `invalid value '${value}' for ${variable}`, expected };
}

/** Splits the value of a variable into trimmed, non-empty entries. */
export function splitVariableList(text: string | undefined, separator: string): readonly string[] {
  return (text ?? '')
    .split(separator)
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
}
