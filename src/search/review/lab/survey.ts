import { listRoutingTimers, type RoutingTimer } from '../../../results/check/log/routing-timers.ts';
import {
  buildSignalHistories,
  withoutAbsences,
  type SignalHistory,
} from '../../../results/check/log/signal-history.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import type { InventoryEvent } from '../../../model/events/routing-events.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import {
  getSettingsIgnoredBy,
  mergeEqualNotices,
  type IgnoredSetting,
  type Topology,
} from '../../../model/topology/topology.ts';
import { EQUAL_PATHS_KEY } from '../../../plugins/probe/flows/flows.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import { ROUTE_TABLE } from '../../../base/net/route.ts';
import { findObserverKind } from '../../../plugins/observe/registry.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import type { ReviewRun, ReviewRunner, ScenarioDraft, YamlSection } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import { listVrrpGroups, type SurveyedVrrpGroup } from './floating-addresses.ts';
import { SESSIONS } from './sessions.ts';

/** The state of a lab without failures. */
export interface LabSurvey {
  readonly topology: Topology;
  readonly addresses: ReadonlyMap<string, NonNullable<InventoryEvent['addresses']>>;
  /** The next hops in each node's main routing table, by prefix. */
  readonly routes: ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;
  /** The MTUs of each node's interfaces, except the management interface. */
  readonly mtus: ReadonlyMap<string, ReadonlyMap<string, number>>;
  readonly lowerLayers: ReadonlyMap<string, NonNullable<InventoryEvent['lowerLayers']>>;
  readonly vrrpGroups: readonly SurveyedVrrpGroup[];
  /** The last value of each signal of `SURVEY_OBSERVERS`. */
  readonly signals: ReadonlyMap<string, SignalValue>;
  readonly timers: readonly RoutingTimer[];
  readonly runsSpanningTree: boolean;
  /** The time until all nodes had started and run their commands. */
  readonly setupMs: number;
  /** The time from then until the last change. */
  readonly settledMs: number;
  /** The notices of the run. Each ignored setting is listed for each of its nodes. */
  readonly notices: readonly LabNotice[];
  readonly versions: Readonly<Record<string, string>>;
  readonly chaosVersion: string | undefined;
}

export type LabNotice = Pick<Extract<RunEvent, { type: 'notice' }>, 'node' | 'key' | 'message'>;

/** A lab that cannot be reviewed. It is a finding if its run fails, if it does not start, or if it never settles. */
export interface UnreadyLab {
  readonly reason: string;
  readonly details: readonly string[];
  readonly isFinding: boolean;
  readonly reportFile: string;
  /** The state that the lab reached anyway, if it started. */
  readonly survey?: LabSurvey | undefined;
}

export const STATE_OBSERVER = { state: { inventory: {} } } as const;

/** The observers that a survey uses if they apply to the lab. */
export const SURVEY_OBSERVERS = {
  ...Object.fromEntries(SESSIONS.flatMap(({ observe }) => Object.entries(observe()))),
  tree: { stp: {} },
  cluster: { quorum: {} },
  database: { replication: {} },
} as const;

