import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { diffHostSettings, readHostSettings } from '../../../../../src/orchestration/runner/machine/host-settings.ts';

/**
 * A test program that runs these commands in its network namespace. It prints the differences that `diffHostSettings`
 * detects after each one.
 */
const commands = [
  'ip link set e0 address 02:00:00:00:00:07',
  'ip link set e0 promisc on',
  'ip address add 10.2.0.1/24 dev e0',
  'ip link set e0 up',
  'ip link set e0 mtu 1400',
  'ip address add 10.1.0.1/24 dev e0',
  'ip route add 10.9.0.0/16 via 10.1.0.2',
  'ip rule add pref 77 to 10.9.0.0/16 blackhole',
  'tc qdisc replace dev e0 root pfifo limit 10',
  'tc qdisc change dev e0 root pfifo limit 20',
  'sysctl -qw net.ipv4.ip_forward=1',
];

// Not every kernel supports these.
const optionalCommands = [
  'tc qdisc add dev e0 clsact',
  'tc filter add dev e0 ingress matchall action drop',
  'ip -6 address add fd07::1/64 dev e1',
  'ip -6 route add blackhole fd09::/64',
  'ip -6 rule add pref 77 to fd09::/64 blackhole',
  'nft add table inet chaos',
  'nft delete table inet chaos',
];

const changes: Record<string, readonly string[]> = {};
let before = await readHostSettings();
// Only reused settings have the same array. Without reuse, the loop would not test the kernel's notifications.
if ('nft' in before) assert.equal((await readHostSettings())['link'], before['link']);
for (const command of [...commands, ...optionalCommands, 'ip link delete e0']) {
  const [program = '', ...args] = command.split(' ');
  const { status } = spawnSync(program, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  if (status !== 0 && optionalCommands.includes(command)) continue;
  const after = await readHostSettings();
  // A required command that fails causes no difference, which fails the test.
  changes[command] = diffHostSettings(before, after);
  before = after;
}
process.stdout.write(JSON.stringify(changes));
