import { lexTemplate, TemplateError } from './template-lexer.ts';
import type { TemplateChunk, TemplateToken } from './template-lexer.ts';

/** A node in the syntax tree of a Go template. This is the supported subset of Go's text/template/parse/node.go. */
export type TemplateNode =
  | { readonly type: 'text'; readonly offset: number; readonly text: string }
  | { readonly type: 'output'; readonly offset: number; readonly pipe: TemplatePipeline }
  | {
      readonly type: 'if' | 'with' | 'range';
      readonly offset: number;
      readonly pipe: TemplatePipeline;
      readonly body: readonly TemplateNode[];
      readonly otherwise: readonly TemplateNode[];
    }
  | { readonly type: 'break' | 'continue'; readonly offset: number };

/** A pipeline, such as `$a, $b := command | command`. */
export interface TemplatePipeline {
  readonly offset: number;
  readonly variables: readonly string[];
  readonly isDeclaration: boolean;
  readonly commands: readonly TemplateCommand[];
}

/** A function with its arguments, or a single value. */
export type TemplateCommand = readonly TemplateOperand[];

export interface TemplateOperand {
  readonly offset: number;
  readonly base:
    | { readonly type: 'value'; readonly value: string | number | boolean | undefined }
    | { readonly type: 'dot' }
    | { readonly type: 'variable'; readonly name: string }
    | { readonly type: 'function'; readonly name: string }
    | { readonly type: 'pipe'; readonly pipe: TemplatePipeline };
  readonly fields: readonly string[];
}

const UNSUPPORTED_KEYWORDS = ['define', 'template', 'block'];

/** @throws TemplateError if the template is invalid or unsupported */
export function parseTemplate(source: string): readonly TemplateNode[] {
  return new TemplateParser(lexTemplate(source)).run();
}

class TemplateParser {
  readonly #chunks: readonly TemplateChunk[];
  #chunkIndex = 0;
  #tokens: readonly TemplateToken[] = [];
  #tokenIndex = 0;
  #offset = 0;

  constructor(chunks: readonly TemplateChunk[]) {
    this.#chunks = chunks;
  }

  run(): readonly TemplateNode[] {
    const { nodes, end } = this.#parseNodes();
    if (end !== undefined) throw new TemplateError(this.#offset, `'${end}' has no matching 'if', 'with' or 'range'`);
    return nodes;
  }

  /** Parses nodes up to `end` or `else`, and consumes that keyword. */
  #parseNodes(): { nodes: readonly TemplateNode[]; end: 'end' | 'else' | undefined } {
    const nodes: TemplateNode[] = [];
    for (;;) {
      const chunk = this.#chunks[this.#chunkIndex];
      this.#chunkIndex += 1;
      if (chunk === undefined) return { nodes, end: undefined };
      if (chunk.type === 'text') {
        nodes.push(chunk);
        continue;
      }
      this.#tokens = chunk.tokens;
      this.#tokenIndex = 0;
      this.#offset = chunk.offset;
      const keyword = this.#peek()?.type === 'name' ? this.#peek()?.text : undefined;
      if (keyword === 'end' || keyword === 'else') {
        this.#tokenIndex += 1;
        return { nodes, end: keyword };
      }
      if (chunk.tokens.length > 0) nodes.push(this.#parseAction(chunk.offset, keyword));
    }
  }

  #parseAction(offset: number, keyword: string | undefined): TemplateNode {
    if (keyword !== undefined && UNSUPPORTED_KEYWORDS.includes(keyword)) {
      throw new TemplateError(offset, `'${keyword}' is not supported in templates`);
    }
    if (keyword === 'break' || keyword === 'continue') return { type: keyword, offset };
    if (keyword !== 'if' && keyword !== 'with' && keyword !== 'range') {
      const pipe = this.#parsePipeline();
      this.#expectEnd();
      return { type: 'output', offset, pipe };
    }
    this.#tokenIndex += 1;
    return this.#parseControl(keyword, offset);
  }

