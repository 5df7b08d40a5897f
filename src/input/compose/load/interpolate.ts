import type { SourcePosition } from '../../../base/errors/chaos-error.ts';
import type { ProjectSources } from './sources.ts';

export type VariableLookup = (name: string) => string | undefined;

/**
 * Replaces `$NAME`, `${NAME}`, `$$` and the operators `-`, `+` and `?`, each with an optional colon.
 * @param locate returns the position of a reference, such as `${NAME`
 * @returns undefined after reporting a problem
 */
export function interpolate(
  text: string,
  lookUp: VariableLookup,
  sources: ProjectSources,
  locate: (reference: string) => SourcePosition,
): string | undefined {
  if (!text.includes('$')) return text;
  const pattern = /\$(?:\$|([a-z_]\w*)|\{(?:([a-z_]\w*)(\}|:?[-+?]))?)/giu;
  let result = '';
  let copied = 0;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const [reference, bareName, name = bareName, operator = '}'] = match;
    const reject = (message: string, hint: string): undefined => {
      sources.report({ position: locate(reference), message, hint });
    };
    const end = operator === '}' ? pattern.lastIndex - 1 : findClosingBrace(text, match.index);
    if (reference !== '$$' && (name === undefined || end < 0)) {
      return reject('invalid variable reference', 'write ${NAME} or ${NAME:-default}, or $$ for a dollar sign');
    }
    const operand = text.slice(pattern.lastIndex, end);
    let value = name === undefined ? '$' : lookUp(name);
    const isSet = value !== undefined && !(value === '' && operator.startsWith(':'));
    const hint = `set ${name ?? ''} in .env, in the environment or in the scenario's lab.env`;
    if (operator === '}') {
      const message = `the variable ${name ?? ''} is not set, so it is replaced with an empty string`;
      if (value === undefined) sources.warn({ position: locate(reference), message, hint });
    } else if (isSet === operator.endsWith('+')) {
      sources.countValues(operand.length / 4, sources.start);
      value = interpolate(operand, lookUp, sources, locate);
      if (value === undefined) return undefined;
      if (operator.endsWith('?')) {
        return reject(`the required variable ${name ?? ''} has no value${value && `: ${value}`}`, hint);
      }
    }
    sources.countValues(Math.floor((value?.length ?? 0) / 32), sources.start);
    result += text.slice(copied, match.index) + (value ?? '');
    copied = pattern.lastIndex = end + 1;
  }
  return result + text.slice(copied);
}

/** Like Compose, it skips the character after a `{`, and falls back on the last `}` of the line. */
function findClosingBrace(text: string, start: number): number {
  let [depth, last] = [0, -1];
  for (let i = start, skipped = -1; i < text.length && text[i] !== '\n'; i++) {
    if (text[i] === '}') last = i;
    if (i === skipped) continue;
    if (text[i] === '}' && --depth === 0) break;
    if (text[i] === '{') [depth, skipped] = [depth + 1, i + 1];
  }
  return last;
}
