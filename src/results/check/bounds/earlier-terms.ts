/** Turns each `X at MOMENT` and `previous(X)` into a signal of its own, so that the usual evaluator can read it. */
import { unique } from '../../../base/collections/lists.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import type { AggregateMember, EarlierExpression, Expression } from '../../../model/signal/expression.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import {
  findEarlierValues,
  getDerivedSignalPaths,
  getWrittenSignalPaths,
  mapArguments,
} from '../../../input/scenario/expression/operands.ts';
import { printExpression } from '../../../input/scenario/expression/print.ts';

/** One earlier value. Inside an aggregate, each member has its own. */
export interface EarlierTerm extends EarlierExpression {
  /** Whether the expression tests it for equality with another signal. */
  readonly isMatched: boolean;
}

export interface SplitExpression {
  readonly expression: Expression;
  /** The earlier values, by the path that stands for them in `expression`. */
  readonly terms: ReadonlyMap<string, EarlierTerm>;
}

type Members = readonly (AggregateMember & { readonly paths: Record<string, string> })[];

const splitExpressions = new WeakMap<Expression, SplitExpression>();

export function splitEarlierTerms(expression: Expression): SplitExpression {
  const terms = new Map<string, EarlierTerm>();
  const addTerm = (term: EarlierTerm): string => {
    terms.set(toPath(term), term);
    return toPath(term);
  };
  const replace = (part: Expression, members: Members, isMatched: boolean): Expression => {
    if (part.type === 'earlier') {
      const term = { ...part, isMatched };
      const path = toPath(term);
      const isShared = getWrittenSignalPaths(part.of).every((each) => !Object.hasOwn(members[0]?.paths ?? {}, each));
      if (isShared) addTerm(term);
      else for (const { paths } of members) paths[path] = addTerm({ ...term, of: toMember(part.of, paths) });
      return { type: 'signal', path, offset: part.offset, length: part.length };
    }
    if (part.type === 'aggregate') {
      const own = part.members.map((member) => ({ ...member, paths: { ...member.paths } }));
      const of = replace(part.of, own, false);
      const used = getWrittenSignalPaths(of);
      const keepUsed = ({ name, paths }: AggregateMember): AggregateMember => ({
        name,
        paths: Object.fromEntries(Object.entries(paths).filter(([path]) => used.includes(path))),
      });
      return { ...part, of, members: own.map(keepUsed) };
    }
    const matches = part.type === 'binary' && part.anonymousMatch !== undefined;
    return mapArguments(part, (argument) => replace(argument, members, part.type === 'list' ? isMatched : matches));
  };
  const split = splitExpressions.get(expression) ?? {
    expression: findEarlierValues(expression).length === 0 ? expression : replace(expression, [], false),
    terms,
  };
  splitExpressions.set(expression, split);
  return split;
}

function toPath(term: EarlierTerm): string {
  return `${term.isMatched ? '==' : '='} ${printExpression(term)}`;
}

function toMember(part: Expression, paths: AggregateMember['paths']): Expression {
  if (part.type === 'signal') return { ...part, path: getOwn(paths, part.path) ?? part.path };
  return mapArguments(part, (argument) => toMember(argument, paths));
}

/** Returns the signals that an expression reads in its window. That leaves out those that it reads only with `at`. */
export function getCurrentPaths(source: Expression): readonly string[] {
  const { expression, terms } = splitEarlierTerms(source);
  const paths = getSignalPaths(expression).flatMap((path) => {
    const term = terms.get(path);
    if (term === undefined) return path;
    return term.at === undefined ? getSignalPaths(term.of) : [];
  });
  return unique(paths);
}

/** A derived signal is evaluated from its definition, so its logged values are not needed. */
export function getSampledPaths(expression: Expression): readonly string[] {
  const derived = new Set(getDerivedSignalPaths(expression));
  return getCurrentPaths(expression).filter((path) => !derived.has(path));
}
