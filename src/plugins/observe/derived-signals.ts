import type { Expression } from '../../model/signal/expression.ts';
import type { ChainEvent, ChainLog } from './chain.ts';
import type { DiagramSignal } from './diagram-signals.ts';
import type { SignalSpec } from './observer.ts';
import { getSignalName } from './signal-preference.ts';

/** A signal that a scenario computes from other signals, under an observer's `derived` key. */
export interface DerivedSignalSpec extends SignalSpec {
  readonly definition: Expression;
}

/** Labels the node that a `which` call selects with the name of the derived signal. */
export function getDerivedDiagramSignals({ path, definition }: DerivedSignalSpec): readonly DiagramSignal[] {
  if (definition.type !== 'aggregate' || definition.function !== 'which') return [];
  return definition.members.map(({ name: node }) => ({
    signal: path,
    at: { type: 'node', node },
    as: { [node]: { say: getSignalName(path), look: 'lead' } },
  }));
}

/** Lists the changes of conditions, states and node counts. Other numbers may change with every poll. */
export function buildDerivedChain(log: ChainLog, signals: readonly DerivedSignalSpec[]): readonly ChainEvent[] {
  return signals
    .filter(
      ({ valueType, definition }) =>
        valueType === 'boolean' ||
        valueType === 'state' ||
        (definition.type === 'aggregate' && definition.function === 'count'),
    )
    .flatMap(({ path }) =>
      log.changes(getSignalName(path), ({ keys, from, to }) =>
        keys[0] === '' ? `${getSignalName(path)} changed from ${String(from)} to ${String(to)}` : undefined,
      ),
    );
}
