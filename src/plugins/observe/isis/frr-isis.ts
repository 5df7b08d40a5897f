import { sumBy } from '../../../base/collections/lists.ts';
import { NS_PER_MS, NS_PER_S } from '../../../input/scenario/units.ts';
import {
  createTextTimerRule,
  hasMinUptime,
  parseNeighborState,
  type NeighborStateChange,
  type RoutingTimerRule,
} from '../clients/dialect.ts';
import type { FrrDialect } from '../clients/frr/frr-dialect.ts';
import type { IsisAdjacency } from './isis-reducer.ts';
import type { AdjacencyState } from './isis.ts';
import { ROUTING_PROTOCOLS } from '../../../model/events/routing-protocols.ts';

/** Matches one adjacency: the neighbor's name, and the more deeply indented lines after it. */
const ADJACENCY =
  /^ +(\S+) *\n +Interface: (\S+), Level: (\d), State: (\w+).*\n.* Last: (.*) ago\n(?: {4}.*\n)*? +SNPA: ([\da-f.]{14}).*(?:\n+ {4}.*)*/gm;
const HEADING = /^(?:Area .*:|\s*|.*[Nn]ot enabled.*)$/;
/** Six spaces, which isisd shows as the MAC address of a point-to-point neighbor. */
const NO_SNPA = '2020.2020.2020';

const STATES_BY_NAME: Readonly<Record<string, AdjacencyState>> = {
  Unknown: 'down',
  Down: 'down',
  Initializing: 'initializing',
  Up: 'up',
};

const UNIT_SECONDS: Readonly<Record<string, number>> = { w: 604_800, d: 86_400, h: 3600, m: 60, s: 1 };

/**
 * Parses an uptime such as '1m5s', or '-' for zero, and returns a lower bound. isisd subtracts whole seconds, so its
 * value may be one second too high.
 */
function parseMinUptimeNs(text: string): number | undefined {
  if (!/^(?:-|(?:\d+[wdhms])+)$/.test(text)) return undefined;
  const seconds = sumBy(text.matchAll(/(\d+)(\D)/g), ([, count, unit]) => Number(count) * UNIT_SECONDS[unit!]!);
  return (seconds - 1) * NS_PER_S;
}

/**
 * Parses the response to `show isis vrf all neighbor detail`. The other forms are not usable: in the brief form a long
 * name runs into the next column, and the JSON form of FRR 8 has only one neighbor per interface.
 */
function parseIsisAdjacencies(text: string): readonly IsisAdjacency[] | undefined {
  const rest = text.replace(ADJACENCY, '').split('\n');
  if (!rest.every((line) => HEADING.test(line))) return undefined;
  const rows = [...text.matchAll(ADJACENCY)];
  return rows.map(([, system = '', name = '', level = '', state = '', uptime = '', snpa = '']) => ({
    name: snpa === NO_SNPA ? name : `${name} ${level} ${snpa}`,
    system,
    interface: name,
    uptimeNs: parseMinUptimeNs(uptime),
    state: parseNeighborState(STATES_BY_NAME, state, 'IS-IS'),
    ...(snpa !== NO_SNPA && { lan: { level: Number(level), mac: snpa.match(/\w\w/g)!.join(':') } }),
  }));
}

/** The values of enum isis_adj_state: unknown, initializing, up, down. */
const STATES_BY_NUMBER: readonly AdjacencyState[] = ['down', 'initializing', 'up', 'down'];
const STATE_LINE = /^ISIS-Adj \(.*\): Adjacency state change (\d)->(\d): (.*)/;
/** When a circuit goes down, isisd drops its adjacencies without logging each one. */
const CIRCUIT_DOWN_LINE = /^CSM_EVENT for \S+: (?:IF_DOWN_FROM_Z|ISIS_DISABLE)/;

/**
 * Parses a log line into a change without a key, because the lines name the neighbor only if `log-adjacency-changes` is
 * configured.
 */
function parseLogLine(line: string): NeighborStateChange<IsisAdjacency> | undefined {
  if (CIRCUIT_DOWN_LINE.test(line)) return { from: 'up', to: 'none', reason: 'interface down' };
  const [, from, to, reason] = STATE_LINE.exec(line) ?? [];
  if (reason === undefined) return undefined;
  const state = STATES_BY_NUMBER[Number(to)] ?? 'down';
  // isisd deletes an adjacency that is down.
  return { from: STATES_BY_NUMBER[Number(from)] ?? 'down', to: state === 'down' ? 'none' : state, reason };
}

/**
 * The default LSP generation interval. The interval appears only in the configuration, which omits the default value.
 */
const DEFAULT_LSP_GENERATION_NS = 30 * NS_PER_S;
const configuredLspGenerationRule = createTextTimerRule(
  'LSP generation',
  /^ lsp-.*gen-interval (?:level-\d )?(\d+)/gm,
  NS_PER_S,
);
const lspGenerationRule: RoutingTimerRule = {
  ...configuredLspGenerationRule,
  parseValuesNs(text) {
    const values = configuredLspGenerationRule.parseValuesNs(text);
    return values.length === 0 && /^router isis/m.test(text) ? [DEFAULT_LSP_GENERATION_NS] : values;
  },
};

/** Describes how to query and parse the adjacencies of isisd, the IS-IS daemon of FRR. */
export const frrIsisDialect: FrrDialect<IsisAdjacency> = {
  daemon: ROUTING_PROTOCOLS.isis.frr.daemon,
  protocol: 'isis',
  otherSpeakers: [{ socketPattern: /\/fabricd\.vty$/, name: 'OpenFabric (fabricd)' }],
  table: {
    debugSettings: ['debug isis adj-packets', 'debug isis events'],
    command: 'show isis vrf all neighbor detail',
    up: 'up',
    parse: parseIsisAdjacencies,
    getKey: ({ name }) => name,
    formatName: (row) => `${row.lan ? `level-${row.lan.level} ` : ''}neighbor ${row.system} on ${row.interface}`,
    createLogParser: () => parseLogLine,
    hasStayedUp: hasMinUptime,
    uptimeErrorNs: 2 * NS_PER_S,
    usesWallClock: true,
  },
  stepDebugCommands: ['debug isis spf-events'],
  steps: [
    {
      stage: 'flooded',
      linePattern: /^ISIS-SPF \(.*\) L(\d) SPF schedule called.* Caller: lsp_/,
      describe: ([, level = '']) => `a level-${level} LSP changed`,
    },
    {
      stage: 'computed',
      linePattern: /^ISIS-SPF \(.*\) L(\d) SPF needed/,
      describe: ([, level = '']) => `level-${level} SPF ran`,
    },
  ],
  timers: {
    'show isis interface detail': [
      createTextTimerRule('hello', /Hello interval: (\d+)/g, NS_PER_S),
      createTextTimerRule('hold', /Hello interval: (\d+), Holddown count: (\d+)/g, NS_PER_S),
    ],
    'show isis summary': [createTextTimerRule('SPF interval', /minimum interval +: (\d+)$/gm, NS_PER_S)],
    'write terminal': [
      lspGenerationRule,
      createTextTimerRule('SPF delay', /^ spf-delay-ietf init-delay (\d+)/gm, NS_PER_MS),
    ],
  },
};
