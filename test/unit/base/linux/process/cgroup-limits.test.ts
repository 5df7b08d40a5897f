import assert from 'node:assert/strict';
import { cgroupAncestry } from '../../../../../src/base/linux/process/cgroup-limits.ts';

const V2_MOUNTINFO = '42 32 0:39 / /sys/fs/cgroup rw,relatime - cgroup2 cgroup2 rw';
const V1_MOUNTINFO = [
  '36 32 0:33 / /sys/fs/cgroup/memory rw,relatime - cgroup cgroup rw,memory',
  '40 32 0:37 / /sys/fs/cgroup/cpu rw,relatime - cgroup cgroup rw,cpu',
  '42 32 0:39 / /sys/fs/cgroup/unified rw,relatime - cgroup2 cgroup2 rw',
].join('\n');

describe('cgroupAncestry', () => {
  // Each row has a title, /proc/self/cgroup, /proc/self/mountinfo, the expected cgroups and their hierarchy.
  const cases = [
    [
      'lists the ancestors with cgroup v2',
      '0::/user.slice/me',
      V2_MOUNTINFO,
      ['', '/user.slice', '/user.slice/me'],
      '',
    ],
    ['lists the ancestors with cgroup v1', '4:memory:/a/b\n0::/', V1_MOUNTINFO, ['', '/a', '/a/b'], '/memory'],
    ['returns only the root in a cgroup namespace', '0::/', V2_MOUNTINFO, [''], ''],
    [
      'returns only the mount point if the cgroup itself is mounted',
      '4:memory:/docker/7\n0::/docker/7',
      V1_MOUNTINFO.replaceAll('0:33 / ', '0:33 /docker/7 '),
      [''],
      '/memory',
    ],
    ['returns only the mount point for a cgroup outside the mount', '0::/../other', V2_MOUNTINFO, [''], ''],
  ];
  for (const [title, groups, mounts, expected, hierarchy] of cases)
    it(title, () => {
      const paths = expected.map((path) => `/sys/fs/cgroup${hierarchy}${path}`);
      assert.deepEqual(cgroupAncestry('memory', groups, mounts), paths);
    });

  it('returns nothing when no cgroup is mounted', () =>
    assert.deepEqual(cgroupAncestry('pids', '0::/', '1 1 0:1 / / rw - ext4 /dev/vda rw'), []));
});
