import { unique } from '../../../base/collections/lists.ts';
import { instancePath } from '../../../plugins/observe/signal-path.ts';
import { findConnectedPairs } from '../../../plugins/observe/topology-queries.ts';
import { getRouterNodes } from '../../../plugins/observe/clients/router-nodes.ts';
import type { YamlSection } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import type { Indicator } from './indicators.ts';
import type { LabElement, LabMatch } from './match-labs.ts';
import type { RouteDifference } from './route-changes.ts';
import { toAddressObserver } from './service-indicators.ts';
import { SESSIONS } from './sessions.ts';
import { listHolders, SURVEY_OBSERVERS, type LabSurvey } from './survey.ts';

export interface SurveyedLabs {
  readonly surveys: Readonly<Record<Side, LabSurvey>>;
  readonly match: LabMatch;
  readonly routeDifferences: readonly RouteDifference[];
  readonly virtualAddresses: readonly string[];
}

/** The limit of the `routes` observer. */
const MAX_PREFIXES = 100;
const COMMON = { type: 'service', nodes: [], resolutionMs: 1000 } as const;

/**
 * Lists the indicators that a review follows only without failures: roles, and the sessions, replicas and routes in
 * which the two surveys differ.
 */
export function listSteadyIndicators(labs: SurveyedLabs, side: Side): readonly Indicator[] {
  return [
    ...listSessions(labs, side),
    ...listReplication(labs),
    ...listLostRoutes(labs, side),
    ...listRoles(labs, side),
  ];
}

function listSessions({ surveys, match }: SurveyedLabs, side: Side): readonly Indicator[] {
  const nodes = new Map(match.nodes.map((node) => [node.names.new, node]));
  const { topology } = surveys.new;
  const pairs = findConnectedPairs(getRouterNodes(undefined, topology), topology)
    .filter(([from, to]) => from < to)
    .map(([from, to]) => [nodes.get(from), nodes.get(to)] as const);
  return SESSIONS.flatMap((session): readonly Indicator[] => {
    const { id, name, plural, up, count } = session;
    const observe = session.observe();
    const changed = pairs.flatMap(([from, to]) => {
      const getSignal = (of: Side): string => instancePath(`${id}.state`, from?.names[of] ?? '', to?.names[of] ?? '');
      const isUp = (of: Side): boolean => up.some((state) => state === surveys[of].signals.get(getSignal(of)));
      const isObserved = surveys.old.signals.has(getSignal('old')) && surveys.new.signals.has(getSignal('new'));
      if (!isObserved || isUp('old') === isUp('new')) return [];
      const subject = `the ${name} between ${from?.name} and ${to?.name}`;
      return {
        ...COMMON,
        subject,
        problem: 'down',
        signal: getSignal(side),
        comparison: `in ${JSON.stringify(up)}`,
        observe,
      };
    });
    // Sessions between loopback addresses, or through a tunnel, have no signal of their own.
    return changed.length > 0 ? changed : expectSameCount({ surveys, match }, count, plural, observe);
  });
}

function listReplication(labs: SurveyedLabs): readonly Indicator[] {
  const { cluster } = SURVEY_OBSERVERS;
  const members = expectSameCount(labs, 'cluster.quorate', 'cluster members with quorum', { cluster });
  const signal = 'database.in-sync';
  const [before, after] = [labs.surveys.old.signals.get(signal), labs.surveys.new.signals.get(signal)];
  if (before === undefined || after === undefined || (before === true) === (after === true)) return members;
  const replica = { subject: 'a database replica', problem: 'out of sync' };
  // The service indicators provide the observer.
  return [...members, { ...COMMON, ...replica, signal }];
}

/** Returns an indicator if a count has fallen, although nothing was removed from the lab. */
function expectSameCount(
  { surveys, match }: Pick<SurveyedLabs, 'surveys' | 'match'>,
  signal: string,
  things: string,
  observe: YamlSection,
): readonly Indicator[] {
  const [before, after] = [surveys.old.signals.get(signal), surveys.new.signals.get(signal)];
  const hasFewer = typeof before === 'number' && typeof after === 'number' && after < before;
  if (!hasFewer || [...match.nodes, ...match.links].some(({ names }) => names.new === undefined)) return [];
  const subject = `the number of ${things}`;
  return [{ ...COMMON, subject, problem: `below ${before}`, signal, comparison: `>= ${before}`, observe }];
}

function listLostRoutes({ routeDifferences }: SurveyedLabs, side: Side): readonly Indicator[] {
  const all = routeDifferences.filter((route) => route.new.length === 0);
  const prefixes = unique(all.map(({ prefix }) => prefix)).slice(0, MAX_PREFIXES);
  const lost = all.filter(({ prefix }) => prefixes.includes(prefix));
  const observe = { fib: { routes: { nodes: unique(lost.map(({ node }) => node.names[side])), prefixes } } };
  return lost.map(({ node, prefix }) => ({
    ...COMMON,
    subject: `the route from ${node.name} to ${prefix}`,
    problem: 'missing',
    signal: instancePath('fib.via', node.names[side] ?? '', prefix),
    comparison: '!= "none"',
    observe,
  }));
}

function listRoles({ surveys, match, virtualAddresses }: SurveyedLabs, side: Side): readonly Indicator[] {
  const findNode = (name: unknown): LabElement | undefined =>
    match.nodes.find(({ names }) => names.new === name && names.old !== undefined);
  const toRole = (node: LabElement, signal: string): Omit<Indicator, 'subject' | 'problem'> => ({
    ...COMMON,
    type: 'role',
    signal,
    comparison: `!= ${JSON.stringify(node.names[side] ?? '')}`,
  });
  const masters = virtualAddresses.flatMap((address, index) => {
    const senders = surveys.new.vrrpGroups.filter(({ addresses }) => addresses.includes(address));
    return unique([...senders.map(({ node }) => node), ...listHolders(surveys.new, address)])
      .flatMap((name) => findNode(name) ?? [])
      .map((node) => ({
        ...toRole(node, `vip${index + 1}.holder`),
        subject: `address ${address}`,
        problem: `on ${node.name}`,
        observe: toAddressObserver(address, index),
      }));
  });
  const hasTrees = surveys.old.runsSpanningTree && surveys.new.runsSpanningTree;
  const root =
    hasTrees && surveys.old.signals.has('tree.root') ? findNode(surveys.new.signals.get('tree.root')) : undefined;
  if (root === undefined) return masters;
  const observe = { tree: SURVEY_OBSERVERS.tree };
  return [...masters, { ...toRole(root, 'tree.root'), subject: 'the root bridge', problem: root.name, observe }];
}
