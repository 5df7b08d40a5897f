import type { TopologyNode } from '../lab/topology.ts';
import type { WarningPatterns } from './log-warnings.ts';
import {
  FRR_CONFIG_PATH,
  FRR_DAEMONS_PATH,
  findRequiredDaemons,
  startsDaemonsManually,
} from './frr-required-daemons.ts';
import type { BoundFiles, ImageStartPlan, PrivateDirectory, ServiceSpec } from './service.ts';

/** Daemons in the order in which frrcommon.sh starts them. */
const DAEMONS = [
  'mgmtd',
  'zebra',
  'bgpd',
  'ripd',
  'ripngd',
  'ospfd',
  'ospf6d',
  'isisd',
  'babeld',
  'pimd',
  'pim6d',
  'ldpd',
  'nhrpd',
  'eigrpd',
  'sharpd',
  'pbrd',
  'staticd',
  'bfdd',
  'fabricd',
  'vrrpd',
  'pathd',
] as const;

/** Not in the file of daemons: frrcommon.sh starts them whatever it says. */
const ALWAYS_ON: readonly string[] = ['zebra', 'mgmtd', 'staticd'];

/** What frrcommon.sh takes for "no"; `bgpd=true` and `bgpd=1` turn it on like `bgpd=yes`. */
const OFF_VALUES: readonly string[] = ['', 'no', '0'];

/**
 * What daemons of FRR write where the kernel has no part that they need: neighbours are there all the same, and nothing is
 * forwarded.
 */
const daemonWarnings: WarningPatterns = {
  stamp: /^[\d/]+ [\d:.]+ \w+: (?:\[[^\]]*\])*\s*/,
  messages: [
    [/Could not (?:enable mroute|create mroute socket)|PIM-SM will not work/, 'other-lab'],
    [/upcalls \d+ Protocol not available|Kernel is not compiled with/, 'other-lab'],
    [/does not support MD5|SEG6.*family\.$|sourcedest routes unsupported/, 'other-lab'],
    [/Refusing to start Virtual Router|unable to open a socket|Failed to bind /, 'notice'],
    [/can't open configuration|OK on old kernels/, 'nothing'],
  ],
};

/** Said each time by a kernel without MPLS: it counts where the configuration uses that. */
const mplsWarnings: WarningPatterns = {
  ...daemonWarnings,
  messages: [[/Disabling MPLS support/, 'other-lab'], ...daemonWarnings.messages],
};
const USES_MPLS = /^\s*(?:mpls\b|.*\blabel \d|segment-routing (?:on|global-block|prefix))/m;

/** What vtysh says of a line that this version does not know. What is for logs and people changes no packet. */
const vtyshWarnings: WarningPatterns = {
  stamp: /^/,
  messages: [
    [
      /Unknown command(?:\[\d+\])?: *(?:no )?(?:log|agentx|debug|password|enable|banner|line|service|username|hostname|domainname|frr|end|exit)\b/,
      'nothing',
    ],
    [/Unknown command/, 'other-lab'],
    [/\S/, 'notice'],
  ],
};

/** What belongs to FRR's own user: a user namespace in which that user is not mapped cannot copy such directories up. */
export const frrDirectories: readonly PrivateDirectory[] = [
  { path: '/etc/frr', mode: 0o755, user: 'frr', group: 'frr' },
  { path: '/var/log/frr', mode: 0o755, user: 'frr', group: 'frr' },
];

export const frrPrograms: readonly string[] = ['/usr/lib/frr/zebra', '/usr/bin/vtysh'];

/**
 * The daemons that /etc/frr/daemons turns on, in the foreground, on their default paths, and `vtysh -b` to give them
 * the integrated /etc/frr/frr.conf. Without a file of daemons those that the configuration speaks of: images of other people
 * have theirs turned on in them.
 *
 * FRR makes /run/frr by itself (as root, then owned by frr). A daemon's .vty socket is the last thing that it opens, so
 * it stands for "ready"; zebra's comes after zserv.api, without which the others would retry after 10 s only.
 * @throws RangeError for a daemon that is turned on and unknown
 */
