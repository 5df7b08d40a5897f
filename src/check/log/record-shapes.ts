import { ASSERTION_KINDS } from '../../events/assertion-events.ts';
import type { HostEvent, RunEvent } from '../../events/events.ts';
import { isMap } from '../../scenario/is-map.ts';

/** A validator for one field of a log record. */
interface FieldValidator {
  readonly isValid: (value: unknown) => boolean;
  /** The expected type for error messages, for example 'a number'. */
  readonly expected: string;
}

type RecordFieldShapes<E> = {
  readonly [K in Exclude<keyof E, 'type' | 't' | 'wall'>]-?: FieldValidator;
};
type ShapesByRecordType<E extends { readonly type: string }> = {
  readonly [T in E['type']]: RecordFieldShapes<Extract<E, { type: T }>>;
};

const text: FieldValidator = {
  isValid: (value) => typeof value === 'string',
  expected: 'a string',
};
const number: FieldValidator = {
  // JSON serializes Infinity as null.
  isValid: (input) => typeof input === 'number' || input === null,
  expected: 'a number',
};
const booleanField: FieldValidator = {
  isValid: (value) => typeof value === 'boolean',
  expected: 'true or false',
};
/** The value of a signal. */
const value: FieldValidator = {
  isValid: (input) => input === null || typeof input !== 'object',
  expected: 'a number, a string, true, false or null',
};

function optional({ isValid, expected }: FieldValidator): FieldValidator {
  return { isValid: (input) => input === undefined || isValid(input), expected };
}

function orNull({ isValid, expected }: FieldValidator): FieldValidator {
  return { isValid: (input) => input === null || isValid(input), expected: `${expected} or null` };
}

function oneOf<T extends string>(...names: readonly T[]): FieldValidator {
  const known: ReadonlySet<unknown> = new Set(names);
  return { isValid: (input) => known.has(input), expected: `one of ${names.join(', ')}` };
}

function listOf({ isValid, expected }: FieldValidator): FieldValidator {
  return {
    isValid: (input) => Array.isArray(input) && input.every(isValid),
    expected: `a list in which each item is ${expected}`,
  };
}

function mapOf({ isValid, expected }: FieldValidator): FieldValidator {
  return {
    isValid: (input) => isMap(input) && Object.values(input).every(isValid),
    expected: `a map in which each value is ${expected}`,
  };
}

function objectWith(shapes: Readonly<Record<string, FieldValidator>>): FieldValidator {
  const entries = Object.entries(shapes);
  return {
    isValid: (input) => isMap(input) && entries.every(([name, { isValid }]) => isValid(input[name])),
    expected: `a map with ${entries.map(([name, { expected }]) => `${name} (${expected})`).join(', ')}`,
  };
}

const stringList = listOf(text);
const direction = oneOf('a>b', 'b>a');
const linkDirection = objectWith({ link: text, direction });
const conditions = listOf(
  objectWith({
    text,
    value,
    signals: mapOf(value),
    shown: optional(mapOf(text)),
    because: optional(stringList),
  }),
);
const interval: FieldValidator = {
  isValid: (input) => Array.isArray(input) && input.length === 2 && input.every(number.isValid),
  expected: 'two numbers',
};
const stepFault = { step: text, fault: number } as const;
const linkFields = { link: text, direction } as const;
const timeFields = { from: number, to: number } as const;

/**
 * The field validators for each type of run event. They must accept the events of every released version, so that
 * stored runs stay readable.
 */
