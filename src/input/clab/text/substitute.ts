import { TextLines } from '../../../base/errors/text-lines.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { MappedTextBuilder, type MappedText } from './mapped-text.ts';
import { lexVariables, type SubstitutionToken, type SubstitutionOperator } from './substitute-lexer.ts';

export interface SubstitutedText extends MappedText {
  /** Shell operators that containerlab does not know and silently drops, such as `%.*` in `${x%.*}`. */
  readonly droppedOperators: readonly { readonly offset: number; readonly text: string }[];
  /** Unset variables that were left in the text. `offset` refers to the substituted text. */
  readonly unsetVariables: readonly { readonly offset: number; readonly name: string }[];
}

/**
 * Substitutes variables as containerlab does (github.com/hellt/envsubst 0.2, "no digit, no replace"). It supports `$v
 * ${v} ${v-d} ${v:-d} ${v=d} ${v:=d} ${v+o} ${v:+o}`, where d is a string or one variable. `$$` is a dollar sign. An
 * unset or empty variable without a default stays as `$v`, without braces. A name that starts with a digit is left
 * unchanged.
 * @throws ChaosError 'invalid' if a closing brace is missing
 */
export function substitute(source: string, environment: Environment, file: string): SubstitutedText {
  return new SubstitutionParser(lexVariables(source), environment, new TextLines(source, file)).run();
}

class SubstitutionParser {
  readonly #tokens: readonly SubstitutionToken[];
  readonly #environment: Environment;
  readonly #lines: TextLines;
  readonly #builder = new MappedTextBuilder();
  readonly #droppedOperators: { offset: number; text: string }[] = [];
  readonly #unsetVariables: { offset: number; name: string }[] = [];
  #tokenIndex = 0;

  constructor(tokens: readonly SubstitutionToken[], environment: Environment, lines: TextLines) {
    this.#tokens = tokens;
    this.#environment = environment;
    this.#lines = lines;
  }

  run(): SubstitutedText {
    for (;;) {
      const token = this.#nextToken();
      if (token === undefined || token.type === 'end') break;
      if (token.type === 'unclosed') throw this.#unclosedError(token);
      if (token.type === 'variable') {
        const name = token.text.replace(/^\$/, '');
        const value = this.#resolveVariable(name);
        this.#recordIfUnset(value);
        this.#builder.add(value, token.start, value === token.text);
      } else if (token.type === 'left' && this.#tokens[this.#tokenIndex]?.type === 'variable') {
        const value = this.#parseBraced(token);
        this.#recordIfUnset(value);
        this.#builder.add(value, token.start, false);
      } else this.#builder.add(token.text, token.start, true);
    }
    return {
      ...this.#builder.build(),
      droppedOperators: this.#droppedOperators,
      unsetVariables: this.#unsetVariables,
    };
  }

  #nextToken(): SubstitutionToken | undefined {
    return this.#tokens[this.#tokenIndex++];
  }

  #recordIfUnset(value: string): void {
    const name = /^\$([\p{L}\p{Nd}_]+)$/u.exec(value)?.[1];
    if (name === undefined || (this.#lookUp(name) ?? '') !== '') return;
    this.#unsetVariables.push({ offset: this.#builder.length, name });
  }

  #lookUp(name: string): string | undefined {
    return getOwn(this.#environment, name);
  }

  #resolveVariable(name: string): string {
    const value = this.#lookUp(name) ?? '';
    return value === '' ? `$${name}` : value;
  }

  /** Parses from the name after `${` to the closing brace. */
  #parseBraced(left: SubstitutionToken): string {
    const name = this.#nextToken()?.text ?? '';
    let operator: SubstitutionOperator | undefined;
    let operand: string | undefined;
    let operandText = '';
    for (;;) {
      const token = this.#nextToken();
      if (token === undefined || token.type === 'end' || token.type === 'unclosed') {
        throw this.#unclosedError(left);
      }
      if (token.type === 'right') break;
      if (token.type === 'variable') {
        operand = this.#resolveVariable(token.text.replace(/^\$/, ''));
      } else if (token.type === 'text') {
        operandText = token.text + this.#readTextUntilBrace();
        operand = operandText;
      } else if (token.type !== 'left') operator = token.type;
    }
    if (operator === undefined && operandText !== '') {
      this.#droppedOperators.push({ offset: left.start, text: `\${${name}${operandText}}` });
    }
    return this.#applyOperator(name, operator, operand);
  }

  /** Consumes all tokens before the closing brace and returns them as plain text. */
  #readTextUntilBrace(): string {
    let text = '';
    for (;;) {
      const token = this.#tokens[this.#tokenIndex];
      if (token === undefined || ['right', 'unclosed', 'end'].includes(token.type)) return text;
      text += token.text;
      this.#tokenIndex += 1;
    }
  }

  #applyOperator(name: string, operator: SubstitutionOperator | undefined, operand: string | undefined): string {
    const value = this.#resolveVariable(name);
    if (operator === undefined || operand === undefined) return value;
    const isSet = this.#lookUp(name) !== undefined;
    switch (operator) {
      case ':-':
      case ':=':
        return value === `$${name}` ? operand : value;
      case '+':
      case ':+':
        return isSet ? operand : '';
      case '-':
      case '=':
        return isSet ? value : operand;
      default:
        return operator satisfies never;
    }
  }

  #unclosedError(token: SubstitutionToken): ChaosError {
    const position = this.#lines.positionAt(token.start);
    const problem = {
      position,
      message: "'${' is not closed on the same line",
      expected: '${NAME}, ${NAME:-default}, ${NAME:=default} or ${NAME:+other}',
      hint: 'write $$ for a literal dollar sign',
    };
    return new ChaosError('invalid', `cannot read ${position.file}`, { problems: [problem] });
  }
}
