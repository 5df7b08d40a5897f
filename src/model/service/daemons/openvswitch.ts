import type { TopologyLink, TopologyNode } from '../../topology/topology.ts';
import { bridge, getBridgeMacAddress, listBridgePorts } from './bridge.ts';
import type { WarningPatterns } from '../log-warnings.ts';
import type { ImageDefinition, ImageStartPlan } from '../service.ts';

const RUN_DIRECTORY = '/run/openvswitch';
const DATABASE = `${RUN_DIRECTORY}/conf.db`;
const SOCKET = `${RUN_DIRECTORY}/db.sock`;
const OVSDB_SERVER_PATH = '/usr/sbin/ovsdb-server';
const VSWITCHD_PATH = '/usr/sbin/ovs-vswitchd';
/** ovs-appctl finds a daemon by its PID file. */
const DAEMON_OPTIONS = ['--pidfile', '-vsyslog:off', '-vconsole:info'];
/**
 * Open vSwitch 3.1.0 detects no CPUs in the first 10 s of system uptime. If it starts that early, as in the embedded
 * kernel, it never receives a frame.
 */
const WAIT_FOR_UPTIME = 'IFS=. read -r up _ </proc/uptime; [ "$up" -ge 10 ] || sleep $((10 - up))';

const LOG_WARNINGS: WarningPatterns = {
  stamp: /^\S+\|(?:WARN|ERR)\|/,
  messages: [
    // The kernel lacks the module.
    [/^failed to (?:open datapath|create bridge)/, 'other-lab'],
    [/^could not (?:open|add) network device/, 'notice'],
  ],
};

/**
 * Open vSwitch on the kernel datapath. A lab configures it with ovs-vsctl in `exec`. RSTP is enabled from the start,
 * because frames would otherwise loop in a ring topology.
 */
export const openvswitch: ImageDefinition = {
  name: 'openvswitch',
  about: "a switch: an Open vSwitch bridge (br0) across all of the node's links, with RSTP",
  replaces: [],
  isolation: 'pid',
  footprint: { memoryMb: 24, processes: 10 },
  packages: ['openvswitch-switch'],
  hasOwnLockFile: true,
  programs: [OVSDB_SERVER_PATH, VSWITCHD_PATH, '/usr/bin/ovsdb-tool', '/usr/bin/ovs-vsctl'],
  privateDirectories: [{ path: RUN_DIRECTORY, mode: 0o755 }],
  environment: {},
  sysctls: bridge.sysctls,
  start: startSwitch,
};

function startSwitch(node: TopologyNode, links: readonly TopologyLink[]): ImageStartPlan {
  const ports = listBridgePorts(node, links);
  const commands = [
    ['init'],
    ['add-br', 'br0'],
    ['set', 'bridge', 'br0', 'rstp_enable=true', `other_config:hwaddr=${getBridgeMacAddress(ports)}`],
    ...ports.map((port) => ['add-port', 'br0', port.interface]),
  ];
  return {
    files: {},
    setUp: [
      ['ovsdb-tool', 'create', DATABASE],
      ['sh', '-c', WAIT_FOR_UPTIME],
    ],
    services: [
      {
        name: 'ovsdb-server',
        argv: [OVSDB_SERVER_PATH, DATABASE, `--remote=punix:${SOCKET}`, ...DAEMON_OPTIONS],
        readyPath: SOCKET,
      },
      {
        name: 'ovs-vswitchd',
        argv: [VSWITCHD_PATH, `unix:${SOCKET}`, ...DAEMON_OPTIONS],
        readyPath: `${RUN_DIRECTORY}/ovs-vswitchd.pid`,
        warningPatterns: LOG_WARNINGS,
      },
    ],
    configure: [['ovs-vsctl', '--timeout=30', ...commands.flatMap((words) => ['--', ...words])]],
  };
}
