/**
 * A token of github.com/hellt/envsubst (parse/lex.go), the library with which containerlab substitutes variables. This
 * lexer reproduces the quirks of that library. For example, only the first name after '${' is a variable without a
 * dollar sign, and '_' is not a name.
 */
export interface SubstitutionToken {
  readonly type: SubstitutionTokenType;
  readonly start: number;
  readonly text: string;
}

export type SubstitutionTokenType = 'text' | 'variable' | 'left' | 'right' | SubstitutionOperator | 'unclosed' | 'end';
export type SubstitutionOperator = '+' | '-' | '=' | ':=' | ':-' | ':+';

type SubstitutionLexerState = 'text' | 'variable' | 'substitution' | 'done';

const NAME_CHARACTER = /[\p{L}\p{Nd}_]/u;
const DIGIT = /\p{Nd}/u;

export function lexVariables(source: string): readonly SubstitutionToken[] {
  return new SubstitutionLexer(source).run();
}

class SubstitutionLexer {
  readonly #source: string;
  readonly #tokens: SubstitutionToken[] = [];
  #offset = 0;
  #tokenStart = 0;
  #previousTokenStart = 0;
  #braceDepth = 0;

  constructor(source: string) {
    this.#source = source;
  }

  run(): readonly SubstitutionToken[] {
    let state: SubstitutionLexerState = 'text';
    while (state !== 'done') {
      state = state === 'text' ? this.#lexText() : state === 'variable' ? this.#lexVariable() : this.#lexSubstitution();
    }
    return this.#tokens;
  }

  #peek(): string {
    const code = this.#source.codePointAt(this.#offset);
    return code === undefined ? '' : String.fromCodePoint(code);
  }

  #emit(type: SubstitutionTokenType): void {
    this.#tokens.push({
      type,
      start: this.#tokenStart,
      text: this.#source.slice(this.#tokenStart, this.#offset),
    });
    this.#previousTokenStart = this.#tokenStart;
    this.#tokenStart = this.#offset;
  }

  #lexText(): SubstitutionLexerState {
    for (;;) {
      const dollar = this.#source.indexOf('$', this.#offset);
      if (dollar < 0) break;
      this.#offset = dollar;
      if (this.#offset > this.#tokenStart) this.#emit('text');
      this.#offset += 1;
      const next = this.#peek();
      if (DIGIT.test(next)) {
        this.#offset += next.length;
        this.#emit('text');
      } else if (next === '$') {
        this.#tokenStart = this.#offset;
        this.#offset += 1;
        this.#emit('text');
      } else if (next === '{') {
        this.#offset += 1;
        const second = this.#peek();
        if (DIGIT.test(second)) {
          this.#offset += second.length;
          this.#emit('text');
        } else {
          this.#braceDepth += 1;
          this.#emit('left');
          return 'substitution';
        }
      } else if (NAME_CHARACTER.test(next)) return 'variable';
    }
    this.#offset = this.#source.length;
    if (this.#offset > this.#tokenStart) this.#emit('text');
    this.#emit('end');
    return 'done';
  }

  #lexVariable(): SubstitutionLexerState {
    for (let next = this.#peek(); next !== '' && NAME_CHARACTER.test(next); next = this.#peek()) {
      this.#offset += next.length;
    }
    const name = this.#source.slice(this.#tokenStart, this.#offset);
    if (name === '_' || name === '$_') return 'text';
    this.#emit('variable');
    return this.#braceDepth > 0 ? 'substitution' : 'text';
  }

  #lexSubstitution(): SubstitutionLexerState {
    const next = this.#peek();
    if (next === '' || next === '\r' || next === '\n') {
      this.#emit('unclosed');
      return 'done';
    }
    this.#offset += next.length;
    if (next === '}') {
      this.#braceDepth -= 1;
      this.#emit('right');
      return 'text';
    }
    const afterBrace = this.#source.startsWith('${', this.#previousTokenStart);
    if (next === '$' || (NAME_CHARACTER.test(next) && afterBrace)) return 'variable';
    if (next === '+' || next === '-' || next === '=') this.#emit(next);
    else if (next === ':') {
      const second = this.#peek();
      this.#offset += second.length;
      if (second === '-' || second === '=' || second === '+') this.#emit(`:${second}`);
      else this.#emit('text');
    } else this.#emit('text');
    return 'substitution';
  }
}
