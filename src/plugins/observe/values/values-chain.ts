import { formatSignalValue } from '../../../model/signal/format-signal-value.ts';
import type { ChainEvent, ChainLog } from '../chain.ts';
import { describeValues, getValueType, isNumericType } from './declared-signal.ts';
import { RESPONDS, type ValuesParams } from './values-schema.ts';

/** A number that changes more often than this, such as a request counter, would displace all other events. */
const MAX_NUMBER_CHANGES = 3;

/** Lists the changes of each node's values, for the chain of events in a report. */
export function valuesChain(log: ChainLog, { nodes, signals }: ValuesParams): readonly ChainEvent[] {
  return nodes.flatMap((node) => [
    ...log.changes(
      `${node}.${RESPONDS}`,
      ({ to }) => `${node} ${to === true ? 'responded again' : 'stopped responding'}`,
    ),
    ...Object.entries(signals).flatMap(([name, signal]) => {
      const { valueType } = describeValues(signal);
      const events = log.changes(`${node}.${name}`, ({ from, to }) => {
        return `${node}: ${name} changed from ${formatSignalValue(from, valueType)} to ${formatSignalValue(to, valueType)}`;
      });
      return isNumericType(getValueType(signal)) && events.length > MAX_NUMBER_CHANGES ? [] : events;
    }),
  ]);
}
