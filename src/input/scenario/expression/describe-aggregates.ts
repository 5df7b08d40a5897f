import { joinFirst, unique } from '../../../base/collections/lists.ts';
import { formatSignalValue } from '../../../model/signal/format-signal-value.ts';
import { aggregate } from './aggregate.ts';
import type {
  AggregateExpression,
  AggregateMember,
  Expression,
  SignalValue,
} from '../../../model/signal/expression.ts';
import { evaluateMembers, getSharedOperands, type SignalLookup } from './evaluate.ts';
import { getOperands, type Operand } from './operands.ts';
import { toBounds, toSignalValue, type PartialValue } from './partial-value.ts';

const MAX_LISTED_MEMBERS = 8;

interface MemberValue extends AggregateMember {
  readonly value: SignalValue;
}

/**
 * Describes each call in an expression and in its derived signals with the members behind its value, for example
 * 'count(db.*.role == primary) = 2 to 3 (true for pg1, pg2; unknown for pg3)'.
 */
export function describeAggregates(expression: Expression, lookup: SignalLookup): readonly string[] {
  return unique(findAggregates(expression).map((call) => describeAggregate(call, lookup)));
}

/** Returns the calls in an expression, including nested calls and the calls in derived signals. */
export function findAggregates(expression: Expression): readonly AggregateExpression[] {
  return getOperands(expression).flatMap((operand) => {
    if (operand.type === 'aggregate') return [operand, ...findAggregates(operand.of)];
    return operand.definition === undefined ? [] : findAggregates(operand.definition);
  });
}

/** Returns the signals behind an operand's value. For a call, these are the signals of the members that stand out. */
export function findNotableSignals(operand: Operand, lookup: SignalLookup): readonly string[] {
  const inAll = (operands: readonly Operand[]): readonly string[] =>
    operands.flatMap((inner) => findNotableSignals(inner, lookup));
  if (operand.type === 'signal')
    return [operand.path, ...inAll(operand.definition ? getOperands(operand.definition) : [])];
  const { members, notable } = evaluateCall(operand, lookup);
  return [
    ...(notable.length > 0 ? notable : members).flatMap(({ paths }) => Object.values(paths)),
    ...inAll(getSharedOperands(operand)),
  ];
}

interface CallValue {
  readonly result: PartialValue;
  readonly members: readonly MemberValue[];
  /** The members that fail `all`, that satisfy another condition, or that have the extreme value. */
  readonly notable: readonly MemberValue[];
}

function evaluateCall(call: AggregateExpression, lookup: SignalLookup): CallValue {
  const values = evaluateMembers(call, lookup);
  const result = aggregate(call, values);
  const members = call.members.map((member, i) => ({ ...member, value: toSignalValue(values[i] ?? null) }));
  const bounds = toBounds(result);
  const wanted = {
    count: true,
    any: true,
    which: true,
    all: false,
    min: bounds?.max,
    max: bounds?.min,
    sum: undefined,
  };
  return { result, members, notable: members.filter(({ value }) => value === wanted[call.function]) };
}

function describeAggregate(call: AggregateExpression, lookup: SignalLookup): string {
  const { result, members, notable } = evaluateCall(call, lookup);
  const format = (value: SignalValue): string => formatSignalValue(value, call.valueType);
  const known = members.filter(({ value }) => value !== null);
  const unknown = members.filter(({ value }) => value === null);
  const label = (value: SignalValue): string =>
    typeof value === 'number' ? format(value) : String(value ?? 'unknown');
  // Without notable members, a sum lists all its terms, and all known members of a condition have the same value.
  const listed = notable.length > 0 ? notable : known;
  const groups = call.function === 'sum' ? known.slice(0, MAX_LISTED_MEMBERS).map((member) => [member]) : [listed];
  const details = [...groups, unknown].flatMap((group) =>
    group[0] === undefined ? [] : [`${label(group[0].value)} for ${formatFirstMembers(group)}`],
  );
  if (call.function === 'sum' && known.length > groups.length) details.push(`${known.length - groups.length} more`);
  return `${call.text} = ${formatResult(result, format)} (${details.join('; ')})`;
}

function formatResult(result: PartialValue, format: (value: SignalValue) => string): string {
  if (typeof result !== 'object') return format(result);
  const bounds = toBounds(result);
  if (bounds === undefined) return 'unknown';
  if (bounds.min === -Infinity) return `at most ${format(bounds.max)}`;
  return bounds.max === Infinity ? `at least ${format(bounds.min)}` : `${format(bounds.min)} to ${format(bounds.max)}`;
}

function formatFirstMembers(members: readonly AggregateMember[]): string {
  const names = members.map(({ name }) => name);
  return joinFirst(names, MAX_LISTED_MEMBERS);
}
