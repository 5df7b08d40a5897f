import { getOwn } from '../../base/collections/maps.ts';
import { images } from './registry.ts';

/** The Debian package for each program that labs commonly call in `exec`. */
const PACKAGE_BY_PROGRAM: Readonly<Record<string, string>> = {
  arping: 'iputils-arping',
  ab: 'apache2-utils',
  birdc: 'bird2',
  brctl: 'bridge-utils',
  conntrack: 'conntrack',
  curl: 'curl',
  dhclient: 'isc-dhcp-client',
  dig: 'bind9-dnsutils',
  dnsmasq: 'dnsmasq-base',
  ethtool: 'ethtool',
  exabgp: 'exabgp',
  fping: 'fping',
  gobgp: 'gobgpd',
  haproxy: 'haproxy',
  host: 'bind9-host',
  hping3: 'hping3',
  htop: 'htop',
  ifconfig: 'net-tools',
  ifenslave: 'ifenslave',
  iftop: 'iftop',
  ip6tables: 'iptables',
  ipset: 'ipset',
  iperf: 'iperf',
  iperf3: 'iperf3',
  iptables: 'iptables',
  'iptables-restore': 'iptables',
  ipvsadm: 'ipvsadm',
  jq: 'jq',
  lldpd: 'lldpd',
  mtr: 'mtr-tiny',
  mcjoin: 'mcjoin',
  nc: 'netcat-openbsd',
  netperf: 'netperf',
  ngrep: 'ngrep',
  nft: 'nftables',
  nginx: 'nginx-light',
  nmap: 'nmap',
  nping: 'nmap',
  nslookup: 'bind9-dnsutils',
  oping: 'oping',
  'ovs-vsctl': 'openvswitch-switch',
  ping: 'iputils-ping',
  route: 'net-tools',
  rsync: 'rsync',
  scapy: 'python3-scapy',
  snmpwalk: 'snmp',
  socat: 'socat',
  sshd: 'openssh-server',
  strace: 'strace',
  sudo: 'sudo',
  tcpdump: 'tcpdump',
  tcptraceroute: 'tcptraceroute',
  teamd: 'libteam-utils',
  telnet: 'telnet',
  tracepath: 'iputils-tracepath',
  traceroute: 'traceroute',
  tshark: 'tshark',
  udhcpc: 'udhcpc',
  vconfig: 'vlan',
  wg: 'wireguard-tools',
  wget: 'wget',
};

/** These cannot work, because nodes have no external network. */
const PACKAGE_MANAGERS = ['apk', 'apt', 'apt-get', 'dnf', 'yum', 'pacman', 'microdnf'];

/** These packages are not in Debian main. */
const NOT_IN_DEBIAN = ['mcjoin', 'netperf'];
const PULL_ADVICE = 'pull an image that includes it: chaos images pull REFERENCE';

function formatPackageAdvice(name: string): string {
  return `add the package to the node with config: {vars: {chaos: {packages: [${name}]}}}`;
}

/** Returns advice for the first known program that a shell reports as missing. */
export function findMissingProgramAdvice(output: string): string | undefined {
  return [...output.matchAll(/(?<=[ /])[\w.-]+(?=: (?:command )?not found)/gu)]
    .map(([program]) => getMissingProgramAdvice(program))
    .find((advice) => advice !== undefined);
}

/** Returns advice for a program that an `exec` line calls but the node's image lacks. */
export function getMissingProgramAdvice(program: string): string | undefined {
  if (PACKAGE_MANAGERS.includes(program))
    return `nodes cannot install packages at run time; remove the install command, and ${formatPackageAdvice('NAME')}, where NAME is a Debian package`;
  const packageName = getOwn(PACKAGE_BY_PROGRAM, program);
  if (packageName === undefined) return undefined;
  const image = Object.values(images).find(({ packages }) => packages.includes(packageName));
  if (NOT_IN_DEBIAN.includes(packageName)) return PULL_ADVICE;
  if (image === undefined) return formatPackageAdvice(packageName);
  return `use the image ${image.name}, which includes it (--image OLD=${image.name}), or ${formatPackageAdvice(packageName)}`;
}
