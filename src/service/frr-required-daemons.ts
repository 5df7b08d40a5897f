import type { TopologyNode } from '../lab/topology.ts';
import type { BoundFiles } from './service.ts';

export const FRR_DAEMONS_PATH = '/etc/frr/daemons';
export const FRR_CONFIG_PATH = '/etc/frr/frr.conf';

/** BFD has no section of its own in most configurations: other protocols ask for sessions. */
const USES_BFD =
  /^bfd\s*$|^\s+(?:neighbor \S+|ip (?:ospf|pim|rip)|ipv6 (?:ospf6|pim)|isis|openfabric) bfd\b|^\s*ip(?:v6)? route .* bfd\b/m;

/**
 * What only one daemon understands. vtysh knows every command, and drops without a word what is for a daemon that does not
 * run. zebra, staticd and mgmtd always do.
 */
const DAEMON_PATTERNS: Readonly<Record<string, RegExp>> = {
  bgpd: /^router bgp\b/m,
  ripd: /^router rip\b|^\s+ip rip\b/m,
  ripngd: /^router ripng\b|^\s+ipv6 ripng\b/m,
  ospfd: /^router ospf\b|^\s+ip ospf\b/m,
  ospf6d: /^router ospf6\b|^\s+ipv6 ospf6\b/m,
  isisd: /^router isis\b|^\s+(?:ip(?:v6)? router isis|isis)\b/m,
  babeld: /^router babel\b|^\s+babel\b/m,
  pimd: /^router pim\b|^\s*ip (?:pim|igmp|msdp)\b/m,
  pim6d: /^router pim6\b|^\s*ipv6 (?:pim|mld)\b/m,
  ldpd: /^mpls ldp\b/m,
  nhrpd: /^nhrp\b|^\s+ip(?:v6)? nhrp\b/m,
  eigrpd: /^router eigrp\b/m,
  pbrd: /^pbr-map\b|^\s+pbr-policy\b/m,
  bfdd: USES_BFD,
  fabricd: /^router openfabric\b|^\s+(?:ip(?:v6)? router openfabric|openfabric)\b/m,
  vrrpd: /^\s*vrrp (?:\d|autoconfigure)/m,
  // SRv6 is zebra's part of segment-routing
  pathd: /^\s+(?:traffic-eng|pcep)\b/m,
};

/** Daemons that a node's configuration is for: of the integrated file, or of files of their own. */
export function findRequiredDaemons(files: BoundFiles): readonly string[] {
  const config = files(FRR_CONFIG_PATH);
  return Object.entries(DAEMON_PATTERNS)
    .filter(([daemon, pattern]) =>
      // with an integrated file no daemon reads its own
      config === undefined
        ? files(`/etc/frr/${daemon}.conf`) !== undefined
        : pattern.test(config.replaceAll(/^\s*[!#].*/gm, '')),
    )
    .map(([daemon]) => daemon);
}

const MANUAL_START_PATTERN = new RegExp(
  `/etc/frr/daemons|frrinit|frrcommon|watchfrr|docker-start|\\bfrr (?:re)?start|start frr\\b|\\b(?:${Object.keys(DAEMON_PATTERNS).join('|')})\\b`,
);

/** Does a command of the lab file say which daemons run? */
export function startsDaemonsManually({ exec, settings }: TopologyNode): boolean {
  return [...exec, settings?.command ?? []].some((argv) =>
    MANUAL_START_PATTERN.test(argv.join(' ')),
  );
}
