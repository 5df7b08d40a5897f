import { FALLBACK_TUNNEL } from '../../../base/linux/rtnetlink/link.ts';

/**
 * One object in the JSON output of iproute2. It mixes settings with protocol state, timers and counters. This file
 * converts only the settings to stable text lines that can be compared.
 */
type IprouteObject = Readonly<Record<string, unknown>>;

/** Parses the output of consecutive `ip -j` or `tc -j` calls. Each call prints one JSON array on a separate line. */
export function parseJsonLists(stdout: string): readonly IprouteObject[] {
  const lines = stdout.split('\n').filter((line) => line.trim() !== '');
  return lines.flatMap((line) => JSON.parse(line) as readonly IprouteObject[]);
}

/** The settings of `ip link set` and `ip link add`. ip/ipaddress.c prints many other fields. */
const LINK_SETTINGS: readonly string[] = [
  ...['link', 'link_index', 'mtu', 'xdp', 'master', 'linkmode', 'group', 'txqlen'],
  ...['link_type', 'address', 'broadcast', 'proto_down', 'inet6_addr_gen_mode', 'ifalias', 'altnames'],
];

/** Flags that depend on the peer. */
const CARRIER_FLAGS: readonly string[] = ['LOWER_UP', 'NO-CARRIER', 'M-DOWN', 'RUNNING', 'DORMANT'];

/**
 * The keys to ignore for each link kind, because they hold runtime state: STP on bridges, LACP and active ports on
 * bonds, and open queues on taps. Anything that `ip link` accepts as an argument counts as a setting (ip/iplink_*.c,
 * iptuntap.c).
 */
const STATE_KEYS_BY_KIND: Readonly<Record<string, readonly string[]>> = {
  bridge: [
    ...['bridge_id', 'root_id', 'root_port', 'root_path_cost', 'fdb_n_learned'],
    ...['topology_change', 'topology_change_detected'],
    ...['hello_timer', 'tcn_timer', 'topology_change_timer', 'gc_timer'],
    // The kernel shortens this during a topology change.
    'ageing_time',
  ],
  'port of bridge': [
    ...['state', 'state_index', 'designated_port', 'designated_cost', 'bridge_id', 'root_id'],
    ...['hold_timer', 'message_age_timer', 'forward_delay_timer'],
    ...['topology_change_ack', 'config_pending'],
  ],
  bond: ['active_slave', 'ad_info'],
  'port of bond': [
    ...['state', 'state_index', 'mii_status', 'mii_status_index', 'link_failure_count'],
    ...['ad_aggregator_id', 'ad_actor_oper_port_state', 'ad_actor_oper_port_state_str'],
    ...['ad_partner_oper_port_state', 'ad_partner_oper_port_state_str'],
    ...['churn_actor_state', 'churn_partner_state'],
  ],
  hsr: ['seq_nr'],
  macvlan: ['usedbcqueuelen'],
  can: ['state', 'berr_counter'],
  tun: ['numqueues', 'numdisabled'],
};

/** Converts the output of `ip -j -details link show` to lines such as 'br0: up' and 'br0: bridge stp_state 0'. */
export function formatLinkSettings(links: readonly IprouteObject[]): readonly string[] {
  return links.flatMap((link) => {
    const { linkinfo = {}, flags } = link as {
      readonly linkinfo?: IprouteObject & { readonly info_kind?: string; readonly info_slave_kind?: string };
      readonly flags?: string[];
    };
    const configuredFlags = (flags ?? []).filter((flag) => !CARRIER_FLAGS.includes(flag));
    if (FALLBACK_TUNNEL.test(String(link['ifname'])) && !configuredFlags.includes('UP')) return [];
    const { info_kind: kind = 'plain', info_slave_kind: masterKind = '' } = linkinfo;
    const settings = [
      `${kind} link`,
      ...configuredFlags.map((flag) => flag.toLowerCase()),
      ...LINK_SETTINGS.flatMap((key) => (key in link ? [formatFields({ [key]: link[key] })] : [])),
      ...formatKindSettings(kind, linkinfo['info_data']),
      ...formatKindSettings(`port of ${masterKind}`, linkinfo['info_slave_data']),
    ];
    return settings.map((setting) => `${String(link['ifname'])}: ${setting}`);
  });
}

function formatKindSettings(kind: string, data: unknown = {}): readonly string[] {
  const stateKeys = STATE_KEYS_BY_KIND[kind] ?? [];
  return Object.entries(data as IprouteObject)
    .filter(([key]) => !stateKeys.includes(key))
    .map(([key, value]) => `${kind} ${formatFields({ [key]: value })}`);
}

