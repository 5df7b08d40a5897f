import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LabContext } from '../../../src/lab/lab.ts';
import { askedSysctls, isOfNetwork, setSysctl } from '../../../src/lab/set-sysctl.ts';

describe('a sysctl of a node', () => {
  for (const key of ['net.ipv4.ip_forward', 'net/ipv4/conf/eth1.10/forwarding']) {
    it(`may be set: ${key}`, () => {
      assert(isOfNetwork(key));
    });
  }

  for (const key of [
    'vm.swappiness',
    'kernel/core_pattern',
    '../../etc/x',
    'net/../vm/swappiness',
    '/net/ipv4/ip_forward',
    'net/./x',
    '',
  ]) {
    it(`is the machine's, or none: '${key}'`, () => {
      assert(!isOfNetwork(key));
    });
  }

  it('that climbs writes to no file, and is a notice', () => {
    const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    try {
      const file = join(directory, 'file');
      writeFileSync(file, 'before');
      const notices: unknown[] = [];
      const context = { onEvent: (event: unknown) => notices.push(event) } as unknown as LabContext;
      setSysctl(`../..${file}`, '7', { name: 'a', asked: new Set([`../..${file}`]) }, context);
      assert.equal(readFileSync(file, 'utf8'), 'before');
      assert.match(JSON.stringify(notices), /"node":"a","key":"sysctls".*affect the whole machine/);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  it('that the kernel has not is another notice where the lab file asks for it', () => {
    const notices = [];
    const context = { onEvent: (event) => notices.push(event) };
    const ofImage = { sysctls: { 'net.of.image': '1', 'net.of.both': '1' } };
    const sysctls = { ...ofImage.sysctls, 'net.of.both': '0', 'net.of.lab': '1' };
    const node = askedSysctls({ name: 'a', sysctls }, ofImage);
    for (const [key, value] of Object.entries(sysctls)) setSysctl(key, value, node, context);
    assert.deepEqual(
      notices.map(({ key, message }) => [key, message]),
      [
        ['sysctls', 'net.of.image = 1: the kernel has no such sysctl'],
        ['sysctl', 'net.of.both = 0: the kernel has no such sysctl'],
        ['sysctl', 'net.of.lab = 1: the kernel has no such sysctl'],
      ],
    );
  });
});
