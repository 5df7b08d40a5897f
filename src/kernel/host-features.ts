import { spawnSync } from 'node:child_process';
import { SYSTEM_PATH } from './find-program.ts';
import { detectHostIsolation, type Isolation } from './host-isolation.ts';

/** Something that a kernel may have or not: a type of `ip link add`, or a queueing discipline of `tc`. */
export interface KernelFeature {
  readonly type: 'link' | 'qdisc';
  readonly name: string;
}

/** What the host's kernel lets this user do. Each is tried, in a namespace of its own: versions say nothing. */
export interface HostFeatures {
  /** how namespaces can be had; null where they can't */
  readonly namespaces: Isolation['who'] | null;
  readonly veth: boolean;
  readonly bridge: boolean;
  /** packet scheduler that delays, loses, reorders */
  readonly netem: boolean;
  /** nftables at a device's ingress, with forwarding to another: what every wire is made of */
  readonly nftNetdev: boolean;
  /** of the parts that were asked for */
  readonly missing?: readonly KernelFeature[];
  /** why a try failed, as the tool said it */
  readonly errors: Readonly<Record<string, string>>;
}

const BASIC_FEATURES = ['veth', 'bridge', 'netem', 'nftNetdev'] as const;

/** Names of two letters and a digit: shorter ones abbreviate keywords of ip(8). */
const SCRIPT = `
attempt() { name=$1; shift; said=$("$@" 2>&1) && echo "$name yes" || echo "$name no $said" | tr '\\n' ' '; echo; }
ruleset='table netdev t { chain c { type filter hook ingress device "cw0" priority 0; fwd to "cw1"; }; }'
attempt veth ip link add cw0 type veth peer name cw1
attempt bridge ip link add cb0 type bridge
attempt netem tc qdisc add dev cw0 root netem delay 1ms loss random 1%
attempt nftNetdev nft "$ruleset"
for part; do attempt $part; done
`;

/** What ip(8) and tc(8) want to be told before they ask the kernel. */
const REQUIRED_ARGUMENTS: Readonly<Record<string, string>> = {
  vlan: 'id 7',
  vxlan: 'id 7 dstport 4789',
  geneve: 'id 7 remote 192.0.2.1',
  vrf: 'table 7',
  tbf: 'rate 1mbit burst 16kb latency 50ms',
};

/** On top of another device. */
const STACKED_DEVICES: readonly string[] = [
  'vlan',
  'macvlan',
  'macvtap',
  'ipvlan',
  'ipvtap',
  'macsec',
];

/** How the kernel refuses what it has not; a device that only lacks arguments is there. */
const UNSUPPORTED_ERROR =
  /unknown device type|qdisc kind is unknown|operation not supported|qdisc.*not found|no such file/i;

/** Takes about 30 ms. */
export function detectHostFeatures(features: readonly KernelFeature[] = []): HostFeatures {
  const isolation = detectHostIsolation();
  const results =
    isolation === undefined ? new Map<string, string>() : runAttempts(isolation, features);
  const lacking = features.filter((feature) =>
    UNSUPPORTED_ERROR.test(results.get(featureKey(feature)) ?? ''),
  );
  const works = (name: string): boolean => results.get(name) === 'yes';
  const errors = BASIC_FEATURES.filter((name) => !works(name)).map((name) => {
    const result = results.get(name) ?? 'not tested: cannot create a namespace';
    return [name, result.replace(/^no /, '').trim()] as const;
  });
  return {
    namespaces: isolation?.who ?? null,
    veth: works('veth'),
    bridge: works('bridge'),
    netem: works('netem'),
    nftNetdev: works('nftNetdev'),
    missing: lacking,
    errors: Object.fromEntries(errors),
  };
}

function featureKey({ type, name }: KernelFeature): string {
  return `${type}-${name}`;
}

/** Words for `attempt`: its name, then the command. */
function toAttemptArguments(feature: KernelFeature, index: number): string {
  const { type, name } = feature;
  const rest = `${name} ${REQUIRED_ARGUMENTS[name] ?? ''}`.trim();
  const parent = STACKED_DEVICES.includes(name) ? 'link cw1 ' : '';
  const command =
    type === 'link'
      ? `ip link add ${parent}name cp${String(index)} type ${rest}`
      : `tc qdisc replace dev cw1 ${['ingress', 'clsact'].includes(name) ? '' : 'root '}${rest}`;
  return `${featureKey(feature)} ${command}`;
}

function runAttempts(
  isolation: Isolation,
  features: readonly KernelFeature[],
): Map<string, string> {
  const [program, ...argv] = isolation.prefix;
  const result = spawnSync(
    program,
    [...argv, 'sh', '-c', SCRIPT, 'sh', ...features.map(toAttemptArguments)],
    {
      encoding: 'utf8',
      env: { PATH: SYSTEM_PATH, LC_ALL: 'C' },
      timeout: 20_000,
      killSignal: 'SIGKILL',
    },
  );
  const lines = result.stdout.split('\n').filter((line) => line.includes(' '));
  return new Map(lines.map((line) => [line.split(' ', 1)[0] ?? '', line.replace(/^\S+ /, '')]));
}
