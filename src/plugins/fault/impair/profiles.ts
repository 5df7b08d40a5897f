/** A named impairment preset, based on published values. */
export interface ImpairProfile {
  readonly about: string;
  /** The source of each value. Assumptions are marked as such. */
  readonly source: string;
  /**
   * The parameters of the `impair` fault, as written in YAML. Parameters that a scenario sets together with `profile:`
   * override them.
   */
  readonly impair: Readonly<Record<string, unknown>>;
}

export const impairProfiles: Readonly<Record<string, ImpairProfile>> = {
  'satellite-geo': {
    about: 'geostationary satellite link with a 600 ms round-trip time',
    source:
      'G. Huston, "Testing LEO and GEO satellite services in Australia", APNIC blog, May 2022: propagation takes at least 477 ms per round trip, and about 600 ms is measured',
    impair: { delay: '300ms' },
  },
  'lte-moving': {
    about: 'LTE in a moving vehicle: moderate delay, high jitter, and a 50 ms outage at each handover',
    source:
      'delay, jitter and rate are from the Loadero preset "4G" (wiki.loadero.com, network conditions). The 50 ms handover outage every 10 s is an assumption; ITU-R M.2134 allows 27.5 ms for an intra-frequency handover (as quoted by 4G Americas)',
    impair: {
      delay: '45ms',
      jitter: '15ms',
      distribution: 'normal',
      rate: '50mbit',
      loss: { burst: { mean: '0.5%', length: '50ms' } },
    },
  },
  hspa: {
    about: '3G mobile network (HSPA)',
    source: 'the slower direction of the Loadero preset "3.5G/HSDPA" (wiki.loadero.com, network conditions)',
    impair: { delay: '150ms', jitter: '10ms', rate: '10mbit', loss: '0.5%' },
  },
  edge: {
    about: '2G mobile network (EDGE)',
    source: 'the slower direction of the Loadero preset "Edge" (wiki.loadero.com, network conditions)',
    impair: { delay: '650ms', jitter: '100ms', rate: '200kbit', loss: '1%' },
  },
  'flaky-dci': {
    about: 'data center interconnect that is flaky but not down, with burst loss',
    source:
      'the situation is described in P. Welcher, "Data Center L2 Interconnect and Failover". The values are an assumption, taken from the bundled flaky-wan scenario',
    impair: { delay: '20ms', jitter: '5ms', loss: { burst: { mean: '30%', length: '200ms' } } },
  },
  'sfp-dying': {
    about: 'failing optical link: one bit in ten million is wrong, so frames fail their checksum',
    source:
      'an assumed bit error ratio of 1e-7, with 1518-byte frames. IEEE 802.3 requires 1e-12 (R. Seifert on 1000BASE-X, 10G study group mailing list, May 1999; H. Frazier on clauses 58.3.2 and 58.4.2, HSSG mailing list, August 2006). The loss is steady and independent of load, as in D. Zhuo et al., "Understanding and Mitigating Packet Corruption in Data Center Networks", SIGCOMM 2017',
    impair: { loss: '0.12%' },
  },
  'congested-wan': {
    about: 'slow uplink with bufferbloat: 600 ms of delay when the queue is full, then loss',
    source:
      'K. Nichols and V. Jacobson, "Controlling Queue Delay", ACM Queue, May 2012, cite two studies that measured edge queues of hundreds of milliseconds up to seconds. 600 ms and 1 Mbit/s are assumptions: 50 frames of 1514 bytes take 606 ms at that rate',
    impair: { rate: '1mbit', limit: 50 },
  },
};
