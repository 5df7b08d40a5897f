import { z } from 'zod';
import { endpointName, findLinksByName, type Topology, type TopologyLink } from '../../../model/topology/topology.ts';
import { eventSignal } from '../signal-builder.ts';
import { validateLinkNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import type { DiagramSignal } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({
  link: z.string().optional().describe('link or endpoint to observe (default: all links)'),
});

export type LinkParams = Readonly<z.output<typeof schema>>;

/** Observes the administrative state and carrier of links, from netlink events in the nodes at their ends. */
export const link: ObserverKind<LinkParams> = {
  name: 'link',
  about: 'tracks the carrier and administrative state of links, as the nodes see them',
  schema,
  example: 'dci: { link: { link: dci } }',
  title: 'Link',
  ...describeSignals({
    up: { text: 'state', true: 'up', false: 'down', better: 'higher' },
    carrier: { text: 'carrier', true: 'carrier', false: 'no carrier', better: 'higher' },
  }),
  signals(id, params, topology) {
    const links = getObservedLinks(params, topology);
    const endpoints = links.flatMap(({ a, b }) => [endpointName(a), endpointName(b)]);
    return [
      eventSignal.boolean(`${id}.up`, 'all observed links are up and have carrier at both ends'),
      ...links.map((each) => eventSignal.boolean(instancePath(`${id}.up`, each.id), `${each.id} is up`)),
      ...endpoints.map((end) =>
        eventSignal.boolean(instancePath(`${id}.carrier`, end), `${end} is up and has carrier`),
      ),
    ];
  },
  getDiagramSignals: (id, params, topology) =>
    getObservedLinks(params, topology).map((each): DiagramSignal => ({
      signal: instancePath(`${id}.up`, each.id),
      at: { type: 'link', link: each.id },
      as: { false: { say: 'no carrier', look: 'bad' } },
    })),
  validate(params, topology) {
    if (topology.links.length === 0) return { message: 'the lab has no links' };
    return validateLinkNames(params.link, topology, ['link']);
  },
  buildChain: (log) =>
    log.changes('up', ({ keys: [link], to }) =>
      link === '' ? undefined : `link ${link} ${to === true ? 'came up' : 'went down'}`,
    ),
  getKernelNodes: (params, topology) => ({
    link: getObservedLinks(params, topology).flatMap(({ a, b }) => [a.node, b.node]),
  }),
  load: async () => (await import('./link-runtime.ts')).startLink,
};

export function getObservedLinks(params: LinkParams, topology: Topology): readonly TopologyLink[] {
  return params.link === undefined ? topology.links : findLinksByName(params.link, topology);
}
