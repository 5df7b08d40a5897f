/** A difference between chaos and Docker that is accepted. The reference page of Compose labs describes them for users. */
export interface KnownDifference {
  readonly reason: string;
  /** The projects that show the difference. The test fails if one of them does not. */
  readonly projects: readonly string[];
  /** Matches the start of a line: the container and its start ('db#2'), or the step ('step 3 in app'). */
  readonly source: RegExp;
  /** The rest of each line that `findDifferences` returns. */
  readonly facts: readonly string[];
  /** Set if the version or the configuration of Docker decides whether the difference occurs. */
  readonly dependsOnDocker?: true;
}

const ACTION = 'An action runs as root with all capabilities. `docker exec` uses the settings of the service.';
const ACTION_VARIABLES = ['env.LANG = C.UTF-8, but in Docker (absent)', 'env.TERM = dumb, but in Docker (absent)'];

export const KNOWN_DIFFERENCES: readonly KnownDifference[] = [
  {
    reason: 'Containers have no seccomp filter.',
    projects: ['shop', 'storage', 'processes'],
    source: /[^:]+/u,
    facts: ['status.Seccomp = 0, but in Docker 2'],
  },
  {
    reason: ACTION,
    projects: ['shop'],
    source: /step 1 in app/u,
    facts: [
      'status.Uid = 0 0 0 0, but in Docker 1000 1000 1000 1000',
      'status.Gid = 0 0 0 0, but in Docker 50 50 50 50',
      'status.CapEff = 3fffffffff, but in Docker 0',
      'status.CapBnd = 3fffffffff, but in Docker a80425fb',
      'groups = 0, but in Docker 50 60',
      'env.HOME = /root, but in Docker /',
      ...ACTION_VARIABLES,
    ],
  },
  {
    reason: ACTION,
    projects: ['processes'],
    source: /step \d in \S+/u,
    facts: [
      'status.Uid = 0 0 0 0, but in Docker 7 7 7 7',
      'status.Gid = 0 0 0 0, but in Docker 7 7 7 7',
      ...['0', '400'].map((set) => `status.CapEff = 3fffffffff, but in Docker ${set}`),
      ...['a80425fb', 'a82425fb', '400'].map((set) => `status.CapBnd = 3fffffffff, but in Docker ${set}`),
      ...['7 50', '0 50 70'].map((groups) => `groups = 0, but in Docker ${groups}`),
      'env.HOME = /root, but in Docker /home/box',
      'open-files = ok 4096, but in Docker ok 200',
      ...ACTION_VARIABLES,
    ],
  },
  {
    reason: '`security_opt` is ignored.',
    projects: ['processes'],
    source: /no-capabilities#1|step 3 in no-capabilities/u,
    facts: ['status.NoNewPrivs = 0, but in Docker 1'],
  },
  {
    reason: '/proc/sys is writable without `privileged`.',
    projects: ['processes'],
    source: /plain-root#1/u,
    facts: ['sysctl = ok net.ipv4.ip_default_ttl = 9, but in Docker failed: Read-only file system'],
  },
  {
    reason: 'All nodes have /dev/net/tun and /dev/ppp.',
    projects: ['processes'],
    source: /plain-root#1/u,
    facts: [
      'devices = ok fd full mqueue net null ppp ptmx pts random shm stderr stdin stdout tty urandom zero, ' +
        'but in Docker ok fd full mqueue null ptmx pts random shm stderr stdin stdout tty urandom zero',
    ],
  },
  {
    reason: 'With `init`, PID 1 only reaps orphans. chaos starts the command itself.',
    projects: ['processes'],
    source: /with-init#1/u,
    facts: ['pid = is 1: 0, child of 1: 0, but in Docker is 1: 0, child of 1: 1'],
  },
  {
    reason: 'All nodes forward IPv4 packets and have ::1. In Docker, the machine and the version decide this.',
    projects: ['processes'],
    source: /limits#1/u,
    facts: [
      'sysctl.net/ipv4/ip_forward = ok 1, but in Docker ok 0',
      'sysctl.net/ipv6/conf/lo/disable_ipv6 = ok 0, but in Docker ok 1',
    ],
    dependsOnDocker: true,
  },
  {
    reason: 'A tmpfs has the same mode at each start. After a restart, runc copies the mode of the mount point.',
    projects: ['storage'],
    source: /first#[23]/u,
    facts: ['file./scratch = directory 1777 0:0, but in Docker directory 755 0:0'],
    dependsOnDocker: true,
  },
  {
    reason: 'chaos applies the `ro` of `volumes_from`, as the specification says. Compose 2.26 does not.',
    projects: ['storage'],
    source: /step 2 in borrower/u,
    facts: ['write./data/borrowed = failed: Read-only file system, but in Docker ok'],
    dependsOnDocker: true,
  },
  {
    reason: 'A lab has no DNS server to which the resolver could forward a query.',
    projects: ['names'],
    source: /step 4 in twin/u,
    facts: ['a.nothing', 'a.copy', 'aaaa.nothing', 'srv.both', 'txt.both'].map(
      (query) => `dns.${query} = SERVFAIL, but in Docker NXDOMAIN`,
    ),
  },
  {
    reason: 'A container without a network does not get the DNS servers of the machine.',
    projects: ['names'],
    source: /alone#1/u,
    facts: ['/etc/resolv.conf = ok, but in Docker ok nameserver 172.17.0.1'],
  },
  {
    reason: 'An internal network has no default route. Docker 20.10 adds the route and drops the packets.',
    projects: ['names'],
    source: /hidden#1|step 9 in hidden/u,
    facts: [
      'routes = ok 10.3.0.0/24 scope link, but in Docker ok 10.3.0.0/24 scope link default via 10.3.0.1',
      'reach.10.1.0.100:7000 = no network, but in Docker no answer',
    ],
    dependsOnDocker: true,
  },
  {
    reason: "Ports are published with NAT alone. On 127.0.0.1, Docker's proxy accepts the connection and closes it.",
    projects: ['names'],
    source: /step 12 in host/u,
    facts: ['reach.127.0.0.1/8004 = refused, but in Docker no answer'],
  },
  {
    reason: 'The NAT rule of a published port stays while its container is stopped.',
    projects: ['restarts'],
    source: /step [59] in host/u,
    facts: ['reach.127.0.0.1/8000 = no answer, but in Docker refused'],
  },
];

/** Returns the differences that are not known, and the known differences that are expected but have not occurred. */
export function compareWithKnown(project: string, differences: readonly string[]) {
  const known = KNOWN_DIFFERENCES.filter(({ projects }) => projects.includes(project)).flatMap(({ facts, ...rest }) =>
    facts.map((fact) => ({ ...rest, fact })),
  );
  const matches = ({ source, fact }: (typeof known)[number], line: string): boolean =>
    new RegExp(`^(?:${source.source}): (?<fact>.*)$`, 'u').exec(line)?.groups?.['fact'] === fact;
  return {
    unknown: differences.filter((line) => !known.some((each) => matches(each, line))),
    absent: known
      .filter((each) => !each.dependsOnDocker && !differences.some((line) => matches(each, line)))
      .map(({ fact }) => fact),
  };
}