export function planFrrStart(node: TopologyNode, files: BoundFiles): ImageStartPlan {
  const config = files(FRR_CONFIG_PATH);
  const defaultDaemonsFile = generateDaemonsFile(node, files);
  const settings = parseDaemonsFile(files(FRR_DAEMONS_PATH) ?? defaultDaemonsFile);
  const services = DAEMONS.filter((daemon) => shouldStart(daemon, settings, config ?? '')).map(
    (daemon) => ({
      ...frrDaemon(daemon, settings),
      complaints: USES_MPLS.test(config ?? '') ? mplsWarnings : daemonWarnings,
      ...(daemon === 'mgmtd'
        ? { ifPresent: true as const }
        : daemon !== 'zebra' && { lostWithout: 'its configuration has no effect' }),
      reconfigure: reloadCommand(daemon, config !== undefined),
    }),
  );
  return {
    // without it vtysh complains on every call
    files: {
      '/etc/frr/vtysh.conf': 'service integrated-vtysh-config\n',
      // as the image has it: labs edit it (sed -i s/bgpd=no/bgpd=yes/) and start again (frrinit.sh restart)
      [FRR_DAEMONS_PATH]: defaultDaemonsFile,
    },
    setUp: [],
    services,
    configure: config === undefined ? [] : [['vtysh', '-b']],
    configureSays: vtyshWarnings,
  };
}

/** Gives a restarted daemon the saved configuration, as watchfrr does. `write memory` may have created that file during the run. */
function reloadCommand(daemon: string, isBound: boolean): readonly string[] {
  const argv = ['vtysh', '-b', '-d', daemon];
  return isBound ? argv : ['sh', '-c', `[ ! -e ${FRR_CONFIG_PATH} ] || exec ${argv.join(' ')}`];
}

/** A file of daemons for a node that binds none. */
function generateDaemonsFile(node: TopologyNode, files: BoundFiles): string {
  const enabled = startsDaemonsManually(node) ? [] : findRequiredDaemons(files);
  return DAEMONS.filter((daemon) => !ALWAYS_ON.includes(daemon))
    .map((daemon) => `${daemon}=${enabled.includes(daemon) ? 'yes' : 'no'}\n`)
    .join('');
}

/** What is said before anything runs of daemons that the configuration is for and the file of daemons does not turn on. */
export function frrNotices(node: TopologyNode, files: BoundFiles): readonly string[] {
  if (startsDaemonsManually(node)) return [];
  const daemons = files(FRR_DAEMONS_PATH);
  const settings = parseDaemonsFile(daemons ?? '');
  const disabled = findRequiredDaemons(files).filter((daemon) =>
    OFF_VALUES.includes(settings.get(daemon) ?? ''),
  );
  if (disabled.length === 0) return [];
  const lines = disabled.map((daemon) => `${daemon}=yes`).join(', ');
  const prefix = `the FRR configuration needs ${disabled.join(', ')}`;
  return [
    daemons === undefined
      ? `${prefix}, which chaos started although no ${FRR_DAEMONS_PATH} is bound; outside chaos, that file must contain ${lines}`
      : `${prefix}, which ${FRR_DAEMONS_PATH} does not enable, so that part has no effect; set ${lines} in that file`,
  ];
}

/**
 * zebra always, and mgmtd where there is one (since FRR 9): from FRR 10 on interface addresses and static routes of
 * frr.conf are its business, and vtysh passes over them in silence where it does not run. staticd only where the configuration has static routes: frrcommon.sh starts it always, but a process
 * that does nothing costs up to half a second of wall time in the embedded kernel.
 */
function shouldStart(
  daemon: string,
  settings: ReadonlyMap<string, string>,
  config: string,
): boolean {
  if (daemon === 'zebra' || daemon === 'mgmtd') return true;
  if (!OFF_VALUES.includes(settings.get(daemon) ?? '')) return true;
  return daemon === 'staticd' && /^\s*ip(?:v6)? route\s/m.test(config);
}

function frrDaemon(daemon: string, settings: ReadonlyMap<string, string>): ServiceSpec {
  const options =
    settings.get(`${daemon}_options`) ?? `-A ${daemon.endsWith('6d') ? '::1' : '127.0.0.1'}`;
  const profile = settings.get('frr_profile') ?? '';
  const optionStrings = [
    settings.get('frr_global_options') ?? '',
    profile && `-F ${profile}`,
    options,
  ];
  // -d is what the init script adds; here the daemon stays in the foreground and logs to its own log
  const args = optionStrings
    .join(' ')
    .split(/\s+/)
    .filter((word) => !['', '-d', '--daemon'].includes(word));
  return {
    name: daemon,
    argv: [`/usr/lib/frr/${daemon}`, ...args, '--log', 'stdout', '--log-level', 'info'],
    readyPath: `/run/frr/${daemon}.vty`,
  };
}

/** The assignments of /etc/frr/daemons, a shell fragment: quotes are taken off, comments are left out. */
function parseDaemonsFile(text: string): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  const assignment = /(?<=^|\s)#.*|(?<![^\s;])(\w+)=(?:"([^"]*)"|'([^']*)'|([^\s;]*))/gm;
  for (const { 1: name, 2: double, 3: single, 4: plain } of text.matchAll(assignment)) {
    if (name !== undefined) settings.set(name, double ?? single ?? plain ?? '');
  }
  return settings;
}
