import type { TopologyNode } from '../../topology/topology.ts';
import { frrDirectories, getFrrNotices, frrPrograms, planFrrStart } from './frr-start.ts';
import {
  KEEPALIVED_CONFIG_PATH,
  createKeepalivedFiles,
  keepalivedPrograms,
  createKeepalivedService,
} from './keepalived-service.ts';
import { FRR_CONFIG_PATH, FRR_DAEMONS_PATH } from './frr-required-daemons.ts';
import type { BoundFileReader, ImageDefinition, ImageStartPlan, ServiceSpec } from '../service.ts';
import { routerSysctls } from '../sysctl.ts';

const RULES_PATH = '/etc/nftables.conf';
const CONNTRACKD_CONFIG_PATH = '/etc/conntrackd/conntrackd.conf';

/**
 * A firewall image that can run several daemons in one node. A daemon starts if the lab mounts its configuration file.
 */
export const firewall: ImageDefinition = {
  name: 'firewall',
  about: 'a firewall that runs each of nftables, conntrackd, FRRouting and keepalived whose configuration is bound',
  replaces: [],
  isolation: 'pid',
  footprint: { memoryMb: 25, processes: 6 },
  packages: ['conntrackd', 'frr', 'keepalived'],
  programs: ['/usr/sbin/nft', '/usr/sbin/conntrackd', ...keepalivedPrograms, ...frrPrograms],
  privateDirectories: [
    ...frrDirectories,
    // Debian's conntrackd.conf puts its lock file in /var/lock, which is /run/lock.
    { path: '/run/lock', mode: 0o1777 },
  ],
  environment: {
    '<any>': "available as '$NAME' in a keepalived.conf that contains 'include node.conf'",
  },
  sysctls: {
    ...routerSysctls,
    // Do not let conntrack adopt established TCP connections. Otherwise connections would survive a failover even
    // without state sync.
    'net.netfilter.nf_conntrack_tcp_loose': '0',
    // Packet counters let the conntrack observer see which firewall carries a session.
    'net.netfilter.nf_conntrack_acct': '1',
  },
  notices: getFrrNotices,
  start: startFirewall,
};

/**
 * conntrackd has no readiness check, because conntrackd.conf(5) defines no default control socket. It starts after the
 * `exec` lines, because it binds to an address that they assign.
 */
const conntrackdService: ServiceSpec = {
  name: 'conntrackd',
  argv: ['/usr/sbin/conntrackd', '-C', CONNTRACKD_CONFIG_PATH],
  warningPatterns: { stamp: /^.*?\b(?=warning|error)/i, messages: [[/./, 'notice']] },
  readyPath: null,
  afterExec: true,
};

function startFirewall(node: TopologyNode, _links: unknown, files: BoundFileReader): ImageStartPlan {
  const isBound = (path: string): boolean => files(path) !== undefined;
  const frrPlan = isBound(FRR_DAEMONS_PATH) || isBound(FRR_CONFIG_PATH) ? planFrrStart(node, files) : undefined;
  return {
    files: { ...frrPlan?.files, ...createKeepalivedFiles(node) },
    // Load the rules first, so that nothing is forwarded before the policy is active.
    setUp: isBound(RULES_PATH) ? [['nft', '-f', RULES_PATH]] : [],
    services: [
      ...(frrPlan?.services ?? []),
      ...(isBound(CONNTRACKD_CONFIG_PATH) ? [conntrackdService] : []),
      ...(isBound(KEEPALIVED_CONFIG_PATH) ? [createKeepalivedService(files)] : []),
    ],
    configure: frrPlan?.configure ?? [],
    ...(frrPlan?.configureWarnings && { configureWarnings: frrPlan.configureWarnings }),
  };
}
