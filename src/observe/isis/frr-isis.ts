import {
  MS,
  SECONDS,
  textTimer,
  type Change,
  type FrrDialect,
  type TimerRule,
} from '../ask/dialect.ts';
import type { IsisAdjacency } from './isis-reducer.ts';
import type { AdjacencyState } from './isis.ts';

/** ' r2   eth1   3  Up   29   2020.2020.2020'; columns that are full run into each other */
const ROW =
  /^ +(\S+) +(\S+?) *([0-3]) +(Up|Initializing|Down|Unknown) .*?((?:[\da-f]{4}\.?){3}) *$/;
const HEADING = /^(?:Area .*:| *System Id .*|\s*|.*[Nn]ot enabled.*)$/;
/** six spaces, for the MAC address of a point-to-point neighbour */
const NO_SNPA = '2020.2020.2020';

/** The answer to `show isis vrf all neighbor`. Its JSON form has only one neighbour for each interface in FRR 8. */
function parseIsisAdjacencies(text: string): readonly IsisAdjacency[] | undefined {
  const rows = text
    .split('\n')
    .filter((line) => !HEADING.test(line))
    .map((line) => ROW.exec(line));
  if (!rows.every((row) => row !== null)) return undefined;
  return rows.map(([, system = '', name = '', level = '', state, snpa = '']) => ({
    name: snpa === NO_SNPA ? name : `${name} ${level} ${snpa}`,
    system,
    interface: name,
    state: state === 'Up' ? 'up' : state === 'Initializing' ? 'initializing' : 'none',
    ...(snpa !== NO_SNPA && { lan: { level: Number(level), mac: snpa.match(/\w\w/g)!.join(':') } }),
  }));
}

/** enum isis_adj_state: unknown, initializing, up, down */
const STATES: readonly AdjacencyState[] = ['none', 'initializing', 'up', 'none'];
const STATE_LINE = /^ISIS-Adj \(.*\): Adjacency state change (\d)->(\d): (.*)/;
/** isisd drops the adjacencies of the circuit without a line for each */
const CIRCUIT_DOWN_LINE = /^CSM_EVENT for \S+: (?:IF_DOWN_FROM_Z|ISIS_DISABLE)/;

/** Lines name the neighbour only with `log-adjacency-changes`, which is configuration. */
function changeOf(line: string): Change<IsisAdjacency> | undefined {
  if (CIRCUIT_DOWN_LINE.test(line)) return { from: 'up', to: 'none', reason: 'interface down' };
  const [, from, to, reason] = STATE_LINE.exec(line) ?? [];
  if (reason === undefined) return undefined;
  return { from: STATES[Number(from)] ?? 'none', to: STATES[Number(to)] ?? 'none', reason };
}

/** Only the configuration shows it, and leaves out the default. */
const DEFAULT_LSP_GENERATION_NS = 30 * SECONDS;
const configured = textTimer(
  'LSP generation',
  /^ lsp-.*gen-interval (?:level-\d )?(\d+)/gm,
  SECONDS,
);
const lspGeneration: TimerRule = {
  ...configured,
  readNs(text) {
    const values = configured.readNs(text);
    return values.length === 0 && /^router isis/m.test(text) ? [DEFAULT_LSP_GENERATION_NS] : values;
  },
};

export const isisd: FrrDialect<IsisAdjacency> = {
  daemon: 'isisd',
  protocol: 'isis',
  table: {
    debugs: ['debug isis adj-packets', 'debug isis events'],
    command: 'show isis vrf all neighbor',
    up: 'up',
    parse: parseIsisAdjacencies,
    keyOf: ({ name }) => name,
    nameOf: (row) =>
      `${row.lan ? `level-${row.lan.level} ` : ''}neighbour ${row.system} on ${row.interface}`,
    reader: () => changeOf,
  },
  stepDebugs: ['debug isis spf-events'],
  steps: [
    {
      stage: 'flooded',
      line: /^ISIS-SPF \(.*\) L(\d) SPF schedule called.* Caller: lsp_/,
      what: ([, level = '']) => `a level-${level} LSP changed`,
    },
    {
      stage: 'computed',
      line: /^ISIS-SPF \(.*\) L(\d) SPF needed/,
      what: ([, level = '']) => `level-${level} SPF ran`,
    },
  ],
  timers: {
    'show isis interface detail': [
      textTimer('hello', /Hello interval: (\d+)/g, SECONDS),
      textTimer('hold', /Hello interval: (\d+), Holddown count: (\d+)/g, SECONDS),
    ],
    'show isis summary': [textTimer('SPF interval', /minimum interval +: (\d+)$/gm, SECONDS)],
    'write terminal': [
      lspGeneration,
      textTimer('SPF delay', /^ spf-delay-ietf init-delay (\d+)/gm, MS),
    ],
  },
};
