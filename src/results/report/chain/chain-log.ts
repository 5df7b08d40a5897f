import { getSignalValueAt, type SignalHistory } from '../../check/log/signal-history.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import type { ChainEvent, ChainLog, SignalChange } from '../../../plugins/observe/chain.ts';
import { ROUTING_RESOLUTION_NS } from '../../../plugins/observe/time-resolution.ts';
import { findPreviousSampleNs } from '../sections/sample-times.ts';
import type { ChainSource } from './chain-source.ts';
import { findLostFrames } from './lost-frames.ts';
import type { RoutingProtocol } from '../../../model/events/routing-protocols.ts';
import { findLastIndexAtOrBefore } from '../../../base/collections/partition-point.ts';

/**
 * Creates the API through which an observer or probe plug-in looks up signal changes and lost frames in a time span.
 * The plug-in uses it to contribute to the chain of events that explains a failed check.
 */
export function createChainLog(id: string, span: TimeSpan, source: ChainSource): ChainLog {
  const { histories } = source.context;
  return {
    changes: (name, describeChange) =>
      [...histories.values()].flatMap((history) => {
        const keys = parseSignalKeys(history.name, `${id}.${name}`);
        if (keys === undefined) return [];
        return [...iterateKnownChanges(history, span)].flatMap(({ from, to, atNs, earliestNs }) => {
          const getRelated = (other: string): SignalValue => {
            const related = histories.get(history.name.replace(`${id}.${name}`, () => `${id}.${other}`));
            return related === undefined ? null : getSignalValueAt(related, atNs);
          };
          const text = describeChange({ keys, from, to, getRelated });
          if (text === undefined) return [];
          if (earliestNs < atNs) return [{ atNs, text: `${text} after a gap in the data`, earliestNs }];
          return [{ atNs, text, earliestNs: findPreviousSampleNs(history.name, atNs, source.context) }];
        });
      }),
    hiddenNeighborChanges: (protocol, upState) => findHiddenNeighborChanges(id, protocol, upState, span, source),
    losses: (protocol, name) => findLostFrames(protocol, name, span, source),
  };
}

function findHiddenNeighborChanges(
  id: string,
  protocol: RoutingProtocol,
  upState: string,
  span: TimeSpan,
  { events, context }: ChainSource,
): readonly ChainEvent[] {
  const messages = selectEvents(events, 'routing-step').filter(
    (event) => event.stage === 'detected' && event.protocol === protocol,
  );
  const states = Map.groupBy([...context.histories.values()], ({ name }) => parseSignalKeys(name, `${id}.state`)?.[0]);
  return [...Map.groupBy(messages, ({ node }) => node)].flatMap(([node, own]) => {
    if (!states.has(node)) return [];
    const shown = (states.get(node) ?? [])
      .flatMap((history) => [...iterateKnownChanges(history, span)])
      .filter(({ from, to }) => from === upState || to === upState);
    const inSpan = own.filter(({ since }) => since >= span.fromNs && since <= span.toNs);
    // A message names an address and not a node, so it is matched to a signal change by its time.
    const isHidden = ({ since: atNs }: { readonly since: number }): boolean => {
      const isNear = (ns: number): boolean => Math.abs(ns - atNs) <= ROUTING_RESOLUTION_NS;
      return inSpan.filter(({ since }) => isNear(since)).length > shown.filter((each) => isNear(each.atNs)).length;
    };
    return inSpan.filter(isHidden).map(({ since, what }) => ({ atNs: since, text: `${node}: ${what}`, nodes: [node] }));
  });
}

/**
 * Returns the keys in brackets of a signal name, such as `r1` and `r2` in `name["r1","r2"]`. Returns undefined if the
 * name without its keys is not `path`.
 */
function parseSignalKeys(signal: string, path: string): SignalChange['keys'] | undefined {
  if (signal !== path && !signal.startsWith(`${path}[`)) return undefined;
  const [, first = '', , second = ''] = signal.split('"');
  return [first, second];
}

interface KnownChange extends Pick<SignalChange, 'from' | 'to'> {
  readonly atNs: number;
  /**
   * The earliest time at which the change may have happened. It is before `atNs` if the signal was unknown just before
   * the change.
   */
  readonly earliestNs: number;
}

/** Yields the changes between known values. Returning from unknown to the same value is not a change. */
function* iterateKnownChanges({ fromNs, values }: SignalHistory, span: TimeSpan): Generator<KnownChange> {
  const lastIndex = findLastIndexAtOrBefore(fromNs, span.toNs);
  for (let i = findLastIndexAtOrBefore(fromNs, span.fromNs - 1) + 1; i <= lastIndex; i++) {
    const previousIndex = values[i - 1] === null ? i - 2 : i - 1;
    const [from = null, to = null] = [values[previousIndex], values[i]];
    if (from === null || to === null || from === to) continue;
    yield { from, to, atNs: fromNs[i]!, earliestNs: fromNs[previousIndex + 1]! };
  }
}
