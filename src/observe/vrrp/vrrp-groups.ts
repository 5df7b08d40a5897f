import type { ControlFrame, FrameBody } from '../decode/frame.ts';
import { getIpFamily, type IpFamily } from '../../net/ip-address.ts';
import type { LanLocation } from '../lan-locator.ts';

type VrrpAdvertisement = Extract<FrameBody, { readonly protocol: 'vrrp' }>;

/** A router that claims mastership: until when (lab ns), and from which address. */
export interface VrrpMasterClaim {
  readonly source: string;
  /** when its next advert is due, and how long after that we stop waiting for it */
  readonly dueNs: number;
  readonly graceNs: number;
}

/** One virtual router: a VRID in one place, of one version of IP (RFC 9568 5.2.3). */
export interface VrrpGroup {
  readonly family: IpFamily;
  readonly places: Set<LanLocation>;
  /** a link on which it was heard first; '' before it was */
  link: string;
  readonly addresses: Set<string>;
  /** by router */
  readonly claims: Map<string, VrrpMasterClaim>;
  /** routers that hold its address, and how often one has taken it */
  holders: ReadonlySet<string>;
  transitions: number;
  sinceNs: number;
}

function createGroup(family: IpFamily, addresses: readonly string[]): VrrpGroup {
  return {
    family,
    places: new Set(),
    link: '',
    addresses: new Set(addresses),
    claims: new Map(),
    holders: new Set(),
    transitions: 0,
    sinceNs: 0,
  };
}

/**
 * The virtual routers that share a VRID. Bridges can change tags and tunnels can join LANs: where an advert is heard
 * again, there is the same group.
 */
export class VrrpGroups {
  /** of an address that the scenario names; adverts need not list it (`virtual_ipaddress_excluded`) */
  readonly #named: VrrpGroup | null;
  #isNamedAdvertised = false;
  #all: VrrpGroup[];

  constructor(address: string | undefined) {
    this.#named = address === undefined ? null : createGroup(getIpFamily(address), [address]);
    this.#all = this.#named === null ? [] : [this.#named];
  }

  get all(): readonly VrrpGroup[] {
    return this.#all;
  }

  /** The group that a router's own advert is for; `isNew`: something was learned of its addresses or of groups. */
  onSent(
    frame: ControlFrame,
    advert: VrrpAdvertisement,
    location: LanLocation,
  ): { group: VrrpGroup; isNew: boolean } {
    const known = this.#findGroup(location, advert.family);
    const group = this.#matchNamedGroup(advert, known) ?? known ?? createGroup(advert.family, []);
    const before = group.addresses.size;
    if (!this.#all.includes(group)) {
      this.#all.push(group);
      group.sinceNs = frame.tNs;
    }
    if (group.link === '') group.link = frame.link;
    group.places.add(location);
    if (group !== this.#named) for (const each of advert.addresses) group.addresses.add(each);
    return { group, isNew: group.addresses.size !== before || known !== group };
  }

  /** An advert on its way, or where it arrives. True: two groups turned out to be one. */
  onForwarded(advert: VrrpAdvertisement, location: LanLocation): boolean {
    const existing = this.#findGroup(location, advert.family);
    const hasSender = (group: VrrpGroup): boolean =>
      group.family === advert.family &&
      [...group.claims.values()].some(({ source }) => source === advert.source);
    if (existing !== undefined && hasSender(existing)) return false;
    const from = this.#all.find(hasSender);
    if (from === undefined) return false;
    from.places.add(location);
    if (existing === undefined) return false;
    this.#merge(from, existing);
    return true;
  }

  #findGroup(location: LanLocation, family: IpFamily): VrrpGroup | undefined {
    return this.#all.find((group) => group.family === family && group.places.has(location));
  }

  /** The named group is where its address is advertised; while that is nowhere, it is wherever the VRID is. */
  #matchNamedGroup(advert: VrrpAdvertisement, known: VrrpGroup | undefined): VrrpGroup | undefined {
    const named = this.#named;
    if (named === null || advert.family !== named.family) return undefined;
    const isListed = advert.addresses.some((address) => named.addresses.has(address));
    if (!isListed) return this.#isNamedAdvertised ? undefined : named;
    if (!this.#isNamedAdvertised) {
      this.#isNamedAdvertised = true;
      named.places.clear();
      named.claims.clear();
      named.link = '';
    }
    return known ?? (named.places.size === 0 ? named : undefined);
  }

  #merge(into: VrrpGroup, from: VrrpGroup): void {
    const [kept, merged] = from === this.#named ? [from, into] : [into, from];
    for (const location of merged.places) kept.places.add(location);
    if (kept !== this.#named) for (const each of merged.addresses) kept.addresses.add(each);
    for (const [router, claim] of merged.claims) kept.claims.set(router, claim);
    kept.transitions = Math.max(kept.transitions, merged.transitions);
    this.#all = this.#all.filter((group) => group !== merged);
  }
}
