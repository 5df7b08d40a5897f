import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import { mapValues } from '../../../base/collections/map-values.ts';
import type { ObserverKind } from '../observer.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { toYesNoLabel } from '../signal-label.ts';
import { describeValues, getPreference, type DeclaredSignal } from './declared-signal.ts';
import { validateValues } from './validate-values.ts';
import { valuesChain } from './values-chain.ts';
import { getValuesDiagramSignals } from './values-diagram.ts';
import { getValuePath, RESPONDS, valuesSchema, type ValuesParams } from './values-schema.ts';
import { describeSignals } from '../describe-signals.ts';

/** Defines the `values` observer, which reads signals that the scenario declares from any software. */
export const values: ObserverKind<ValuesParams> = {
  name: 'values',
  about: 'reads your own signals in each node from a command, HTTP, Prometheus metrics, TCP or a log',
  schema: valuesSchema,
  example: [
    'app:',
    '  values:',
    '    nodes: [fw-a, fw-b]',
    '    http: { port: 8080, path: /status }',
    '    signals:',
    '      role: { pointer: /role, states: [leader, follower], lead: leader }',
    '      lag: { pointer: /lag_ms, type: duration, unit: ms, better: lower }',
  ].join('\n'),
  selectsNodes: true,
  title: 'Application',
  ...describeSignals({ [RESPONDS]: { text: 'response', true: 'responds', false: 'no response', better: 'higher' } }),
  getLabels: ({ signals }) => mapValues(signals, ({ about }, name) => toYesNoLabel(about ?? name)),
  getPreferences: ({ signals }) => mapValues(signals, getPreference),
  signals: (id, { nodes, signals, poll, log }) =>
    nodes.flatMap((node) => [
      createSignalBuilder(poll).boolean(
        getValuePath(id, node, RESPONDS),
        `${node} responds; false after a refused connection and while it is stopped or paused, and unknown after any other timeout`,
      ),
      ...Object.entries(signals).map(([name, signal]) => ({
        path: getValuePath(id, node, name),
        about: `${signal.about ?? describeSelector(signal)}, on ${node}`,
        ...describeValues(signal),
        resolutionNs: poll,
        ...(log !== undefined && signal.count !== undefined && { isCounter: true as const }),
      })),
    ]),
  getDiagramSignals: getValuesDiagramSignals,
  validate: validateValues,
  buildChain: valuesChain,
  // The scenario says what to ask in the container. Only the address of an interface comes from the kernel.
  getKernelNodes({ nodes, http, metrics, tcp }) {
    const address = (http ?? metrics ?? tcp)?.address;
    return { nodes: address === undefined || isIpAddress(address) ? [] : nodes };
  },
  load: async () => (await import('./values-runtime.ts')).startValues,
};

function describeSelector({ match, matches, count, pointer, metric, sum }: DeclaredSignal): string {
  if (match !== undefined) return `the value that /${match}/ captures`;
  if (matches !== undefined) return `/${matches}/ matches`;
  if (count !== undefined) return `number of lines that match /${count}/`;
  if (pointer !== undefined) return `the JSON value at ${pointer}`;
  if (metric !== undefined) return `the ${sum === true ? 'sum of the ' : ''}metric ${metric}`;
  return 'the whole response';
}