const EVENT_SHAPES: ShapesByRecordType<RunEvent> = {
  'run-started': { scenario: text, seed: number },
  phase: { phase: oneOf('set-up', 'ready', 'timeline', 'recovery', 'settled', 'tear-down') },
  'node-up': { node: text, level: text },
  'node-down': {
    node: text,
    end: optional(objectWith({ code: number, signal: orNull(text), outOfMemory: booleanField })),
  },
  'service-started': { node: text, service: text },
  'program-running': { node: text, program: text },
  'service-exited': {
    node: text,
    service: text,
    code: number,
    signal: orNull(text),
    willRestart: optional(booleanField),
    outcome: optional(oneOf('stopped', 'completed', 'crashed')),
    isNeeded: optional(booleanField),
  },
  'service-restarted': { node: text, service: text, count: number, delayMs: number },
  'program-exited': {
    node: text,
    program: text,
    role: oneOf('service', 'background', 'child'),
    code: number,
    signal: orNull(text),
    output: orNull(stringList),
    willRestart: optional(booleanField),
    mayBeJob: optional(booleanField),
    isNeeded: optional(booleanField),
  },
  assertion: {
    node: text,
    kind: oneOf(...ASSERTION_KINDS),
    message: text,
    state: oneOf('declared', 'satisfied', 'unsatisfied', 'violated'),
    location: text,
    details: optional(text),
  },
  'assertion-output': {
    node: text,
    status: oneOf('started', 'setup-complete', 'incomplete', 'closed'),
    problem: optional(text),
    line: optional(text),
  },
  notice: {
    node: optional(text),
    key: optional(text),
    message: text,
    otherLab: optional(booleanField),
    inconclusive: optional(booleanField),
  },
  'signal-declared': {
    signal: text,
    about: text,
    unit: text,
    resolutionNs: number,
    valueType: text,
  },
  signal: {
    signal: text,
    value,
    since: optional(number),
    absence: optional(text),
    incomplete: optional(
      objectWith({
        silent: stringList,
        min: optional(number),
        max: optional(number),
        candidates: optional(stringList),
      }),
    ),
  },
  ready: {},
  'never-ready': { conditions },
  edge: {
    step: text,
    edge: oneOf('start', 'on', 'off', 'end', 'row'),
    scheduled: number,
    ...timeFields,
    row: optional(number),
    fault: optional(number),
  },
  triggered: { step: text, edge: oneOf('start', 'end'), text, since: number },
  skipped: { step: text, reason: text, guard: optional(text), conditions: optional(conditions) },
  target: {
    ...stepFault,
    by: text,
    names: stringList,
    directions: listOf(linkDirection),
    endpoints: stringList,
    nodes: optional(stringList),
    params: optional({ isValid: isMap, expected: 'a map' }),
  },
  guard: { guard: text, step: text, then: oneOf('heal', 'stop'), text, since: number },
  act: {
    step: text,
    node: text,
    argv: stringList,
    rc: number,
    expected: number,
    output: text,
    ...timeFields,
    problem: optional(text),
  },
  'in-force': { step: text, ...linkFields, readBack: text },
  dose: {
    ...stepFault,
    ...linkFields,
    quantity: text,
    asked: number,
    measured: number,
    interval: optional(interval),
    seen: number,
    hit: number,
    near: optional(number),
    undecided: optional(number),
    routed: optional(number),
    misdirected: optional(number),
    bypassed: optional(number),
    relay: optional(text),
    atStepEnd: optional(objectWith({ seen: number, hit: number, near: number })),
    dependence: optional(objectWith({ per: oneOf('time', 'frame') })),
  },
  'node-fault': {
    ...stepFault,
    edge: oneOf('on', 'off'),
    scheduled: number,
    ...timeFields,
    readBack: text,
    problems: stringList,
    unheeded: optional(stringList),
  },
  'not-back': { what: stringList },
  'not-undone': { what: stringList },
  'storm-aborted': {
    ...stepFault,
    ...linkFields,
    segment: linkDirection,
    amplification: number,
    most: number,
  },
  frame: { protocol: text, ...linkFields, stage: oneOf('in', 'out'), summary: text },
  'frames-left-out': { ...linkFields, stage: oneOf('in', 'out'), count: number, since: number },
  probe: {
    probe: text,
    since: number,
    sent: number,
    received: number,
    late: number,
    delayMinNs: number,
    delayMeanNs: number,
    delayMaxNs: number,
    delays: optional(text),
    delaySlotNs: optional(number),
  },
  'request-failed': {
    probe: text,
    since: number,
    problem: text,
    detail: optional(text),
    exitCode: optional(number),
    output: optional(text),
  },
  'routing-step': {
    node: text,
    protocol: text,
    what: text,
    since: number,
    stage: oneOf('detected', 'flooded', 'computed', 'in-zebra'),
  },
  'routing-timers': {
    node: text,
    protocol: text,
    timers: listOf(objectWith({ name: text, valueNs: number })),
  },
  'routes-changed': {
    observer: text,
    node: text,
    routes: listOf(objectWith({ via: orNull(text), prefixes: stringList })),
  },
  inventory: {
    observer: text,
    node: text,
    addresses: optional(listOf(objectWith({ interface: text, address: text }))),
    mtus: optional(mapOf(number)),
    routes: optional(listOf(objectWith({ table: number, prefix: text, via: stringList }))),
    vrrp: optional(objectWith({ group: number, addresses: stringList, intervalMs: number })),
  },
  'flow-started': { probe: text, address: text },
  'flow-disordered': { probe: text, count: number, ...timeFields },
  'store-request': {
    ledger: text,
    client: text,
    member: text,
    since: number,
    told: oneOf('acked', 'failed', 'unknown'),
    problem: optional(text),
    does: oneOf('append', 'write', 'read'),
  },
  'store-content': {
    ledger: text,
    member: text,
    since: number,
    records: orNull(mapOf(text)),
    problem: optional(text),
  },
  'store-closed': { ledger: text },
  'store-problem': { ledger: text, scope: oneOf('run', 'records'), message: text },
  gap: { source: text, lost: number, since: number },
  polled: { source: text, since: number, signal: optional(text) },
  recovered: { since: number },
  'not-recovered': { conditions },
  settled: { holds: booleanField, conditions },
  'run-ended': {
    reason: oneOf('completed', 'never-ready', 'interrupted', 'lab-failed', 'stalled', 'bug'),
    message: optional(text),
  },
};

