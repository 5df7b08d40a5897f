import { z } from 'zod';
import { duration } from '../../scenario/units.ts';
import { findLinksByName, type Topology } from '../../lab/topology.ts';
import { validateLinkNames } from '../topology-queries.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { nameListParam } from '../parameters.ts';
import { instancePath } from '../signal-path.ts';
import { trafficChain } from './traffic-chain.ts';

const schema = z.strictObject({
  links: nameListParam.describe('links to observe (default: all links)'),
  every: duration({ min: 10e6 })
    .default(1e9)
    .describe('interval between counter readings (default 1s); rates are averaged over this interval'),
});

export type TrafficParams = Readonly<z.output<typeof schema>>;

/**
 * Defines the `traffic` observer. It reads the kernel's frame counters on each link, which are exact at any frame rate.
 */
export const traffic: ObserverKind<TrafficParams> = {
  name: 'traffic',
  about: 'tracks the frame rate on each link, storm amplification and queue overflows',
  schema,
  example: 'flood: { traffic: { every: 1s } }',
  preferences: { 'storm-rate': 'lower', overflow: 'lower', amplification: 'lower', rate: 'depends' },
  signals(id, params, topology) {
    const { every } = params;
    const rateFields = { valueType: 'rate', unit: '/s', resolutionNs: every } as const;
    const amplificationFields = {
      valueType: 'count',
      unit: 'times',
      resolutionNs: every,
      range: { min: 0 },
    } as const;
    const linkPath = (path: string, link: string): string => instancePath(`${id}.${path}`, link);
    return [
      {
        ...rateFields,
        path: `${id}.rate`,
        about: 'frames per second that enter the observed links',
      },
      {
        ...rateFields,
        path: `${id}.storm-rate`,
        about: 'storm frames per second that enter the observed links',
      },
      {
        ...rateFields,
        path: `${id}.overflow`,
        about: 'frames per second that are dropped because a link queue is full',
      },
      {
        ...amplificationFields,
        path: `${id}.amplification`,
        about:
          'number of times that storm frames crossed the busiest segment, divided by the number of storm frames sent so far',
      },
      ...getTrafficLinks(params, topology).flatMap((link): SignalSpec[] => [
        {
          ...rateFields,
          path: linkPath('rate', link),
          about: `frames per second that enter ${link}, in both directions`,
        },
        {
          ...rateFields,
          path: linkPath('storm-rate', link),
          about: `storm frames per second that enter ${link}`,
        },
        {
          ...rateFields,
          path: linkPath('overflow', link),
          about: `frames per second that are dropped because the queue of ${link} is full`,
        },
        {
          ...amplificationFields,
          path: linkPath('amplification', link),
          about: `storm amplification on ${link}`,
        },
      ]),
    ];
  },
  validate: ({ links }, topology) => validateLinkNames(links, topology, ['links']),
  buildChain: trafficChain,
  load: async () => (await import('./traffic-runtime.ts')).startTraffic,
};

/** Returns the IDs of the observed links. */
export function getTrafficLinks({ links }: TrafficParams, topology: Topology): readonly string[] {
  const observed = links?.flatMap((text) => findLinksByName(text, topology)) ?? topology.links;
  return observed.map(({ id }) => id);
}
