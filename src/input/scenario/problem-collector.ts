import { unique } from '../../base/collections/lists.ts';
import { omitUndefined } from '../../base/collections/omit-undefined.ts';
import { ChaosError, type Problem } from '../../base/errors/chaos-error.ts';
import { ExpressionError, type ProblemDetails } from './expression/expression-error.ts';
import { toParamRejection, type ParamRejectionInput } from './rejection.ts';
import type { YamlDocument, YamlPath } from './yaml/yaml.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { didYouMean } from '../../base/text/suggest-name.ts';
import { formatCount } from '../../base/text/format.ts';

/** A problem, and the item of `each` in whose entry it is. */
interface ItemProblem {
  readonly problem: Problem;
  readonly item: string | undefined;
}

/** Collects the problems in a file, so that the user sees all of them at once. */
export class ProblemCollector {
  readonly document: YamlDocument;
  readonly #problems: ItemProblem[] = [];
  #currentItem: string | undefined;
  #currentHint: string | undefined;
  readonly #amend: (problem: Problem) => Problem;

  /** @param amend adds what only the caller knows to each problem */
  constructor(document: YamlDocument, amend = (problem: Problem): Problem => problem) {
    this.document = document;
    this.#amend = amend;
  }

  get count(): number {
    return this.#problems.length;
  }

  /** Reports a problem with the value at `path`. */
  add(path: YamlPath, message: string, details: ProblemDetails = {}): void {
    this.#addFor(path, this.document.positionOf(path), message, details);
  }

  /** Reports that a fault, observer or probe rejected its parameters, which are at the path `base`. */
  addRejection(base: YamlPath, rejection: ParamRejectionInput): void {
    const { message, path = [], ...details } = toParamRejection(rejection);
    this.add([...base, ...path], message, details);
  }

  /** Reports a problem at a known position. */
  addAt(position: Problem['position'], message: string, details: ProblemDetails = {}): void {
    this.#addFor([], position, message, details);
  }

  /** Runs `body`, and attributes the problems that it reports to an item of `each`. */
  forItem(item: string, body: () => void): void {
    this.#currentItem = item;
    body();
    this.#currentItem = undefined;
  }

  /** Runs `body`. If there is a `hint`, it replaces the hints and suggestions of the problems that `body` reports. */
  withHint<T>(hint: string | undefined, body: () => T): T {
    this.#currentHint = hint;
    const result = body();
    this.#currentHint = undefined;
    return result;
  }

  #addFor(path: YamlPath, position: Problem['position'], message: string, details: ProblemDetails): void {
    const override = this.#currentHint !== undefined && { near: undefined, hint: this.#currentHint };
    const { expected, near, hint = this.#explainReference(path) } = { ...details, ...override };
    const problem = this.#amend({ position, message, ...omitUndefined({ expected, near, hint }) });
    this.#problems.push({ problem, item: this.#currentItem ?? this.document.itemOf(path) });
  }

  /** Returns a hint if the rejected key or value still has a `${name}`. */
  #explainReference(path: YamlPath): string | undefined {
    const [key, text] = [String(path.at(-1) ?? ''), this.document.textOf(path) ?? ''];
    const [, name] = /\$\{([\w-]+)[^{}]*\}/u.exec(key + text) ?? [];
    const { lab, params } = isMap(this.document.value) ? this.document.value : {};
    // A loop explains its own references.
    if (name === undefined || lab === undefined || this.#currentItem !== undefined) return undefined;
    if (key.includes('${')) return "a name can contain only the variables of its own 'each'";
    const names = isMap(params) ? Object.keys(params) : [];
    if (names.includes(name)) {
      return `write \${${name}} or \${${name} in UNIT}; neither works in name, tags, params, sweep or compare`;
    }
    return didYouMean(name, names, (near) => `\${${near}}`) ?? `declare '${name}' under 'params' or 'each'`;
  }

  /** Reports a problem with the key at `path`. */
  addAtKey(path: YamlPath, message: string, details: ProblemDetails = {}): void {
    const hint = details.hint ?? this.document.hintFor(path, 'key');
    this.#addFor(path, this.document.positionOf(path, 'key'), message, { ...details, hint });
  }

  /** Reports an error inside the expression at `path`. */
  addExpressionError(path: YamlPath, error: ExpressionError): void {
    const position = this.document.positionInside(path, error.offset);
    const { expected, near } = error;
    const hint = error.hint ?? this.document.hintFor(path);
    this.#addFor(path, position, error.message, { expected, near, hint });
  }

  /** Runs `body`. If it throws an expression or validation error, reports the error at `path` and returns undefined. */
  attempt<T>(path: YamlPath, body: () => T): T | undefined {
    try {
      return body();
    } catch (error) {
      if (error instanceof ExpressionError) this.addExpressionError(path, error);
      else if (error instanceof ChaosError && error.code === 'invalid' && error.problems.length === 0) {
        this.add(path, error.message, { hint: error.hint });
      } else throw error;
      return undefined;
    }
  }

  /** @throws ChaosError with all problems in file order, if there are any */
  throwIfAny(): void {
    // A value that is parsed twice, or for several items, is reported only once.
    const groups = Map.groupBy(this.#problems, ({ problem }) => JSON.stringify(problem));
    const n = groups.size;
    if (n === 0) return;
    const problems = [...groups.values()].map(nameItems).sort(compareByPosition);
    throw new ChaosError('invalid', `${formatCount(n, 'problem')} in ${this.document.file}`, { problems });
  }
}

function nameItems(group: readonly ItemProblem[]): Problem {
  const { problem } = group[0]!;
  const [first, ...others] = unique(group.flatMap(({ item }) => item ?? []));
  if (first === undefined) return problem;
  const more = others.length === 0 ? '' : ` and ${formatCount(others.length, 'more item')}`;
  return { ...problem, message: `${problem.message} (for ${first}${more})` };
}

function compareByPosition({ position: a }: Problem, { position: b }: Problem): number {
  return a.line - b.line || a.column - b.column;
}