/** Address lifetimes, duplicate address detection state, and whether the address is secondary in its subnet. */
const ADDRESS_STATE_KEYS: readonly string[] = [
  ...['valid_life_time', 'preferred_life_time', 'deprecated', 'secondary'],
  ...['tentative', 'optimistic', 'dadfailed'],
];

/**
 * Converts the output of `ip -j address show` to lines that start with the address. Omits IPv6 addresses that expire,
 * because they come and go with router advertisements.
 */
export function formatAddressSettings(links: readonly IprouteObject[]): readonly string[] {
  return links.flatMap((link) => {
    const { ifname, addr_info: addresses = [] } = link as {
      readonly ifname?: string;
      readonly addr_info?: readonly IprouteObject[];
    };
    return addresses
      .filter((address) => address['family'] !== 'inet6' || address['dynamic'] !== true)
      .map(({ local, prefixlen, ...rest }) => {
        const details = formatFields(omitKeys(rest, ADDRESS_STATE_KEYS));
        return `${String(local)}/${String(prefixlen)} on ${String(ifname)} ${details}`;
      });
  });
}

/** A route's age and usage (rta_cacheinfo). */
const ROUTE_STATE_KEYS: readonly string[] = ['error', 'users', 'used', 'age'];
/** The flags that describe the state of a next hop. */
const NEXTHOP_STATE_FLAGS: readonly string[] = ['linkdown', 'dead', 'offload', 'trap', 'rt_offload'];

/**
 * Converts the output of `ip -j route show`. Omits the `local` table, which the kernel derives from the addresses, and
 * routes that expire, such as the prefix of a router advertisement.
 */
export function formatRouteSettings(routes: readonly IprouteObject[]): readonly string[] {
  return routes
    .filter(({ table, expires }) => table !== 'local' && expires === undefined)
    .map((route) => formatFields(withoutRouteState(route)));
}

function withoutRouteState(route: IprouteObject): IprouteObject {
  const { flags, nexthops, ...rest } = omitKeys(route, ROUTE_STATE_KEYS) as IprouteObject & {
    readonly flags?: readonly string[];
    readonly nexthops?: readonly IprouteObject[];
  };
  const configuredFlags = flags?.filter((flag) => !NEXTHOP_STATE_FLAGS.includes(flag)) ?? [];
  return {
    ...rest,
    ...(configuredFlags.length > 0 && { flags: configuredFlags }),
    ...(nexthops !== undefined && { nexthops: nexthops.map(withoutRouteState) }),
  };
}

/**
 * The reference count and the count of unclassified packets. q_htb.c prints that counter even when statistics are not
 * requested.
 */
const QDISC_STATE_KEYS: readonly string[] = ['refcnt', 'direct_packets_stat'];

/** Converts the output of `tc -j qdisc show`. */
export function formatQdiscSettings(qdiscs: readonly IprouteObject[]): readonly string[] {
  return qdiscs.map((qdisc) => {
    const { options, ...rest } = qdisc as IprouteObject & { readonly options?: IprouteObject };
    return formatFields(omitKeys({ ...rest, ...options }, QDISC_STATE_KEYS));
  });
}

/** Matches nft(8) sets and maps that packets update or whose elements expire. Their elements are not settings. */
const DYNAMIC_SET =
  /^\t(?:set|map) [^\n]* \{\n(?:\t\t[^\n]*\n)*?\t\tflags [^\n]*(?:dynamic|timeout)[^\n]*\n(?:\t\t[^\n]*\n)*?\t\}/gmu;

/** Converts the output of `nft --stateless list ruleset`. */
export function formatNftRules(ruleset: string): readonly string[] {
  return ruleset
    .replaceAll(DYNAMIC_SET, (set) => set.replace(/^\t\telements = \{[^}]*\}\n/mu, ''))
    .trimEnd()
    .split('\n');
}

function omitKeys(object: IprouteObject, keys: readonly string[]): IprouteObject {
  return Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
}

/** Formats an object in command-line style: 'dst default gateway 10.0.0.1'. */
function formatFields(object: IprouteObject): string {
  const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
  return Object.entries(object)
    .filter(([, value]) => value !== undefined && JSON.stringify(value) !== '[]')
    .map(([key, value]) => (value === true ? key : `${key} ${formatValue(value)}`))
    .join(' ');
}
