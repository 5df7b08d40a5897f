import { endpointName, type Topology, type TopologyLink } from '../../lab/topology.ts';
import { watchedLinks, type LinkParams } from './link.ts';
import { inOrder, isUp, type LinkSeen, type SetSignal } from '../seen.ts';
import { instance } from '../signal-path.ts';

/** Link reports in, `<id>.carrier[..]`, `<id>.up[..]` and `<id>.up` out. What was never reported stays unknown. */
export class LinkReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #linkOf = new Map<string, TopologyLink>();
  readonly #carrier = new Map<string, boolean>();
  /** of all ends */
  #down = 0;

  constructor(id: string, params: LinkParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#set = inOrder(set);
    for (const link of watchedLinks(params, topology)) {
      for (const end of [link.a, link.b]) this.#linkOf.set(endpointName(end), link);
    }
  }

  onLink(seen: LinkSeen): void {
    const end = `${seen.node}:${seen.interface}`;
    const link = this.#linkOf.get(end);
    if (link === undefined) return;
    const carrier = isUp(seen);
    const before = this.#carrier.get(end);
    if (before === carrier) return;
    if (!carrier) this.#down += 1;
    else if (before === false) this.#down -= 1;
    this.#carrier.set(end, carrier);
    this.#set(instance(`${this.#id}.carrier`, end), carrier, seen.tNs);
    const ends = [link.a, link.b].map((each) => this.#carrier.get(endpointName(each)));
    this.#setUp(instance(`${this.#id}.up`, link.id), seen.tNs, {
      isAnyDown: ends.includes(false),
      isAllKnown: !ends.includes(undefined),
    });
    this.#setUp(`${this.#id}.up`, seen.tNs, {
      isAnyDown: this.#down > 0,
      isAllKnown: this.#carrier.size === this.#linkOf.size,
    });
  }

  /** One end that is down decides, whatever the others are. */
  #setUp(
    path: string,
    tNs: number,
    { isAnyDown, isAllKnown }: { readonly isAnyDown: boolean; readonly isAllKnown: boolean },
  ): void {
    if (isAnyDown) this.#set(path, false, tNs);
    else if (isAllKnown) this.#set(path, true, tNs);
  }
}
