import type { RunEntry } from './run-entry.ts';

type MadeOf = RunEntry['madeOf'];

/** Of every run that says what it was made of; whatever else there is are versions of the daemons in its nodes. */
const OF_ALL = [
  ...['scenario', 'lab', 'files of the lab', 'chaos', 'engine'],
  ...['images', 'kernel build', 'kernel', 'node', 'driver', 'clock'],
];

/** Those are digests, of which nobody wants to see more than that there is another. */
const DIGESTS: readonly string[] = [
  ...['scenario', 'lab', 'files of the lab', 'engine', 'images', 'kernel build'],
];

export interface Change {
  readonly name: string;
  /** versions; '' of a digest, and of what one of both did not have */
  readonly from: string;
  readonly to: string;
}

export interface WhatChanged {
  readonly changes: readonly Change[];
  /** one of both does not say: it may have changed or not */
  readonly unknown: readonly string[];
}

/** The differences between two run directories. */
export interface ChangedInputs {
  readonly parameters: readonly Change[];
  readonly files: readonly ChangedFile[];
}

export interface ChangedFile {
  readonly name: string;
  readonly change: 'changed' | 'added' | 'removed';
  /** a unified diff, or the reason why there is none; absent unless it was requested */
  readonly diff?: string;
}

const FILE_DIGESTS: readonly string[] = ['scenario', 'lab', 'files of the lab'];

/** Replaces the digests of the scenario and the lab by the names of parameters and files. */
export function changeTexts({ changes }: WhatChanged, inputs?: ChangedInputs): readonly string[] {
  if (inputs === undefined || inputs.files.length === 0) {
    return [...(inputs?.parameters ?? []).map(parameterText), ...changes.map(changeText)];
  }
  return [
    ...inputs.parameters.map(parameterText),
    ...inputs.files.map(({ name, change }) =>
      change === 'changed' ? name : `${name} (${change})`,
    ),
    ...changes.filter(({ name }) => !FILE_DIGESTS.includes(name)).map(changeText),
  ];
}

/** What is another in a run than it was in one before, as far as both say. */
export function whatChanged(before: MadeOf, after: MadeOf): WhatChanged {
  const daemons = new Set([before, after].flatMap((made) => daemonsOf(made)));
  const saysDaemons = [before, after].every((made) => daemonsOf(made).length > 0);
  const changes: Change[] = [];
  const unknown: string[] = [];
  for (const name of [...OF_ALL, ...(saysDaemons ? daemons : [])]) {
    const [from, to] = [before[name], after[name]];
    const isUnknown = OF_ALL.includes(name) && (from === undefined || to === undefined);
    if (isUnknown) unknown.push(name);
    else if (from !== to) changes.push(change(name, from, to));
  }
  if (!saysDaemons && daemons.size > 0) unknown.push('versions of daemons');
  return { changes, unknown };
}

function daemonsOf(made: MadeOf): readonly string[] {
  return Object.keys(made).filter((name) => !OF_ALL.includes(name));
}

function change(name: string, from = '', to = ''): Change {
  return DIGESTS.includes(name) ? { name, from: '', to: '' } : { name, from, to };
}

/** These names are keys in history files and in JSON output, so they are only translated for display. */
const INPUT_LABELS: ReadonlyMap<string, string> = new Map([
  ['scenario', 'scenario file'],
  ['lab', 'lab file'],
  ['files of the lab', 'files used by the lab'],
  ['engine', 'chaos engine'],
  ['node', 'Node.js'],
  ['versions of daemons', 'daemon versions'],
]);

export function inputLabel(name: string): string {
  return INPUT_LABELS.get(name) ?? name;
}

/** 'keepalived 2.2.7 → 2.2.8', 'scenario file' */
export function changeText(change: Change): string {
  return parameterText({ ...change, name: inputLabel(change.name) });
}

function parameterText({ name, from, to }: Change): string {
  if (from === '' && to === '') return name;
  if (from === '') return `${name} ${to} (added)`;
  return to === '' ? `${name} (removed)` : `${name} ${from} → ${to}`;
}
