import { z } from 'zod';
import { duration } from '../../../input/scenario/units.ts';
import { findLinksByName, type Topology } from '../../../model/topology/topology.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { validateLinkNames } from '../topology-queries.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { nameListParam } from '../parameters.ts';
import { instancePath } from '../signal-path.ts';
import { explainUncapturedEnds, markUnobservable } from '../vendor-nodes.ts';
import { describeSignals } from '../describe-signals.ts';
import type { ChainEvent } from '../chain.ts';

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
  title: 'Traffic',
  ...describeSignals({
    'storm-rate': { text: 'storm frame rate', better: 'lower' },
    overflow: { text: 'queue drops', better: 'lower' },
    amplification: { text: 'storm amplification', better: 'lower' },
    rate: { text: 'frame rate', better: 'depends' },
  }),
  signals(id, params, topology) {
    const resolutionNs = params.every;
    const rateSignal = (path: string, about: string): SignalSpec => ({
      path,
      about,
      valueType: 'rate',
      unit: '/s',
      timing: 'rate',
      resolutionNs,
    });
    const amplificationSignal = (path: string, about: string): SignalSpec => ({
      ...createSignalBuilder(resolutionNs).count(path, 'times', about),
      range: { min: 0 },
    });
    const linkPath = (name: string, link: string): string => instancePath(`${id}.${name}`, link);
    const links = getTrafficLinks(params, topology);
    const explain = (ids: readonly string[]): string | undefined =>
      topology.attached &&
      explainUncapturedEnds(
        topology.links.flatMap((link) => (ids.includes(link.id) ? link.a : [])),
        topology,
      );
    const hidden = explain(links);
    const totals = [
      rateSignal(`${id}.rate`, 'frames per second that enter the observed links'),
      rateSignal(`${id}.storm-rate`, 'storm frames per second that enter the observed links'),
      rateSignal(`${id}.overflow`, 'frames per second that are dropped because a link queue is full'),
      amplificationSignal(
        `${id}.amplification`,
        'number of times that storm frames crossed the busiest segment, divided by the number of storm frames sent so far',
      ),
    ];
    return [
      ...markUnobservable(hidden && `${hidden}; list the other links in 'links'`, totals),
      ...links.flatMap((link) =>
        markUnobservable(explain([link]), [
          rateSignal(linkPath('rate', link), `frames per second that enter ${link}, in both directions`),
          rateSignal(linkPath('storm-rate', link), `storm frames per second that enter ${link}`),
          rateSignal(
            linkPath('overflow', link),
            `frames per second that are dropped because the queue of ${link} is full`,
          ),
          amplificationSignal(linkPath('amplification', link), `storm amplification on ${link}`),
        ]),
      ),
    ];
  },
  validate: ({ links }, topology) => validateLinkNames(links, topology, ['links']),
  buildChain(log) {
    /** Rates change at every sample, so only changes from and to zero are reported. */
    const listStartsAndStops = (name: string, startText: string, stopText: string): readonly ChainEvent[] =>
      log.changes(name, ({ keys: [link], from, to }) => {
        if (link === '' || (from !== 0 && to !== 0)) return undefined;
        return `${link} ${from === 0 ? startText : stopText}`;
      });
    return [
      ...listStartsAndStops('storm-rate', 'started to carry storm frames', 'stopped carrying storm frames'),
      ...listStartsAndStops(
        'overflow',
        'started to drop frames (queue full)',
        'stopped dropping frames from its queue',
      ),
    ];
  },
  getKernelNodes: () => ({}),
  load: async () => (await import('./traffic-runtime.ts')).startTraffic,
};

/** Returns the IDs of the observed links. */
export function getTrafficLinks({ links }: TrafficParams, topology: Topology): readonly string[] {
  const observed = links?.flatMap((text) => findLinksByName(text, topology)) ?? topology.links;
  return observed.map(({ id }) => id);
}
