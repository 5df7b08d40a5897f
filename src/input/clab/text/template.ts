import { TextLines } from '../../../base/errors/text-lines.ts';
import { compareText } from '../../../base/collections/lists.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { MappedTextBuilder } from './mapped-text.ts';
import type { MappedText } from './mapped-text.ts';
import { isTruthy, MissingValueError, formatTemplateValue, templateFunctions } from './template-functions.ts';
import type { TemplateValue } from './template-functions.ts';
import { parseTemplate } from './template-parser.ts';
import type { TemplateCommand, TemplateOperand, TemplatePipeline, TemplateNode } from './template-parser.ts';
import { TemplateError } from './template-lexer.ts';

/**
 * Renders a lab file as a Go template, as containerlab does with every file. It supports variables, fields of the
 * variables file, `if`, `with`, `range`, pipelines, comments, trimming and `templateFunctions`. It rejects `define`,
 * `template`, other functions, and undefined values (for which Go would print `<no value>`).
 * @throws ChaosError 'invalid' with a position
 */
export function renderTemplate(source: string, data: TemplateValue, file: string): MappedText {
  try {
    const renderer = new TemplateRenderer(data, source);
    renderer.run(parseTemplate(source));
    return renderer.builder.build();
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    const problem = {
      position: new TextLines(source, file).positionAt(error.offset),
      message: error.message,
      hint:
        error.cause instanceof MissingValueError
          ? `define the value in ${file.replace(/^.*\/|\.[^./]*$/gu, '')}_vars.yml next to the lab file`
          : 'lab files are read as Go templates; render this one with containerlab deploy --export-rendered, or rewrite it as plain YAML',
    };
    throw new ChaosError('invalid', `cannot render the template ${file}`, { problems: [problem] });
  }
}

/** Thrown by `break` and `continue`, and caught by the enclosing `range` loop. */
class LoopSignal extends Error {
  readonly type: 'break' | 'continue';

  constructor(type: 'break' | 'continue') {
    super(type);
    this.type = type;
  }
}

class TemplateRenderer {
  readonly builder = new MappedTextBuilder();
  readonly #variables: { name: string; value: TemplateValue }[];
  /** The value of `.` in the template. */
  #dot: TemplateValue;

  readonly #source: string;

  constructor(data: TemplateValue, source: string) {
    this.#source = source;
    this.#dot = data;
    this.#variables = [{ name: '', value: data }];
  }

  run(nodes: readonly TemplateNode[]): void {
    for (const node of nodes) this.#renderNode(node);
  }