  #parseControl(type: 'if' | 'with' | 'range', offset: number): TemplateNode {
    const pipe = this.#parsePipeline();
    this.#expectEnd();
    const body = this.#parseNodes();
    if (body.end === undefined) throw new TemplateError(offset, `'${type}' has no 'end'`);
    let otherwise: readonly TemplateNode[] = [];
    if (body.end === 'else') {
      const next = this.#peek();
      if (next?.type === 'name' && (next.text === 'if' || next.text === 'with')) {
        this.#tokenIndex += 1;
        // `else if` shares the `end` of the first `if`.
        otherwise = [this.#parseControl(next.text, this.#offset)];
      } else {
        this.#expectEnd();
        const rest = this.#parseNodes();
        if (rest.end !== 'end') throw new TemplateError(offset, `'${type}' has no 'end'`);
        otherwise = rest.nodes;
      }
    }
    return { type, offset, pipe, body: body.nodes, otherwise };
  }

  #peek(ahead = 0): TemplateToken | undefined {
    return this.#tokens[this.#tokenIndex + ahead];
  }

  #isPunctuation(text: string, ahead = 0): boolean {
    const token = this.#peek(ahead);
    return token?.type === 'punctuation' && token.text === text;
  }

  #expectEnd(): void {
    const token = this.#peek();
    if (token !== undefined) throw new TemplateError(token.offset, `unexpected '${token.text}'`);
  }

  #parsePipeline(): TemplatePipeline {
    const offset = this.#peek()?.offset ?? this.#offset;
    const variables: string[] = [];
    let isDeclaration = false;
    const first = this.#peek();
    // The assignment operator follows one variable (`$a :=`) or two (`$a, $b :=`).
    const hasTwoVariables = this.#isPunctuation(',', 1);
    const operatorIndex = hasTwoVariables ? 3 : 1;
    const isAssignment = this.#isPunctuation(':=', operatorIndex) || this.#isPunctuation('=', operatorIndex);
    if (first?.type === 'variable' && isAssignment) {
      variables.push(first.text);
      if (hasTwoVariables) variables.push(this.#peek(2)?.text ?? '');
      isDeclaration = this.#isPunctuation(':=', operatorIndex);
      this.#tokenIndex += operatorIndex + 1;
    }
    const commands: TemplateCommand[] = [this.#parseCommand()];
    while (this.#isPunctuation('|')) {
      this.#tokenIndex += 1;
      commands.push(this.#parseCommand());
    }
    return { offset, variables, isDeclaration, commands };
  }

  #parseCommand(): TemplateCommand {
    const operands: TemplateOperand[] = [];
    for (;;) {
      const token = this.#peek();
      if (token === undefined || this.#isPunctuation('|') || this.#isPunctuation(')')) break;
      operands.push(this.#parseOperand(token));
    }
    if (operands.length === 0) throw new TemplateError(this.#offset, 'a value is missing');
    return operands;
  }

  #parseOperand(token: TemplateToken): TemplateOperand {
    this.#tokenIndex += 1;
    const fields: string[] = token.type === 'field' ? [token.text] : [];
    const base = this.#parseOperandBase(token);
    for (let next = this.#peek(); next?.type === 'field' && !next.hasLeadingSpace; next = this.#peek()) {
      fields.push(next.text);
      this.#tokenIndex += 1;
    }
    return { offset: token.offset, base, fields };
  }

  #parseOperandBase(token: TemplateToken): TemplateOperand['base'] {
    switch (token.type) {
      case 'text':
        return { type: 'value', value: token.text };
      case 'number':
        return { type: 'value', value: Number(token.text.replaceAll('_', '')) };
      case 'field':
        return { type: 'dot' };
      case 'variable':
        return { type: 'variable', name: token.text };
      case 'name':
        if (token.text === 'true' || token.text === 'false') {
          return { type: 'value', value: token.text === 'true' };
        }
        if (token.text === 'nil') return { type: 'value', value: undefined };
        return { type: 'function', name: token.text };
      case 'punctuation': {
        if (token.text === '.') return { type: 'dot' };
        if (token.text !== '(') throw new TemplateError(token.offset, `'${token.text}' is not allowed here`);
        const pipe = this.#parsePipeline();
        if (!this.#isPunctuation(')')) throw new TemplateError(token.offset, "'(' is never closed");
        this.#tokenIndex += 1;
        return { type: 'pipe', pipe };
      }
      default:
        return token.type satisfies never;
    }
  }
}
