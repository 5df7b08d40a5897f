import type { TopologyNode } from '../lab/topology.ts';
import { frrDirectories, frrNotices, frrPrograms, frrStart } from './frr-parts.ts';
import {
  KEEPALIVED_CONFIGURATION,
  keepalivedFiles,
  keepalivedPrograms,
  keepalivedService,
} from './keepalived-parts.ts';
import { CONFIGURATION as FRR, DAEMONS_FILE } from './frr-speaks.ts';
import type { BoundFiles, Image, ImageStart, ServiceSpec } from './service.ts';
import { routerSysctls } from './sysctl.ts';

const RULES = '/etc/nftables.conf';
const CONNTRACKD = '/etc/conntrackd/conntrackd.conf';

/** A firewall is several daemons in one node; which, the bound files say. */
export const firewall: Image = {
  name: 'firewall',
  about:
    'a firewall that runs each of nftables, conntrackd, FRRouting and keepalived whose configuration is bound',
  standsFor: [],
  level: 'pid',
  takes: { memoryMb: 25, processes: 6 },
  packages: ['conntrackd', 'frr', 'keepalived'],
  programs: ['/usr/sbin/nft', '/usr/sbin/conntrackd', ...keepalivedPrograms, ...frrPrograms],
  privateDirectories: [
    ...frrDirectories,
    // Debian's conntrackd.conf has its lock file in /var/lock, which is /run/lock
    { path: '/run/lock', mode: 0o1777 },
  ],
  environment: {
    '<any>': "available as '$NAME' in a keepalived.conf that contains 'include node.conf'",
  },
  sysctls: {
    ...routerSysctls,
    // a TCP connection that was not seen from its start is not one: what a pair without state sync would lose, is lost
    'net.netfilter.nf_conntrack_tcp_loose': '0',
    // packet counters tell the observer conntrack which firewall carries a session
    'net.netfilter.nf_conntrack_acct': '1',
  },
  notices: frrNotices,
  start: startFirewall,
};

/**
 * No control socket is named in conntrackd.conf(5) by default, the configuration chooses it; so "ready" is "has
 * started". After `exec`, because it binds to the address of its interface.
 */
const conntrackdService: ServiceSpec = {
  name: 'conntrackd',
  argv: ['/usr/sbin/conntrackd', '-C', CONNTRACKD],
  complaints: { stamp: /^.*?\b(?=warning|error)/i, messages: [[/./, 'notice']] },
  readyPath: null,
  afterExec: true,
};

function startFirewall(node: TopologyNode, _links: unknown, files: BoundFiles): ImageStart {
  const has = (path: string): boolean => files(path) !== undefined;
  const routing = has(DAEMONS_FILE) || has(FRR) ? frrStart(node, files) : undefined;
  return {
    files: { ...routing?.files, ...keepalivedFiles(node) },
    // rules first: nothing is forwarded before the policy is in force
    setUp: has(RULES) ? [['nft', '-f', RULES]] : [],
    services: [
      ...(routing?.services ?? []),
      ...(has(CONNTRACKD) ? [conntrackdService] : []),
      ...(has(KEEPALIVED_CONFIGURATION) ? [keepalivedService(files)] : []),
    ],
    configure: routing?.configure ?? [],
    ...(routing?.configureSays && { configureSays: routing.configureSays }),
  };
}
