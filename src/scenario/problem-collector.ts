import { omitUndefined } from '../collections/omit-undefined.ts';
import { ChaosError, type Problem } from '../errors/chaos-error.ts';
import { ExpressionError, type ProblemDetails } from './expression/expression-error.ts';
import { toParamRejection, type ParamRejectionInput } from './rejection.ts';
import type { YamlDocument, YamlPath } from './yaml.ts';
import { formatCount } from './format-count.ts';

/** Collects the problems in a file, so that the user sees all of them at once. */
export class ProblemCollector {
  readonly document: YamlDocument;
  readonly #problems: Problem[] = [];

  constructor(document: YamlDocument) {
    this.document = document;
  }

  get count(): number {
    return this.#problems.length;
  }

  /** Reports a problem with the value at `path`. */
  add(path: YamlPath, message: string, details: ProblemDetails = {}): void {
    this.addAt(this.document.positionOf(path), message, details);
  }

  /** Reports that a fault, observer or probe rejected its parameters, which are at the path `base`. */
  addRejection(base: YamlPath, rejection: ParamRejectionInput): void {
    const { message, path = [], ...details } = toParamRejection(rejection);
    this.add([...base, ...path], message, details);
  }

  /** Reports a problem at a known position. */
  addAt(position: Problem['position'], message: string, details: ProblemDetails = {}): void {
    const { expected, near, hint } = details;
    this.#problems.push({ position, message, ...omitUndefined({ expected, near, hint }) });
  }

  /** Reports a problem with the key at `path`. */
  addAtKey(path: YamlPath, message: string, details: ProblemDetails = {}): void {
    const hint = details.hint ?? this.document.hintFor(path, 'key');
    this.addAt(this.document.positionOf(path, 'key'), message, { ...details, hint });
  }

  /** Reports an error inside the expression at `path`. */
  addExpressionError(path: YamlPath, error: ExpressionError): void {
    const position = this.document.positionInside(path, error.offset);
    const { expected, near } = error;
    const hint = error.hint ?? this.document.hintFor(path);
    this.addAt(position, error.message, { expected, near, hint });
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
    // A value that is parsed twice is reported only once.
    const unique = new Map(this.#problems.map((problem) => [JSON.stringify(problem), problem]));
    const n = unique.size;
    if (n === 0) return;
    const problems = [...unique.values()].sort(compareByPosition);
    throw new ChaosError('invalid', `${formatCount(n, 'problem')} in ${this.document.file}`, { problems });
  }
}

function compareByPosition({ position: a }: Problem, { position: b }: Problem): number {
  return a.line - b.line || a.column - b.column;
}