const HOST_EVENT_SHAPES: ShapesByRecordType<HostEvent> = {
  started: { argv: stringList, pid: number },
  'engine-started': { kernel: text, clock: text, checkpoint: optional(value) },
  progress: {},
  stall: { wallMs: number, culprit: text, busiest: optional(listOf(number)) },
  late: { count: number, maxMs: number },
  'stood-still': { ms: number },
  'clock-set': { byMs: number },
  paused: {},
  touched: { node: text },
  'log-failed': { message: text },
  'out-of-memory': { guestMemoryMb: number, killed: stringList },
  interrupt: { signal: text, second: booleanField },
  'wall-limit': { limitMs: number },
  killed: { reason: text },
  'engine-ended': { code: number, signal: orNull(text) },
  fingerprint: { when: oneOf('before', 'after'), digest: text },
  'left-behind': { what: stringList },
  undone: { by: text, what: stringList, failures: stringList },
  ended: { wallMs: number, events: optional(orNull(text)), host: optional(text) },
};

/** The field validators for each record type. Records of other types are not validated. */
export type RecordShapes = ReadonlyMap<unknown, readonly (readonly [key: string, shape: FieldValidator])[]>;

export const eventShapes: RecordShapes = toRecordShapes(EVENT_SHAPES);
export const hostEventShapes: RecordShapes = toRecordShapes(HOST_EVENT_SHAPES);

function toRecordShapes(all: Readonly<Record<string, Readonly<Record<string, FieldValidator>>>>): RecordShapes {
  return new Map(Object.entries(all).map(([type, fieldShapes]) => [type, Object.entries(fieldShapes)]));
}

/** The first invalid field of a record. */
export interface ShapeMismatch {
  readonly key: string;
  readonly expected: string;
}

/**
 * Returns the first invalid field of a record. A log has millions of records, so this reads each field once and avoids
 * allocations.
 */
export function findShapeMismatch(
  record: Readonly<Record<string, unknown>>,
  shapes: RecordShapes,
): ShapeMismatch | undefined {
  for (const [key, { isValid, expected }] of shapes.get(record['type']) ?? []) {
    if (!isValid(record[key])) return { key, expected };
  }
  return undefined;
}
