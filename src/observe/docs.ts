import { load } from 'js-yaml';
import { endpointName, type Topology } from '../lab/topology.ts';
import { markdownTable, parameterTable } from '../scenario/parameter-table.ts';
import { formatQuantity } from '../scenario/units.ts';
import { signalName, type Direction } from './direction.ts';
import type { SignalSpec, WatchKind } from './observer.ts';
import { observerKinds } from './registry.ts';

/** What docs/reference/observers.md says: every kind with its parameters and signals. Markdown. */
export function observerDocs(topology: Topology): string {
  return [
    '# Observers',
    '',
    '<!-- Made from the schemas in src/observe (observerDocs); CHAOS_UPDATE_DOCS=1 npx mocha test/unit/docs/generated-pages.test.ts writes it. -->',
    '',
    'An observer watches a protocol and sends nothing. It stands under `observe:` by a name of yours, with which its signals',
    'begin. Signals are what `ready`, `when`, `measure` and `expect` ask about; before an observer has heard anything they are',
    'unknown, which is never good. A margin smaller than the resolution of a signal is inconclusive. `chaos list signals FILE`',
    'shows those of a scenario.',
    '',
    ...watchSections(observerKinds, topology),
  ].join('\n');
}

/** A section for each kind: its example, its parameters, and the signals that the example has in the lab. */
export function watchSections(
  kinds: Readonly<Record<string, WatchKind<unknown>>>,
  topology: Topology,
): readonly string[] {
  return Object.values(kinds).flatMap((kind) => [
    `## \`${kind.name}\``,
    '',
    `${kind.about[0]?.toUpperCase() ?? ''}${kind.about.slice(1)}.`,
    '',
    '```yaml',
    kind.example,
    '```',
    '',
    ...parameterTable(kind.schema),
    '',
    'Signals of the example, of those that there are several of the first:',
    '',
    ...markdownTable(
      ['signal', 'value', 'better', 'resolution', 'what it says'],
      signalsOf(kind, topology).map((signal) => [
        `\`${signal.path}\``,
        valueOf(signal),
        betterText(kind.better[signalName(signal.path)], signal),
        formatQuantity({ dimension: 'duration', value: signal.resolutionNs }),
        signal.about,
      ]),
    ),
    '',
  ]);
}

function betterText(direction: Direction | undefined, { valueType }: SignalSpec): string {
  if (direction === undefined || direction === 'depends') return 'depends';
  if (direction === 'one') return 'exactly 1';
  if (typeof direction === 'string') {
    return valueType === 'boolean' ? `\`${String(direction === 'higher')}\`` : direction;
  }
  const quoted = (states: readonly string[]): string => states.map((one) => `\`${one}\``).join(' ');
  return 'good' in direction ? quoted(direction.good) : `not ${quoted(direction.bad)}`;
}

/** Of signals that differ only in the node, port or link that they are about, one. */
function signalsOf(kind: WatchKind<unknown>, topology: Topology): readonly SignalSpec[] {
  const entries = load(kind.example) as Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  const [[id, entry] = ['', {}]] = Object.entries(entries);
  const { ok: _, ...params } = entry[kind.name] as Readonly<Record<string, unknown>>;
  const ends = topology.links.flatMap(({ a, b }) => [a, b]);
  const names = [
    ...ends.map(endpointName),
    ...topology.links.map((link) => link.id),
    ...topology.nodes.map((node) => node.name),
    ...ends.map((end) => end.interface),
  ].sort((a, b) => b.length - a.length);
  const found = new Map<string, SignalSpec>();
  for (const signal of kind.signals(id, kind.schema.parse(params), topology)) {
    const own = signal.path.slice(id.length);
    const like = names.reduce((text, name) => text.replaceAll(name, '*'), own);
    if (!found.has(like)) found.set(like, signal);
  }
  return [...found.values()];
}

function valueOf({ valueType, unit, states, format }: SignalSpec): string {
  if (format !== undefined) return format === 'free-text' ? 'any text' : format.about;
  if (states !== undefined) return states.map((state) => `\`${state}\``).join(' ');
  if (valueType === 'boolean') return '`true` `false`';
  return unit === '' ? valueType : `${valueType}, ${unit}`;
}
