import { load } from 'js-yaml';
import { markdownTable, parameterTable } from '../scenario/parameter-table.ts';
import type { AskedDose } from '../want/want.ts';
import type { FaultKind } from './fault.ts';
import { faultKinds } from './registry.ts';
import { FRAME_CLASSES } from './wire/frame-class.ts';

/** What docs/reference/faults.md says: every kind with its parameters, from the schemas themselves. Markdown. */
export function faultDocs(): string {
  const kinds = Object.values(faultKinds);
  return [
    '# Faults',
    '',
    '<!-- Made from the schemas in src/fault (faultDocs); CHAOS_UPDATE_DOCS=1 npx mocha test/unit/docs/generated-pages.test.ts writes it. -->',
    '',
    ...INTRODUCTION,
    '',
    ...markdownTable(
      ['kind', 'what happens'],
      kinds.map(({ name, about }) => [`[\`${name}\`](#${name})`, about]),
    ),
    '',
    ...kinds.flatMap((kind) => [...sectionOf(kind), '']),
    ...COMBINED,
    '',
    '## Classes of frames',
    '',
    'What `match:` of `impair` and `protocol:` of `drop` and `refuse` take. A daemon on a port of its own choice is named by its flow:',
    '`flow: { protocol: udp, destination-port: 5500 }`.',
    '',
    ...markdownTable(
      ['class', 'frames'],
      Object.entries(FRAME_CLASSES).map(([name, { about }]) => [`\`${name}\``, about]),
    ),
    '',
  ].join('\n');
}

const INTRODUCTION = [
  'A fault is the key of a step in `timeline:`. Where it acts is said by `link:` (both ends, both ways), `end:` (one end),',
  '`toward:` (one way, to a node, group or end) and, with `end:` only, `direction: in|out`; for faults in nodes by `node:` (a',
  'node, a group, a selector, or a list). How long it lasts is said by the step (`for:`, `until:`, `flap:`). At the end of a',
  'fault on wires nothing is undone by hand: the wires are brought to what the faults that are left want. What a fault does in',
  'a node is written to `undo.ndjson` in the run directory before it is done, and undone from there, last first, whatever',
  'became of the run; what cannot be undone makes the run inconclusive, and in a lab that lives on not clean (exit code 3). Every',
  'quantity may be a parameter, `$name`.',
];

const COMBINED = [
  '## Several at once',
  '',
  '| what | together |',
  '|---|---|',
  '| `black-hole`, `carrier-loss` | until the last of them ends |',
  '| loss, `drop`, `refuse` | one after the other, each counted for itself: losses combine as independent |',
  '| `delay`, `jitter` | delays add; jitters add as independent random variables |',
  '| `duplicate`, `corrupt` | as independent; a frame is copied at most once |',
  '| `rate`, `limit` | the smallest |',
  '| `loss: {gemodel}`, `loss: {state}`, `reorder`, `slot` | one at a time for the same frames: more are refused before anything starts |',
  '| `match:` | a frame of several classes gets what all of them want; at most four classes per direction |',
];

function sectionOf(kind: FaultKind<unknown>): readonly string[] {
  return [
    `## \`${kind.name}\``,
    '',
    kind.about,
    '',
    '```yaml',
    kind.example,
    '```',
    '',
    ...parameterTable(kind.schema),
    '',
    `Where it acts: ${kind.acts === 'wire' ? 'on the wire, unseen by the nodes.' : 'in the node.'} ${measuredBy(kind)}`,
    '',
    `How its effect is known: ${kind.knownBy}.`,
  ];
}

/** What the counters of its example are compared with. */
function measuredBy(kind: FaultKind<unknown>): string {
  const example = load(kind.example) as Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  const own = Object.entries(example[kind.name] ?? {}).filter(
    ([key]) => kind.saysWhere === true || !TARGET_KEYS.includes(key),
  );
  const doses = kind.asks?.(kind.schema.parse(Object.fromEntries(own))) ?? [];
  if (doses.length === 0) return 'Measured (as in the example): read back after the act.';
  const texts = doses.map(({ quantity }) => DOSE_TEXT[quantity]);
  return `Measured (as in the example): ${texts.join('; ')}.`;
}

const TARGET_KEYS: readonly string[] = ['link', 'end', 'node', 'toward', 'direction'];

const DOSE_TEXT: Readonly<Record<AskedDose['quantity'], string>> = {
  cut: 'frames that met it, all of which it dropped',
  carrier: 'the state of the wire’s end, and the frames that were flushed',
  loss: 'frames of the class that met it, and those that it dropped',
  duplicate: 'frames that met it, and those that it copied',
  delay:
    'time stamps of frames where they enter the wire and where they leave it, of a sample; the mean, with its interval',
  jitter: 'the spread of the same',
  rate: 'the distance of frames that had to wait for each other, of a sample',
  sent: 'frames that it sent a second; of them those that the wire took',
  refused: 'packets that it took and that may be answered, and the answers that were sent',
  joined: 'frames that were delivered at the second port',
  impair:
    'frames that passed netem, and those that its loss model dropped; the rest is read back from the kernel',
};
