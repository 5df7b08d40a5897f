import { spawnSync } from 'node:child_process';
import { SYSTEM_PATH } from './find-program.ts';
import { hostIsolation, type Isolation } from './host-isolation.ts';

/** Something that a kernel may have or not: a type of `ip link add`, or a queueing discipline of `tc`. */
export interface KernelPart {
  readonly type: 'link' | 'qdisc';
  readonly name: string;
}

/** What the host's kernel lets this user do. Each is tried, in a namespace of its own: versions say nothing. */
export interface Abilities {
  /** how namespaces can be had; null where they can't */
  readonly namespaces: Isolation['who'] | null;
  readonly veth: boolean;
  readonly bridge: boolean;
  /** packet scheduler that delays, loses, reorders */
  readonly netem: boolean;
  /** nftables at a device's ingress, with forwarding to another: what every wire is made of */
  readonly nftNetdev: boolean;
  /** of the parts that were asked for */
  readonly lacking?: readonly KernelPart[];
  /** why a try failed, as the tool said it */
  readonly said: Readonly<Record<string, string>>;
}

const TRIES = ['veth', 'bridge', 'netem', 'nftNetdev'] as const;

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
const ARGUMENTS: Readonly<Record<string, string>> = {
  vlan: 'id 7',
  vxlan: 'id 7 dstport 4789',
  geneve: 'id 7 remote 192.0.2.1',
  vrf: 'table 7',
  tbf: 'rate 1mbit burst 16kb latency 50ms',
};

/** On top of another device. */
const STACKED: readonly string[] = ['vlan', 'macvlan', 'macvtap', 'ipvlan', 'ipvtap', 'macsec'];

/** How the kernel refuses what it has not; a device that only lacks arguments is there. */
const UNKNOWN =
  /unknown device type|qdisc kind is unknown|operation not supported|qdisc.*not found|no such file/i;

/** Takes about 30 ms. */
export function abilities(parts: readonly KernelPart[] = []): Abilities {
  const isolation = hostIsolation();
  const answers = isolation === undefined ? new Map<string, string>() : attempts(isolation, parts);
  const lacking = parts.filter((part) => UNKNOWN.test(answers.get(keyOf(part)) ?? ''));
  const yes = (name: string): boolean => answers.get(name) === 'yes';
  const said = TRIES.filter((name) => !yes(name)).map((name) => {
    const answer = answers.get(name) ?? 'not tested: cannot create a namespace';
    return [name, answer.replace(/^no /, '').trim()] as const;
  });
  return {
    namespaces: isolation?.who ?? null,
    veth: yes('veth'),
    bridge: yes('bridge'),
    netem: yes('netem'),
    nftNetdev: yes('nftNetdev'),
    lacking,
    said: Object.fromEntries(said),
  };
}

function keyOf({ type, name }: KernelPart): string {
  return `${type}-${name}`;
}

/** Words for `attempt`: its name, then the command. */
function tryOf(part: KernelPart, index: number): string {
  const { type, name } = part;
  const rest = `${name} ${ARGUMENTS[name] ?? ''}`.trim();
  const on = STACKED.includes(name) ? 'link cw1 ' : '';
  const command =
    type === 'link'
      ? `ip link add ${on}name cp${String(index)} type ${rest}`
      : `tc qdisc replace dev cw1 ${['ingress', 'clsact'].includes(name) ? '' : 'root '}${rest}`;
  return `${keyOf(part)} ${command}`;
}

function attempts(isolation: Isolation, parts: readonly KernelPart[]): Map<string, string> {
  const [program, ...argv] = isolation.enter;
  const result = spawnSync(program, [...argv, 'sh', '-c', SCRIPT, 'sh', ...parts.map(tryOf)], {
    encoding: 'utf8',
    env: { PATH: SYSTEM_PATH, LC_ALL: 'C' },
    timeout: 20_000,
    killSignal: 'SIGKILL',
  });
  const lines = result.stdout.split('\n').filter((line) => line.includes(' '));
  return new Map(lines.map((line) => [line.split(' ', 1)[0] ?? '', line.replace(/^\S+ /, '')]));
}
