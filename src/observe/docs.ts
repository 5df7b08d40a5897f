import { load } from 'js-yaml';
import { endpointName, listEndpoints, type Topology } from '../lab/topology.ts';
import { formatMarkdownRows, formatParameterTable } from '../scenario/parameter-table.ts';
import { formatDuration } from '../scenario/units.ts';
import { findPreference, type SignalPreference } from './signal-preference.ts';
import type { SignalSpec, WatchKind } from './observer.ts';
import { observerKinds } from './registry.ts';
import { listNodeNames } from './topology-queries.ts';

/** Generates the Markdown for docs/reference/observers.md, which lists every kind with its parameters and signals. */
export function generateObserverDocs(topology: Topology): string {
  return [
    '# Observers',
    '',
    '<!-- Generated from the schemas in src/observe. To update: CHAOS_UPDATE_DOCS=1 npx mocha test/unit/docs/generated-pages.test.ts -->',
    '',
    'An observer monitors a protocol without sending traffic. Add observers under `observe:`, and give each one a name:',
    '',
    '```yaml',
    'observe:',
    '  gw: { vrrp: { group: 51 } }',
    '```',
    '',
    'The signals of an observer start with its name, as in `gw.masters`. Use signals in `ready`, `when`, `measure` and `expect`.',
    'A signal is unknown until the observer has data, and an unknown value never counts as a pass.',
    'A signal about [something that never existed](scenario.md#signals-about-something-that-never-existed) is unknown for the whole run.',
    'Every observer also accepts the key [`derived`](scenario.md#derived-signals), which defines signals of your own.',
    '',
    ...formatKindSections(observerKinds, topology),
  ].join('\n');
}

/**
 * Generates a section for each observer or probe kind. A section has the kind's example, its parameters, and the
 * signals that the example produces in this lab.
 */
export function formatKindSections(
  kinds: Readonly<Record<string, WatchKind<unknown>>>,
  topology: Topology,
): readonly string[] {
  const kindList = Object.values(kinds);
  const overview = formatMarkdownRows(
    ['kind', 'description'],
    kindList.map(({ name, about }) => [`[\`${name}\`](#${name})`, toSentence(about)]),
  );
  const sections = kindList.flatMap((kind) => [
    `## \`${kind.name}\``,
    '',
    toSentence(kind.about),
    '',
    '```yaml',
    kind.example,
    '```',
    '',
    ...formatParameterTable(kind.schema),
    '',
    'Signals of this example:',
    '',
    ...formatMarkdownRows(
      ['signal', 'value', 'better', 'resolution', 'description'],
      getExampleSignals(kind, topology).map((signal) => [
        `\`${signal.path}\``,
        formatValueType(signal),
        formatPreference(findPreference(kind, parseExample(kind).params, signal.path), signal),
        formatDuration(signal.resolutionNs),
        signal.about,
      ]),
    ),
    '',
  ]);
  return [...overview, '', ...SIGNAL_TABLE_GUIDE, '', ...sections];
}

const SIGNAL_TABLE_GUIDE = [
  '## How to read the signal tables',
  '',
  '- Each table lists the signals of the example above it. If a signal exists for several nodes, links or ports, the table shows only',
  '  the first. Run `chaos list signals FILE` to list all signals of your scenario.',
  '- **better** is the preferred value or direction. chaos uses it to tell a regression from an improvement.',
  '- **resolution** is the time resolution of the signal. If a check passes or fails by a smaller margin, it is inconclusive.',
];

function toSentence(text: string): string {
  return `${text[0]?.toUpperCase() ?? ''}${text.slice(1)}.`;
}

function formatPreference(preference: SignalPreference | undefined, { valueType }: SignalSpec): string {
  if (preference === undefined || preference === 'depends') return 'depends';
  if (preference === 'one') return 'exactly 1';
  if (typeof preference === 'string') {
    return valueType === 'boolean' ? `\`${preference === 'higher'}\`` : preference;
  }
  return 'good' in preference ? formatStates(preference.good) : `not ${formatStates(preference.bad)}`;
}

function formatStates(states: readonly string[]): string {
  return states.map((state) => `\`${state}\``).join(' ');
}

function parseExample(kind: WatchKind<unknown>): { readonly id: string; readonly params: unknown } {
  const entries = load(kind.example) as Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  const [[id, entry] = ['', {}]] = Object.entries(entries);
  const { ok: _, ...params } = entry[kind.name] as Readonly<Record<string, unknown>>;
  return { id, params: kind.schema.parse(params) };
}

/** Returns the signals of a kind's example. If several differ only in their node, port or link, it keeps the first. */
function getExampleSignals(kind: WatchKind<unknown>, topology: Topology): readonly SignalSpec[] {
  const { id, params } = parseExample(kind);
  const ends = listEndpoints(topology);
  const names = [
    ...ends.map(endpointName),
    ...topology.links.map((link) => link.id),
    ...listNodeNames(topology),
    ...ends.map((end) => end.interface),
  ].sort((a, b) => b.length - a.length);
  const signalsByPattern = new Map<string, SignalSpec>();
  for (const signal of kind.signals(id, params, topology)) {
    const suffix = signal.path.slice(id.length);
    const pattern = names.reduce((text, name) => text.replaceAll(name, '*'), suffix);
    if (!signalsByPattern.has(pattern)) signalsByPattern.set(pattern, signal);
  }
  return [...signalsByPattern.values()];
}

function formatValueType({ valueType, unit, states, format }: SignalSpec): string {
  if (format !== undefined) return format === 'free-text' ? 'any string' : format.about;
  if (states !== undefined) return formatStates(states);
  if (valueType === 'boolean') return '`true` `false`';
  return unit === '' ? valueType : `${valueType}, ${unit}`;
}
