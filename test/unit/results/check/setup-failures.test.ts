import assert from 'node:assert/strict';
import {
  findSetupFailures as findInPlan,
  suggestKernel,
  suggestMayFail,
} from '../../../../src/results/check/validity/setup-failures.ts';
import { runExecLines } from '../../../../src/lab/drivers/exec-lines.ts';
import { splitCommand } from '../../../../src/base/text/shlex.ts';
import { readEvents } from '../../../../src/results/check/log/read-log.ts';

const findSetupFailures = (events) =>
  findInPlan(readEvents(events.map((event) => `${JSON.stringify(event)}\n`).join('')).records, {
    topology: { nodes: [] },
  });

describe('findSetupFailures', () => {
  it("ignores an older log's notice about a command whose exit code was unknown", () => {
    const message =
      'chaos cannot tell whether /sbin/ip link set eth1 up worked, because it names its program with a path';
    const events = [
      { t: -1, type: 'notice', node: 'a', key: 'exec', message, harmless: false },
      { t: -1, type: 'notice', node: 'a', key: 'configuration', message, otherLab: true },
      { t: -1, type: 'notice', key: 'setup', message: `setup.sh may have failed: ${message}`, otherLab: true },
    ];
    assert.deepEqual(findSetupFailures(events), []);
  });

  it('skips only the lines that may-fail names, and suggests a key with the old and the new entries', () => {
    const exec = [['ssh-on'], ['ssh-on', '--all']];
    const nodes = ['a', 'b'].map((name) => ({ name, exec }));
    const plan = { topology: { nodes }, allowedFailures: [{ node: ['a'], exec: 'ssh-on' }] };
    const events = nodes.flatMap(({ name: node }) =>
      ['ssh-on', 'ssh-on --all'].map((command, execLine) => {
        return { t: -1, type: 'notice', key: 'exec', node, message: command, command, execLine, harmless: false };
      }),
    );
    assert.deepEqual(findInPlan(events, plan), ['a: ssh-on --all', 'b: ssh-on', 'b: ssh-on --all']);
    const entries = '{ node: a, exec: ssh-on }, { node: [a, b], exec: ssh-on --all }, { node: b, exec: ssh-on }';
    assert.ok(suggestMayFail(events, plan).includes(`may-fail: [${entries}]`));
  });

  it('counts a failure in any boot until the observation ends', () => {
    const failure = (t, key) => ({ t, type: 'notice', node: 'r1', key, message: `at ${t}` });
    const settled = { t: 9, type: 'settled', holds: true, conditions: [] };
    const events = [failure(-1, 'exec'), failure(5, 'sysctl'), settled, failure(10, 'exec')];
    assert.deepEqual(findSetupFailures(events), ['r1: at -1', 'r1 (after a restart): at 5']);
  });

  it('counts a harmless error if it may have skipped the commands after &&', () => {
    const notice = (command) => ({
      t: -1,
      type: 'notice',
      key: 'exec',
      message: `${command}: exit code 2: ${command.includes(' add ') ? 'File exists' : 'No such process'}`,
    });
    const lines = ['ip a add 10.0.0.1/24 dev eth1', 'ip route del 10.9.0.0/24'];
    assert.deepEqual(findSetupFailures(lines.map(notice)), []);
    assert.equal(findSetupFailures(lines.map((line) => notice(`sh -c ${line} && ip link del eth2`))).length, 2);
  });

  const ADD = 'ip address add 10.0.0.1/24 dev eth1';
  const EXISTS = 'RTNETLINK answers: File exists\nCommand failed -:1\n';
  const NO_DEVICE = 'Cannot find device "eth9"';
  for (const [lines, code, stderr, count] of [
    ["vtysh -c 'conf t' -c 'neighbor 10.0.0.1 remove-private-AS'", 1, '', 1],
    ['sh -c stop-ospf.sh', 127, 'sh: 1: stop-ospf.sh: not found', 1],
    ["sh -c 'pkill ospfd'", 127, 'sh: 1: pkill: not found', 1],
    ['cp /etc/down /tmp', 1, 'No such file or directory', 1],
    ['mkdir /data/a', 1, 'File exists', 1],
    ['ip link add x address 02:00:00:00:00:01 type dummy', 2, 'RTNETLINK answers: File exists', 1],
    ['ip link set eth9 down mtu 9000', 1, NO_DEVICE, 1],
    ['ip route del defualt', 1, 'Error: any valid prefix is expected rather than "defualt".', 1],
    ['rm /etc', 1, 'Is a directory', 1],
    [`${ADD}\nip route add default dev eth9`, 1, `${EXISTS}${NO_DEVICE}\nCommand failed -:2\n`, 1],
    [`${ADD}\nip route add default b`, 255, `${EXISTS}Error: "b" is a garbage.\n`, 1],
    [`${ADD}\nip route add default dev eth1`, 1, EXISTS, 0],
    ['ip link set eth9 up || true', 255, 'Error: "||" is a garbage.', 0],
    ['mkdir /a ||:', 1, 'Permission denied', 0],
    ['ip link set eth9 up || exit 1', 255, 'Error: "||" is a garbage.', 1],
    ['ip link del eth9 || true && ip link set eth1 up', 255, 'Error: "||" is a garbage.', 1],
    ['ethtool -K eth1 tx off || true', 127, 'not found', 1],
    ['ping -c1 10.0.0.9', 1, '', 0],
    ['ping -c1 --fast 10.0.0.9', 2, 'ping: invalid option', 1],
    ['ip link set dev eth9 down', 1, NO_DEVICE, 0],
    ['/sbin/ip -6 route del default', 2, 'RTNETLINK answers: No such process', 0],
    ['ip addr add 10.0.0.1/24 dev eth1', 2, 'Error: ipv4: Address already assigned.', 0],
    ['tc qdisc del dev eth1 root', 2, 'Error: Cannot delete qdisc with handle of zero.', 0],
    ['iptables -t nat -D POSTROUTING -j MASQUERADE', 1, 'iptables: Bad rule', 0],
    ["sh -c 'rm /a; sudo pkill ospfd >/dev/null 2>&1'", 1, '', 0],
  ]) {
    it(`finds ${count} failures in a new and in an older log of ${JSON.stringify(lines)}`, async () => {
      // A line that runs again after its batch prints only its own error.
      const getErrors = (argv) => (argv.includes('-batch') ? stderr : stderr.replace(EXISTS, ''));
      const exec = (argv) => Promise.resolve({ argv, code, signal: null, stdout: '', stderr: getErrors(argv) });
      const events = [];
      const node = { name: 'r1', topology: { exec: lines.split('\n').map(splitCommand) }, exec };
      await runExecLines(node, { onEvent: (event) => events.push({ t: -1, ...event }) });
      assert.ok(events.length > 0 && events.every(({ harmless }) => harmless !== undefined));
      assert.equal(findSetupFailures(events).length, count);
      assert.equal(findSetupFailures(events.map((event) => ({ ...event, harmless: undefined }))).length, count);
    });
  }

  it('counts a rejected sysctl, whatever its name is', () => {
    const message = 'net.ipv4.route.flush = x: invalid value';
    assert.deepEqual(findSetupFailures([{ t: -1, type: 'notice', key: 'sysctl', message }]), [message]);
  });
});

describe('suggestKernel', () => {
  it('suggests the embedded kernel only if the host kernel lacks a device type or a qdisc', () => {
    const failures = [
      'r1: ip link add red type vrf table 1: exit code 2: Error: Unknown device type.',
      'r1: tc qdisc add dev eth1 root netem: exit code 2: Error: Specified qdisc kind is unknown.',
    ];
    for (const failure of failures) {
      assert.match(suggestKernel(failure, 'host'), /use --kernel embedded$/);
      assert.equal(suggestKernel(failure, 'embedded'), undefined);
    }
    assert.equal(suggestKernel('r1: ip link set eth9 up: Cannot find device "eth9"', 'host'), undefined);
  });
});
