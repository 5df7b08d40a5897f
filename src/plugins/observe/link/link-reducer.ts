import { endpointName, type Topology, type TopologyLink } from '../../../model/topology/topology.ts';
import { getObservedLinks, type LinkParams } from './link.ts';
import { withMonotonicTime, isLinkUp, type LinkObservation, type SetSignal } from '../observations.ts';
import { instancePath } from '../signal-path.ts';

/**
 * Turns link reports into `<id>.carrier[..]`, `<id>.up[..]` and `<id>.up`. An endpoint without a report stays unknown.
 */
export class LinkReducer {
  readonly #id: string;
  readonly #setSignal: SetSignal;
  readonly #linkByEndpoint = new Map<string, TopologyLink>();
  readonly #carrierByEndpoint = new Map<string, boolean>();
  /** The number of endpoints that are down. */
  #downCount = 0;

  constructor(id: string, params: LinkParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#setSignal = withMonotonicTime(set);
    for (const link of getObservedLinks(params, topology)) {
      for (const endpoint of [link.a, link.b]) this.#linkByEndpoint.set(endpointName(endpoint), link);
    }
  }

  onLink(report: LinkObservation): void {
    const endpoint = `${report.node}:${report.interface}`;
    const link = this.#linkByEndpoint.get(endpoint);
    if (link === undefined) return;
    const carrier = isLinkUp(report);
    const before = this.#carrierByEndpoint.get(endpoint);
    if (before === carrier) return;
    if (!carrier) this.#downCount += 1;
    else if (before === false) this.#downCount -= 1;
    this.#carrierByEndpoint.set(endpoint, carrier);
    this.#setSignal(instancePath(`${this.#id}.carrier`, endpoint), carrier, report.tNs);
    const endpointCarriers = [link.a, link.b].map((each) => this.#carrierByEndpoint.get(endpointName(each)));
    this.#publishUpSignal(instancePath(`${this.#id}.up`, link.id), report.tNs, {
      isAnyDown: endpointCarriers.includes(false),
      isAllKnown: !endpointCarriers.includes(undefined),
    });
    this.#publishUpSignal(`${this.#id}.up`, report.tNs, {
      isAnyDown: this.#downCount > 0,
      isAllKnown: this.#carrierByEndpoint.size === this.#linkByEndpoint.size,
    });
  }

  /** One endpoint that is down makes the signal false, even if others are unknown. */
  #publishUpSignal(
    path: string,
    tNs: number,
    { isAnyDown, isAllKnown }: { readonly isAnyDown: boolean; readonly isAllKnown: boolean },
  ): void {
    if (isAnyDown) this.#setSignal(path, false, tNs);
    else if (isAllKnown) this.#setSignal(path, true, tNs);
  }
}
