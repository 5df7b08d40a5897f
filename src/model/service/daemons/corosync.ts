import { FENCE_AGENT_PATH, fenceAgentScript } from './fence-agent.ts';
import type { BoundFileReader, ImageDefinition, ImageStartPlan, ServiceSpec } from '../service.ts';

const CONFIG_PATH = '/etc/corosync/corosync.conf';
const RESOURCES_PATH = '/etc/pacemaker/cib.xml';
const CIB_PATH = '/var/lib/pacemaker/cib/cib.xml';

export const corosync: ImageDefinition = {
  name: 'corosync',
  about: `a corosync cluster member, configured by a bind to ${CONFIG_PATH}; also runs pacemaker if ${RESOURCES_PATH} is bound`,
  replaces: [],
  isolation: 'pid',
  footprint: { memoryMb: 30, processes: 5 },
  packages: ['corosync', 'corosync-qdevice', 'pacemaker', 'pacemaker-cli-utils', 'resource-agents'],
  mainPackage: 'corosync',
  hasOwnLockFile: true,
  programs: ['/usr/sbin/corosync', '/usr/sbin/pacemakerd'],
  privateDirectories: [],
  environment: {},
  sysctls: {},
  supportsFencing: true,
  start: (_node, _links, files) => startMember(files),
};

function startMember(files: BoundFileReader): ImageStartPlan {
  const configuration = files(CONFIG_PATH) ?? '';
  const resources = files(RESOURCES_PATH);
  return {
    files: { [FENCE_AGENT_PATH]: fenceAgentScript },
    setUp:
      resources === undefined
        ? []
        : [['install', '-o', 'hacluster', '-g', 'haclient', '-m', '600', RESOURCES_PATH, CIB_PATH]],
    services: [
      corosyncService,
      ...(/^\s*device\s*\{/m.test(configuration) ? [qdeviceService] : []),
      ...(resources === undefined ? [] : [pacemakerService]),
    ],
    configure: [],
  };
}

/**
 * Runs without real-time scheduling, as in a container. corosync busy-waits for the last millisecond of each timer, and
 * the warp clock (virtual time) does not advance while a real-time process runs.
 */
const corosyncService: ServiceSpec = {
  name: 'corosync',
  argv: ['/usr/bin/setpriv', '--bounding-set', '-sys_nice', '/usr/sbin/corosync', '-f'],
  readyPath: '/run/corosync.pid',
  afterExec: true,
};

/**
 * Waits for corosync's socket. Its PID file appears earlier, and qdevice exits if it cannot connect. It then lets the
 * members find each other. If qdevice registers while they merge, a peer gets the device's votes from a node that it
 * does not know yet, and aborts on an assertion in votequorum.c.
 */
const WAIT_FOR_COROSYNC = 'until grep -q @cmap /proc/net/unix; do sleep 0.1; done; sleep 0.2; exec "$0" "$@"';

const qdeviceService: ServiceSpec = {
  name: 'qdevice',
  argv: ['/bin/sh', '-c', WAIT_FOR_COROSYNC, '/usr/sbin/corosync-qdevice', '-f'],
  readyPath: '/run/corosync-qdevice/corosync-qdevice.pid',
  afterExec: true,
};

const pacemakerService: ServiceSpec = {
  name: 'pacemaker',
  argv: ['/usr/sbin/pacemakerd', '-f'],
  env: { PCMK_logfile: 'none', PCMK_logfacility: 'none', PCMK_stderr: 'yes' },
  readyPath: null,
  afterExec: true,
};
