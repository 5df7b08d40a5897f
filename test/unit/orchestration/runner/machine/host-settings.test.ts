import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { withSystemPath } from '../../../../../src/base/linux/paths/system-path.ts';
import {
  diffHostSettings,
  readHostSettings,
  type HostSettings,
} from '../../../../../src/orchestration/runner/machine/host-settings.ts';

const before: HostSettings = {
  link: ['eth0 UP mtu 1500', 'lo UP mtu 65536'],
  route: ['eth0 default 192.0.2.1'],
  qdisc: ['eth0 {"kind":"fq_codel"}'],
  nft: ['{"table":{"name":"filter"}}'],
  sysctl: ['net/ipv4/ip_forward = 0'],
};

/** The categories that every user can read. */
const CATEGORIES = ['address', 'filter', 'link', 'mount', 'qdisc', 'route', 'rule', 'sysctl'];

describe('the host settings', () => {
  it('reports no differences if nothing changed', async () => {
    const settings = await readHostSettings();
    assert.ok(
      CATEGORIES.every((part) => settings[part] !== undefined),
      Object.keys(settings).join(),
    );
    assert.deepEqual(diffHostSettings(settings, await readHostSettings()), []);
  });

  it('reports each changed line', () => {
    const after: HostSettings = {
      ...before,
      qdisc: ['eth0 {"kind":"netem"}'],
      sysctl: ['net/ipv4/ip_forward = 1'],
      route: [],
    };
    assert.deepEqual(diffHostSettings(before, after), [
      '- route eth0 default 192.0.2.1',
      '- qdisc eth0 {"kind":"fq_codel"}',
      '+ qdisc eth0 {"kind":"netem"}',
      '- sysctl net/ipv4/ip_forward = 0',
      '+ sysctl net/ipv4/ip_forward = 1',
    ]);
  });

  it('ignores new objects of other programs, but not those with a chaos name', () => {
    const after: HostSettings = {
      ...before,
      link: [...(before['link'] ?? []), 'veth12 UP mtu 1500', 'w1a UP mtu 1500'],
      route: [...(before['route'] ?? []), 'veth12 172.17.0.0/16'],
      nft: [...(before['nft'] ?? []), '{"table":{"name":"docker"}}', '{"table":{"name":"chaos"}}'],
    };
    assert.deepEqual(diffHostSettings(before, after), ['+ link w1a UP mtu 1500', '+ nft {"table":{"name":"chaos"}}']);
  });

  it('ignores removed mounts, and reports a category that became unreadable', () => {
    const mounted = { ...before, mount: ['/mnt/backup ext4 /dev/sdb1 rw'] };
    assert.deepEqual(diffHostSettings(mounted, { ...mounted, mount: [] }), []);
    const { route: _, ...unread } = before;
    assert.match(diffHostSettings(before, unread).join(), /^\? route: .* not after it$/);
  });

  it('detects each kind of change that a run could make, in a private namespace', function () {
    if (spawnSync('unshare', ['--user', '--map-root-user', '--net', 'true']).status !== 0) {
      this.skip();
    }
    const program = fileURLToPath(new URL('host-settings-program.ts', import.meta.url));
    const script = `sysctl -qw net.ipv4.ip_forward=0; ip link add e0 type veth peer name e1; exec "$0" --import tsx "$1"`;
    const argv = ['--user', '--map-root-user', '--net', 'sh', '-c', script, process.execPath, program];
    const output = execFileSync('unshare', argv, { encoding: 'utf8', env: withSystemPath() });
    const detected = JSON.parse(output) as Record<string, string[]>;
    for (const [command, changes] of Object.entries(detected)) {
      assert.ok(changes.length > 0, `${command} was not detected`);
    }
  });
});