/** A lab has settled if nothing changes in the second half of a survey. A slow lab gets a second, longer survey. */
const SURVEY_MS = [250_000, 1_200_000];
const SETTLING_SIGNAL = /^\w+\.(?:state\[|root$|majorities$|primaries$)/u;

/** Runs a lab without failures, to learn its addresses, routes and protocols, and how long it takes to start. */
export async function surveyLab(
  runner: ReviewRunner,
  side: Side,
  topology: Topology,
  seed: number,
  keptRunName = `${side}-startup`,
): Promise<LabSurvey | UnreadyLab> {
  for (const durationMs of SURVEY_MS) {
    const result = await runner.run(side, draftSurvey(topology, durationMs, seed), (run) => {
      const { verdict } = run.report;
      const reject = (reason: string, isFinding: boolean): UnreadyLab => ({
        reason,
        details: verdict.details,
        isFinding,
        reportFile: run.keep(keptRunName),
        survey: run.events.some(({ type }) => type === 'ready') ? readSurvey(run, topology) : undefined,
      });
      if (verdict.outcome !== 'pass')
        return reject(verdict.judgement, verdict.outcome === 'fail' || hasFailedToStart(run));
      const { lastChange, ...survey } = readSurvey(run, topology);
      if (survey.settledMs <= durationMs / 2) return survey;
      if (durationMs !== SURVEY_MS.at(-1)) return undefined;
      return reject(`${lastChange} still changed ${formatMs(survey.settledMs)} after the start`, true);
    });
    if (result !== undefined) return result;
  }
  throw new RangeError('no survey was run');
}

/** Returns true if the lab's own programs kept it from starting. Other problems can be those of the machine or of chaos. */
function hasFailedToStart({ report, events }: ReviewRun): boolean {
  return (
    report.run.endReason === 'never-ready' ||
    events.some((event) => event.type === 'service-exited' && event.t <= 0 && event.code !== 0 && !event.willRestart)
  );
}

function draftSurvey(topology: Topology, durationMs: number, seed: number): ScenarioDraft {
  const observers = Object.entries(SURVEY_OBSERVERS).filter(([, observer]) => appliesTo(observer, topology));
  // The `routes` observer makes the daemons report their timers. One prefix from one node keeps it cheap.
  const routes = { routes: { nodes: topology.nodes.slice(0, 1).map(({ name }) => name), prefixes: ['192.0.2.1/32'] } };
  return {
    name: 'startup',
    observe: { ...STATE_OBSERVER, ...Object.fromEntries(observers), ...(appliesTo(routes, topology) && { routes }) },
    recovery: `${durationMs}ms`,
    sweep: { seeds: seed },
  };
}

/** Lists the nodes that have this address, which is given without a prefix length. */
export function listHolders({ addresses }: LabSurvey, address: string): readonly string[] {
  return [...addresses].flatMap(([node, list]) =>
    list.some((each) => toHostAddress(each.address) === address) ? node : [],
  );
}

export function appliesTo(observer: YamlSection, topology: Topology): boolean {
  return Object.entries(observer).every(([name, written]) => {
    const kind = findObserverKind(name);
    return kind !== undefined && kind.validate?.(kind.schema.parse(written), topology) === undefined;
  });
}

function readSurvey({ report, events }: ReviewRun, topology: Topology): LabSurvey & { readonly lastChange: string } {
  const histories = [...buildSignalHistories(withoutAbsences(events), new Set(Object.keys(SURVEY_OBSERVERS))).values()];
  const inventory = events.filter((event) => event.type === 'inventory');
  const changes = [
    ...inventory.map(({ t, node }) => ({ t, what: `the addresses or routes of ${node}` })),
    ...histories
      .filter(({ name }) => SETTLING_SIGNAL.test(name))
      .map((history) => ({ t: findLastChangeNs(history), what: history.name })),
  ];
  const lastNs = Math.max(0, maxOf(changes.map(({ t }) => t)));
  return {
    topology,
    ...replayInventory(inventory),
    mtus: readMtus(inventory, topology),
    lowerLayers: new Map(inventory.flatMap(({ node, lowerLayers }) => (lowerLayers ? [[node, lowerLayers]] : []))),
    vrrpGroups: listVrrpGroups(inventory),
    signals: new Map(histories.map(({ name, values }) => [name, values.at(-1) ?? null])),
    timers: listRoutingTimers(events),
    runsSpanningTree: events.some((event) => event.type === 'frame' && event.protocol === 'bpdu'),
    setupMs: Math.max(0, -(events[0]?.t ?? 0) / NS_PER_MS),
    settledMs: lastNs / NS_PER_MS,
    lastChange: changes.find(({ t }) => t === lastNs)?.what ?? 'the lab',
    notices: listNotices(events, getSettingsIgnoredBy(topology, report.run.driver)),
    versions: report.run.versions,
    chaosVersion: report.run.build['chaos'],
  };
}

/** A run merges the equal notices of several nodes, so its text would change with every node that is added or removed. */
function listNotices(events: readonly RunEvent[], ignored: readonly IgnoredSetting[]): readonly LabNotice[] {
  const merged = new Set(mergeEqualNotices(ignored).map(({ message }) => message));
  const others = events
    .filter((event) => event.type === 'notice')
    .filter(({ key, message }) => key !== EQUAL_PATHS_KEY && !merged.has(message));
  return [...ignored, ...others];
}

/** A session that cannot come up is retried forever. Its moves between states that are not up are therefore no changes. */
function findLastChangeNs({ name, fromNs, values }: SignalHistory): number {
  const upStates = SESSIONS.find(({ id }) => name.startsWith(`${id}.state[`))?.up;
  const isDown = (value: SignalValue | undefined): boolean =>
    typeof value === 'string' && upStates?.every((state) => state !== value) === true;
  return fromNs.findLast((_, i) => !isDown(values[i]) || !isDown(values[i - 1])) ?? 0;
}

export function replayInventory(events: readonly InventoryEvent[]): Pick<LabSurvey, 'addresses' | 'routes'> {
  const addresses = new Map<string, NonNullable<InventoryEvent['addresses']>>();
  const routes = new Map<string, Map<string, readonly string[]>>();
  for (const event of events) {
    if (event.addresses !== undefined) addresses.set(event.node, event.addresses);
    const nodeRoutes = getOrCreate(routes, event.node, () => new Map());
    for (const { table, prefix, via } of event.routes ?? []) {
      if (table !== ROUTE_TABLE.MAIN) continue;
      if (via.length === 0) nodeRoutes.delete(prefix);
      else nodeRoutes.set(prefix, via);
    }
  }
  return { addresses, routes };
}

function readMtus(events: readonly InventoryEvent[], { nodes }: Topology): LabSurvey['mtus'] {
  const latest = new Map(events.flatMap(({ node, mtus }) => (mtus === undefined ? [] : [[node, mtus] as const])));
  return new Map(
    nodes.map(({ name, management }) => {
      const entries = Object.entries(latest.get(name) ?? {});
      return [name, new Map(entries.filter(([device]) => management === undefined || device !== 'eth0'))];
    }),
  );
}
