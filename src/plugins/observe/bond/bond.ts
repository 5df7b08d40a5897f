import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import { BOND_LINK_STATES, BOND_MODES } from '../../../base/net/bond.ts';
import type { TextFormat } from '../../../input/scenario/expression/scope.ts';
import { duration } from '../../../input/scenario/units.ts';
import type { DiagramSignal } from '../diagram-signals.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { instancePath } from '../signal-path.ts';
import { getPortNames, validateNodeNames } from '../topology-queries.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({
  nodes: z.array(z.string()).min(1).describe('nodes to observe'),
  interface: z.string().min(1).optional().describe("name of the bond (default: the node's only bond)"),
  // The kernel runs its LACP state machines every 100 ms.
  poll: duration({ min: 10_000_000, max: 60_000_000_000 })
    .default(100_000_000)
    .describe('polling interval for each node, 10ms to 60s (default 100ms)'),
});

export type BondParams = Readonly<z.output<typeof schema>>;

const MEMBER_STYLES: DiagramSignal['as'] = {
  active: { say: 'active', look: 'good' },
  backup: { say: 'backup', look: 'off' },
  suspended: { say: 'suspended', look: 'bad' },
  down: { say: 'down', look: 'bad' },
};

/** An interface that has left the bond, for example because it was deleted, is down too. */
const DOWN_ALIASES = { down: ['absent'] };

const PARTNER_FORMAT: TextFormat = {
  about: "a MAC address in lower case, or 'none'",
  problemOf: (text) =>
    /^(?:none|[\da-f]{2}(?::[\da-f]{2}){5})$/u.test(text)
      ? undefined
      : { message: `'${text}' is not an LACP system ID`, expected: PARTNER_FORMAT.about, near: undefined },
};

/** Observes Linux bonds and their LACP state through rtnetlink. */
export const bond: ObserverKind<BondParams> = {
  name: 'bond',
  about: 'tracks Linux bonds: the active and usable members, their link state, and LACP',
  schema,
  example: 'lag: { bond: { nodes: [fw-a] } }',
  title: 'Bond',
  ...describeSignals({
    mode: { text: 'mode', better: 'depends' },
    up: { text: 'state', true: 'up', false: 'down', better: 'higher' },
    active: { text: 'active member', better: { bad: ['none'] } },
    usable: { text: 'usable members', better: 'higher' },
    aggregator: { text: 'LACP aggregator', better: 'depends' },
    partner: { text: 'LACP partner', better: { bad: ['none'] } },
    state: { text: 'member role', better: { bad: ['suspended', 'down'] } },
    link: { text: 'member link state', better: { bad: ['going-down', 'down'] } },
    collecting: { text: 'LACP receive', true: 'collecting', false: 'not collecting', better: 'higher' },
    distributing: { text: 'LACP send', true: 'distributing', false: 'not distributing', better: 'higher' },
    lacp: { text: 'LACP partner state', better: { bad: ['expired', 'defaulted'] } },
  }),
  // It is not known before the run which ports become members.
  signals: (id, { nodes, poll }, topology) =>
    unique(nodes).flatMap((node) => buildNodeSignals(id, node, getPortNames(topology, node), poll)),
  getDiagramSignals: (id, { nodes }, topology) =>
    unique(nodes).flatMap((node) =>
      getPortNames(topology, node).map((port): DiagramSignal => ({
        signal: instancePath(`${id}.state`, node, port),
        at: { type: 'port', node, interface: port },
        as: MEMBER_STYLES,
      })),
    ),
  validate: ({ nodes }, topology) =>
    validateNodeNames(nodes, topology, ['nodes'], ({ name }) =>
      getPortNames(topology, name).length === 0 ? `${name} has no links that could be members of a bond` : undefined,
    ),
  buildChain: (log) => [
    ...log.changes('up', ({ keys: [node], to }) => `${node}: the bond ${to === true ? 'came up' : 'went down'}`),
    ...log.changes('state', ({ keys: [node, port], from, to }) =>
      to === 'absent' ? `${node}: ${port} left the bond` : `${node}: bond member ${port} changed from ${from} to ${to}`,
    ),
    ...log.changes('lacp', ({ keys: [node, port], from, to }) =>
      from === 'current' && to !== 'absent' ? `${node}: the LACP partner on ${port} timed out` : undefined,
    ),
    ...log.changes(
      'partner',
      ({ keys: [node], from, to }) => `${node}: the LACP partner changed from ${from} to ${to}`,
    ),
  ],
  getKernelNodes: ({ nodes }) => ({ nodes }),
  load: async () => (await import('./bond-runtime.ts')).startBond,
};

function buildNodeSignals(id: string, node: string, ports: readonly string[], pollNs: number): readonly SignalSpec[] {
  const signal = createSignalBuilder(pollNs);
  const path = (name: string, ...port: readonly string[]): string => instancePath(`${id}.${name}`, node, ...port);
  return [
    signal.state(path('mode'), BOND_MODES, `the mode of the bond on ${node}`),
    signal.boolean(path('up'), `the bond on ${node} is up and has carrier`),
    signal.state(path('active'), [...ports, 'none', 'several'], `the member on which ${node} sends`),
    signal.count(path('usable'), 'members', `number of members on ${node} that are active or backup`),
    signal.count(path('aggregator'), 'id', `the ID of the active LACP aggregator on ${node}; 0 if there is none`),
    signal.text(path('partner'), PARTNER_FORMAT, `the system MAC address of the LACP partner of ${node}`),
    ...ports.flatMap((port) => {
      const end = `${node}:${port}`;
      return [
        signal.state(
          path('state', port),
          [...Object.keys(MEMBER_STYLES), 'absent'],
          `the role of ${end} in the bond`,
          DOWN_ALIASES,
        ),
        signal.state(
          path('link', port),
          [...BOND_LINK_STATES, 'absent'],
          `the result of MII or ARP monitoring for ${end}`,
          DOWN_ALIASES,
        ),
        signal.boolean(path('collecting', port), `LACP lets ${end} receive`),
        signal.boolean(path('distributing', port), `LACP lets ${end} send`),
        signal.state(
          path('lacp', port),
          ['current', 'expired', 'defaulted', 'absent'],
          `the state of the LACP partner information on ${end}`,
        ),
        signal.count(path('aggregator', port), 'id', `the ID of the LACP aggregator of ${end}; 0 if there is none`),
      ];
    }),
  ];
}
