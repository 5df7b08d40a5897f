import { endpointName, type Topology, type TopologyLink } from '../../lab/topology.ts';
import { getObservedLinks, type LinkParams } from './link.ts';
import {
  withMonotonicTime,
  isLinkUp,
  type LinkObservation,
  type SetSignal,
} from '../observations.ts';
import { instancePath } from '../signal-path.ts';

/**
 * Turns link reports into `<id>.carrier[..]`, `<id>.up[..]` and `<id>.up`. An endpoint without a report stays unknown.
 */
export class LinkReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #linkByEndpoint = new Map<string, TopologyLink>();
  readonly #carrier = new Map<string, boolean>();
  /** The number of endpoints that are down. */
  #downCount = 0;

  constructor(id: string, params: LinkParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#set = withMonotonicTime(set);
    for (const link of getObservedLinks(params, topology)) {
      for (const end of [link.a, link.b]) this.#linkByEndpoint.set(endpointName(end), link);
    }
  }

  onLink(report: LinkObservation): void {
    const end = `${report.node}:${report.interface}`;
    const link = this.#linkByEndpoint.get(end);
    if (link === undefined) return;
    const carrier = isLinkUp(report);
    const before = this.#carrier.get(end);
    if (before === carrier) return;
    if (!carrier) this.#downCount += 1;
    else if (before === false) this.#downCount -= 1;
    this.#carrier.set(end, carrier);
    this.#set(instancePath(`${this.#id}.carrier`, end), carrier, report.tNs);
    const ends = [link.a, link.b].map((each) => this.#carrier.get(endpointName(each)));
    this.#setUp(instancePath(`${this.#id}.up`, link.id), report.tNs, {
      isAnyDown: ends.includes(false),
      isAllKnown: !ends.includes(undefined),
    });
    this.#setUp(`${this.#id}.up`, report.tNs, {
      isAnyDown: this.#downCount > 0,
      isAllKnown: this.#carrier.size === this.#linkByEndpoint.size,
    });
  }

  /** One endpoint that is down makes the signal false, even if others are unknown. */
  #setUp(
    path: string,
    tNs: number,
    { isAnyDown, isAllKnown }: { readonly isAnyDown: boolean; readonly isAllKnown: boolean },
  ): void {
    if (isAnyDown) this.#set(path, false, tNs);
    else if (isAllKnown) this.#set(path, true, tNs);
  }
}
