import { maxOf, unique } from '../../../base/collections/lists.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import type { DiagramSignal } from '../../../plugins/observe/diagram-signals.ts';
import { getSignalOwner } from '../../check/log/signal-history.ts';
import type { ChainSource } from '../chain/chain-source.ts';
import { toMs } from '../format-values.ts';
import { collectOverlayDefinitions } from '../html/network/signal-overlays.ts';
import type { PageLine } from '../html/page-data.ts';
import type { Report } from '../report.ts';
import type { ConditionState } from '../../../model/events/step-events.ts';

const MAX_LOG_LINES = 4;
const PROBLEM_WORD =
  /\b(?:error|fatal|panic|fail(?:ed|ure)?|bad|invalid|mismatch|refused|denied|rejected|unable|cannot|can't|could not)\b/iu;

/** Returns the `ready` conditions at the end of the wait, or undefined if the lab became ready or may still do so. */
export function findFinalConditions({
  events,
  context: { times },
}: ChainSource): readonly ConditionState[] | undefined {
  if (times.ready || !times.hasEnd) return undefined;
  // A lab that could not be started has no conditions.
  return events.findLast((event) => event.type === 'never-ready')?.conditions ?? [];
}

/**
 * Selects the nodes and the log lines that explain why a lab did not become ready. All outputs show this selection. If the
 * engine has found the cause in a log, its lines are the selection. Otherwise, the logs are searched for error words.
 */
export function explainNotReady(source: ChainSource, readLog: () => readonly PageLine[]): Report['notReady'] {
  const conditions = findFinalConditions(source);
  if (conditions === undefined) return undefined;
  const { plan } = source.run;
  const definitions = collectOverlayDefinitions(plan);
  const nodes = findUnreadyNodes(conditions, definitions, plan);
  const diagnosed = selectEvents(source.events, 'never-ready').flatMap(({ t, logLines = [] }) =>
    logLines.map((text) => ({ atMs: toMs(t), text })),
  );
  if (diagnosed.length > 0) return { nodes: [...nodes], logLines: diagnosed };
  // The reason for the result already quotes the log of a daemon that has exited.
  const quoted = [source.result.reason, ...source.result.details].join('\n');
  const current = dropOutdatedLines(readLog(), source.events, definitions, plan);
  const lines = selectLogLines(current, nodes).filter(({ text }) => !quoted.includes(text.replace(/^.*?: /u, '')));
  return { nodes: [...nodes], logLines: lines.map(({ t, text }) => ({ atMs: t, text })) };
}

/**
 * Returns the nodes that kept a lab from becoming ready. These are the nodes that an unmet condition names. For a summary
 * such as `bgp.established`, they are the observed nodes that its explanation names, or else all of them. The two ends of a
 * probe count only if no observer points at a node, because a probe also fails for faults elsewhere.
 */
export function findUnreadyNodes(
  conditions: readonly ConditionState[],
  definitions: readonly DiagramSignal[],
  { topology, probes }: Pick<Plan, 'topology' | 'probes'>,
): readonly string[] {
  const nodes = new Set(topology.nodes.map(({ name }) => name));
  const splitWords = (text: string): readonly string[] => text.split(/[^\w-]+/u);
  const isProbe = (path: string): boolean => probes.some(({ id }) => id === getSignalOwner(path));
  const findNodes = (path: string, reasons: readonly string[]): readonly string[] => {
    // The ID of the observer and the name of the signal may also be the name of a node.
    const named = splitWords(path.slice(getSignalOwner(path).length).replace(/\.[\w-]+(?=\[|$)/u, '')).filter((word) =>
      nodes.has(word),
    );
    if (named.length > 0) return named;
    const own = definitions.filter(({ signal }) => getSignalOwner(signal) === getSignalOwner(path));
    const observed = own.flatMap(({ at }) => (at.type === 'link' ? [] : 'from' in at ? at.from : at.node));
    const words = new Set(reasons.flatMap(splitWords));
    if (isProbe(path)) {
      // The explanation names the target if the scenario gives only its address.
      const targets = own.flatMap(({ at }) => (at.type === 'flow' ? (at.to ?? []) : []));
      return [...observed, ...targets, ...words].filter((name) => nodes.has(name));
    }
    const explained = observed.filter((node) => words.has(node));
    return explained.length > 0 ? explained : observed;
  };
  const unmet = conditions
    .filter(({ value }) => value !== true)
    .flatMap(({ signals, because = [] }) =>
      Object.keys(signals).map((path) => ({ path, found: findNodes(path, because) })),
    );
  const byObservers = unmet.flatMap(({ path, found }) => (isProbe(path) ? [] : found));
  return unique(byObservers.length > 0 ? byObservers : unmet.flatMap(({ found }) => found));
}

/**
 * Removes the lines that the run has shown to be harmless: those that a routing daemon logged before all its sessions were
 * up. If chaos has found the cause, it also removes the first half of the wait, as the search for the cause does.
 */
export function dropOutdatedLines(
  lines: readonly PageLine[],
  events: readonly RunEvent[],
  definitions: readonly DiagramSignal[],
  { observers, ready }: Pick<Plan, 'observers' | 'ready'>,
): readonly PageLine[] {
  const hasCause = selectEvents(events, 'never-ready').some(({ causes = [] }) => causes.length > 0);
  const fromNs = hasCause ? -ready.withinNs / 2 : -Infinity;
  const lastChanges = new Map(selectEvents(events, 'signal').map((event) => [event.signal, event]));
  const sessions = definitions.flatMap(({ signal, at, as }) => {
    const change = lastChanges.get(signal);
    const look = as[String(change?.value)]?.look;
    const kind = observers.find(({ id }) => id === getSignalOwner(signal))?.kind;
    if (at.type !== 'neighbours' || change === undefined || look === undefined) return [];
    // Like the time of a log line, `t` is the time at which chaos saw the change.
    return { node: at.from, kind, upNs: look === 'good' ? change.t : undefined };
  });
  const sessionsByNode = Map.groupBy(sessions, ({ node }) => node);
  return lines.filter(({ t, node = '', text }) => {
    // FRR has one daemon for each protocol, such as bgpd. BIRD has one for all.
    const own = (sessionsByNode.get(node) ?? []).filter(({ kind }) =>
      [kind, 'bird'].some((daemon) => text.startsWith(`${node} ${daemon}`)),
    );
    const upTimesNs = own.flatMap(({ upNs }) => upNs ?? []);
    return t * 1e6 > maxOf([fromNs, ...(upTimesNs.length === own.length ? upTimesNs : [])]);
  });
}

/**
 * Returns the latest log lines that report a problem, without repetitions. A daemon retries a failing step until the end,
 * while the harmless errors of its start are old.
 * @param nodes the nodes to quote, or none for all nodes
 */
export function selectLogLines(lines: readonly PageLine[], nodes: readonly string[]): readonly PageLine[] {
  const problems = lines.filter(
    ({ node = '', text }) => (nodes.length === 0 || nodes.includes(node)) && PROBLEM_WORD.test(text),
  );
  const latest = new Map<string, PageLine>();
  for (const line of problems.toSorted((a, b) => a.t - b.t).reverse()) {
    const key = `${line.node} ${line.text.replace(/\d+/gu, '')}`;
    if (!latest.has(key)) latest.set(key, line);
    if (latest.size === MAX_LOG_LINES) break;
  }
  return [...latest.values()].toReversed();
}