  #renderNode(node: TemplateNode): void {
    switch (node.type) {
      case 'text':
        this.builder.add(node.text, node.offset, true);
        return;
      case 'output': {
        const value = this.#evaluatePipeline(node.pipe);
        if (node.pipe.variables.length > 0) return;
        // A comment may quote a command such as `docker ps --format {{.Names}}`.
        if (value === undefined && this.#isInCommentLine(node.offset)) return;
        const text = withTemplateErrors(node.pipe.offset, () => formatTemplateValue(value));
        this.builder.add(text, node.offset, false);
        return;
      }
      case 'if':
      case 'with':
        this.#withScope(() => {
          const value = this.#evaluatePipeline(node.pipe);
          if (!isTruthy(value)) this.run(node.otherwise);
          else if (node.type === 'if') this.run(node.body);
          else this.#withDot(value, node.body);
        });
        return;
      case 'range':
        this.#renderRange(node);
        return;
      case 'break':
      case 'continue':
        throw new LoopSignal(node.type);
      default:
        node satisfies never;
    }
  }

  #isInCommentLine(offset: number): boolean {
    return /^\s*# /u.test(this.#source.slice(this.#source.lastIndexOf('\n', offset) + 1, offset));
  }

  #renderRange(node: Extract<TemplateNode, { pipe: TemplatePipeline; body: unknown }>): void {
    this.#withScope(() => {
      const items = toRangeEntries(this.#evaluatePipeline({ ...node.pipe, variables: [] }), node.pipe.offset);
      if (items.length === 0) this.run(node.otherwise);
      const [first, second] = node.pipe.variables;
      for (const [key, value] of items) {
        try {
          this.#withScope(() => {
            if (second !== undefined) {
              this.#variables.push({ name: first ?? '', value: key }, { name: second, value });
            } else if (first !== undefined) this.#variables.push({ name: first, value });
            this.#withDot(value, node.body);
          });
        } catch (signal) {
          if (!(signal instanceof LoopSignal)) throw signal;
          if (signal.type === 'break') break;
        }
      }
    });
  }

  #withScope(body: () => void): void {
    const depth = this.#variables.length;
    try {
      body();
    } finally {
      this.#variables.length = depth;
    }
  }

  #withDot(value: TemplateValue, body: readonly TemplateNode[]): void {
    const previous = this.#dot;
    this.#dot = value;
    try {
      this.run(body);
    } finally {
      this.#dot = previous;
    }
  }

  #evaluatePipeline({ offset, variables, isDeclaration, commands }: TemplatePipeline): TemplateValue {
    let value: TemplateValue;
    commands.forEach((command, index) => {
      value = this.#evaluateCommand(command, index === 0 ? [] : [value]);
    });
    for (const name of variables.slice(0, 1)) {
      const variable = this.#variables.findLast((candidate) => candidate.name === name);
      if (isDeclaration) this.#variables.push({ name, value });
      else if (variable !== undefined) variable.value = value;
      else throw new TemplateError(offset, `'$${name}' is not declared`);
    }
    return value;
  }

  #evaluateCommand(command: TemplateCommand, piped: readonly TemplateValue[]): TemplateValue {
    const [first, ...rest] = command;
    if (first?.base.type === 'function') {
      const { name } = first.base;
      const templateFunction = getOwn(templateFunctions, name);
      if (templateFunction === undefined || first.fields.length > 0) {
        throw new TemplateError(first.offset, `'${name}' is not supported in templates`);
      }
      const values = [...rest.map((operand) => this.#evaluateOperand(operand)), ...piped];
      return withTemplateErrors(first.offset, () => templateFunction(...values));
    }
    const extra = rest[0] ?? (piped.length > 0 ? first : undefined);
    if (first === undefined || extra !== undefined) {
      throw new TemplateError(extra?.offset ?? 0, 'unexpected argument: only functions take arguments');
    }
    return this.#evaluateOperand(first);
  }

  #evaluateOperand({ offset, base, fields }: TemplateOperand): TemplateValue {
    let value = this.#evaluateOperandBase(base, offset);
    for (const field of fields) {
      // In Go, a field of nil is nil, so `if .a.b` is false without a variables file.
      if (value === undefined) return undefined;
      if (typeof value !== 'object' || Array.isArray(value)) {
        const error = new MissingValueError(`: cannot read its field '.${field}'`);
        throw new TemplateError(offset, error.message, error);
      }
      const map = value as Readonly<Record<string, TemplateValue>>;
      value = getOwn(map, field);
    }
    return value;
  }

  #evaluateOperandBase(base: TemplateOperand['base'], offset: number): TemplateValue {
    switch (base.type) {
      case 'value':
        return base.value;
      case 'dot':
        return this.#dot;
      case 'variable': {
        const found = this.#variables.findLast(({ name }) => name === base.name);
        if (found === undefined) {
          throw new TemplateError(offset, `'$${base.name}' is not declared`);
        }
        return found.value;
      }
      case 'function':
        return this.#evaluateCommand([{ offset, base, fields: [] }], []);
      case 'pipe':
        return this.#evaluatePipeline(base.pipe);
      default:
        return base satisfies never;
    }
  }
}

function toRangeEntries(value: TemplateValue, offset: number): readonly (readonly [string | number, TemplateValue])[] {
  if (value === undefined) return [];
  if (typeof value === 'number') return Array.from({ length: value }, (_, i) => [i, i] as const);
  if (Array.isArray(value)) return value.map((item: TemplateValue, i) => [i, item] as const);
  if (typeof value === 'object') {
    return Object.entries(value).sort(([a], [b]) => compareText(a, b));
  }
  throw new TemplateError(offset, 'range needs a list, a map or a number');
}

function withTemplateErrors<T>(offset: number, body: () => T): T {
  try {
    return body();
  } catch (error) {
    if (error instanceof RangeError) throw new TemplateError(offset, error.message, error);
    throw error;
  }
}
