import assert from 'node:assert/strict';
import { findHiddenErrors } from '../../../../src/lab/drivers/shell/hidden-errors.ts';
import { readUntracedCode } from '../../../../src/lab/drivers/shell/untraced-commands.ts';

describe('findHiddenErrors', () => {
  const cases = [
    ['tc qdisc add dev eth1 root netem dealy 1ms; true', 'What is "dealy"?', true],
    ['echo 1 > /proc/sys/x; true', 'sh: 1: cannot create /proc/sys/x: Directory nonexistent', true],
    ['ip link set eth9 up; true', 'Cannot find device "eth9"', true],
    ['ip link add x type team || true', 'Error: Unknown device type.', true],
    ['teamd -d || true', 'sh: 1: teamd: not found', true],
    ['ip link del d0; ip link set eth9 up; true', 'Cannot find device "eth9"', true],
    ['ip link set eth9 up; echo try again if needed', 'Cannot find device "eth9"', true],
    ['vtysh -c "conf t" -c "routr bgp 1"; true', '% Unknown command: routr bgp 1', true],
    ['until ip link show eth1; do :; done; ip link set eth1 up; true', 'Device "eth1" does not exist.', false],
    ['echo routr | vtysh', '% Unknown command: routr', true],
    ['ip link del x 2>/dev/null; ip link set x up; true', 'Cannot find device "x"', true],
    ['ip link del eth9; true', 'Cannot find device "eth9"', false],
    ['ip address add 10.0.0.1/24 dev eth1; true', 'RTNETLINK answers: File exists', false],
    ['modprobe 8021q; true', 'sh: 1: modprobe: not found', false],
  ];

  for (const [command, error, stream] of [
    ['sh -c "echo x >/no/f" 2>&1', "sh: can't create /no/f: nonexistent directory", 'stdout'],
    ['/helper.sh', "/helper.sh: line 2: can't open /no/f: no such file", 'stderr'],
    ['ip link set eth9 up', 'Cannot find device "eth9"', 'stderr'],
  ]) {
    it(`accepts '${error}' once for each handled failure`, () => {
      const empty = { code: 0, signal: null, stdout: '', stderr: '' };
      const innerFailures = [{ ...empty, argv: [command], code: 1, [stream]: error, isHandled: true, isMuted: false }];
      const find = (count) =>
        findHiddenErrors({ ...empty, argv: ['/s.sh'], [stream]: `${error}\n`.repeat(count), innerFailures });
      assert.deepEqual([find(1), find(2)], [[], [error]]);
    });
  }

  it('does not report the error of a harmless failure again', () => {
    const result = { argv: ['ip', 'link', 'del', 'x'], code: 1, stdout: '', stderr: 'Cannot find device "x"\n' };
    assert.deepEqual(findHiddenErrors(result), []);
  });

  for (const [script, error, isReported] of cases) {
    it(`${isReported ? 'reports' : 'accepts'} '${error}' of: ${script}`, () => {
      const argv = ['sh', '-c', script];
      const untraced = readUntracedCode({ runInNamespaces: (body) => body() }, { argv, isTraced: false });
      const result = { argv, untraced, code: 0, signal: null, stdout: '', stderr: `${error}\n` };
      assert.deepEqual(findHiddenErrors(result), isReported ? [error] : []);
    });
  }
});
