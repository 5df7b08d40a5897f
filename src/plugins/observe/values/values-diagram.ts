import type { DiagramSignal, DiagramSignalState } from '../diagram-signals.ts';
import { getValueType, listStates, type DeclaredSignal } from './declared-signal.ts';
import { getValuePath, RESPONDS, type ValuesParams } from './values-schema.ts';

/** Draws states and booleans on their nodes, and marks nodes that do not respond. */
export function getValuesDiagramSignals(id: string, { nodes, signals }: ValuesParams): readonly DiagramSignal[] {
  const drawn = Object.entries(signals)
    .map(([name, signal]) => ({ name, as: getLabels(name, signal), isExclusive: signal.lead !== undefined }))
    .filter(({ as }) => Object.keys(as).length > 0);
  return nodes.flatMap((node): readonly DiagramSignal[] => {
    const at = { type: 'node', node } as const;
    return [
      { signal: getValuePath(id, node, RESPONDS), at, as: { false: { say: 'no response', look: 'bad' } } },
      ...drawn.map(({ name, as, isExclusive }) => ({
        signal: getValuePath(id, node, name),
        at,
        as,
        ...(isExclusive && { sole: `${id}.${name}` }),
      })),
    ];
  });
}

function getLabels(name: string, signal: DeclaredSignal): DiagramSignal['as'] {
  const { lead, bad = [], better } = signal;
  if (getValueType(signal) === 'boolean') {
    if (lead !== undefined) return { true: { say: name, look: 'lead' } };
    if (better === 'higher') return { false: { say: `not ${name}`, look: 'bad' } };
    return { true: { say: name, look: better === 'lower' ? 'bad' : 'good' } };
  }
  const toLabel = (state: string): DiagramSignalState => {
    if (state === lead) return { say: state, look: 'lead' };
    return { say: state, look: bad.includes(state) ? 'bad' : 'good' };
  };
  return Object.fromEntries(listStates(signal).map((state) => [state, toLabel(state)]));
}
