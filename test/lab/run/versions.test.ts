import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { useTempDirectory } from '../../scratch.ts';
import { chaosRun } from './chaos-run.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

describe('node images', function () {
  this.timeout(600_000);
  const { path } = useTempDirectory();

  it('run FRR 8 and FRR 10 in one lab, and apply the addresses and routes of frr.conf in both', async () => {
    /** Writes the files of router `n`. Returns its node definition, which the caller completes with the image tag. */
    const router = (n, other, lan, remote) => {
      writeFileSync(join(path(), `r${n}.daemons`), 'ospfd=no\n');
      writeFileSync(
        join(path(), `r${n}.conf`),
        `interface eth1\n ip address 10.0.12.${n}/24\n!\ninterface lo\n ip address ${lan}/32\n!\nip route ${remote}/32 10.0.12.${other}\n`,
      );
      return `{binds: ['r${n}.daemons:/etc/frr/daemons', 'r${n}.conf:/etc/frr/frr.conf'], kind: linux, image: 'frrouting/frr:`;
    };
    const lab = `name: versions
topology:
  nodes:
    old: ${router(1, 2, '10.1.1.1', '10.2.2.2')}8.4'}
    new: ${router(2, 1, '10.2.2.2', '10.1.1.1')}10.3'}
  links: [{endpoints: ['old:eth1', 'new:eth1']}]
`;
    writeFileSync(join(path(), 'versions.clab.yml'), lab);
    const scenario = `name: versions
lab: versions.clab.yml
probes: {ping: {icmp: {from: old, to: new, address: 10.2.2.2, source: 10.1.1.1, rate: 10/s}}}
ready: {within: 30s, hold: 1s, that: [ping.ok]}
timeline: [{id: cut, at: 1s, for: 1s, black-hole: {link: old~new}}]
recovery: {until: ready, at-most: 10s}
`;
    writeFileSync(join(path(), 'versions.yml'), scenario);
    const { code, output, logs } = await chaosRun(join(path(), 'versions.yml'));
    assert.equal(code, 0, output);
    const started = (node) =>
      [...(logs[0] ?? '').matchAll(/"service-started","node":"(\w+)","service":"(\w+)"/g)]
        .filter(([, name]) => name === node)
        .map(([, , service]) => service);
    assert.deepEqual(started('old'), ['zebra', 'staticd']);
    assert.deepEqual(started('new'), ['mgmtd', 'zebra', 'staticd']);
  });

  it('can be compared in a sweep, with one row per version that shows the actual version', async () => {
    const lab = `name: swept
topology:
  nodes:
    r1: {kind: linux, image: 'frrouting/frr', exec: ['ip address add 10.0.12.1/24 dev eth1']}
    r2: {kind: linux, image: 'frrouting/frr', exec: ['ip address add 10.0.12.2/24 dev eth1']}
  links: [{endpoints: ['r1:eth1', 'r2:eth1']}]
`;
    writeFileSync(join(path(), 'swept.clab.yml'), lab);
    const scenario = `name: swept
lab: {file: swept.clab.yml, images: {frrouting/frr: 'frrouting/frr:$frr'}}
params: {frr: {default: '8.4', about: 'version of FRRouting'}}
sweep: {frr: ['8.4', '10.2.1']}
probes: {ping: {icmp: {from: r1, to: r2, rate: 10/s}}}
ready: {within: 30s, that: [ping.ok]}
recovery: { until: ready, at-most: 2m }
timeline: [{id: cut, at: 1s, for: 2s, black-hole: {link: r1~r2}}]
measure: {blackout: {time: not ping.ok, during: cut}}
`;
    writeFileSync(join(path(), 'swept.yml'), scenario);
    const out = join(path(), 'out');
    const argv = [join(root, 'dist/cli/main.js'), 'run', join(path(), 'swept.yml'), '--out', out];
    const output = execFileSync(process.execPath, argv, { encoding: 'utf8', stdio: 'pipe' });
    const table = readFileSync(join(out, 'table-swept.md'), 'utf8');
    assert.match(table, /^\| parameters \| runs \| frr version \|/m, output);
    assert.match(table, /^\| frr=8\.4 \| [^|]+ \| 8\.4\.\S+ \|/m);
    assert.match(table, /^\| frr=10\.2\.1 \| [^|]+ \| 10\.3\S+ \|/m);
    const summary = readFileSync(join(out, 'swept-frr=10.2.1-1', 'summary.md'), 'utf8');
    assert.match(summary, /using the built-in image \S*frr\S* 10\.3 from Debian trixie instead of 10\.2\.1/);
  });

  it('absorb all writes, so that no host file changes on either kernel', async () => {
    const name = `chaos-${String(process.pid)}-was-here`;
    const write = `n=0
for d in / /boot /dev/shm /home /media /mnt /opt /root /run /srv /tmp /var $(find /etc /usr /var -maxdepth 2 -type d); do
  echo node > $d/${name} && n=$((n+1))
done
for f in /etc/passwd /etc/hosts /etc/resolv.conf /etc/debian_version /usr/bin/env; do echo node >> $f; done
rm /etc/fstab /etc/group
echo "$n places"
`;
    writeFileSync(join(path(), 'write.sh'), write);
    const lab = `name: writers
topology:
  defaults: {kind: linux, image: chaos/linux, binds: ['write.sh:/write.sh'], exec: ['sh /write.sh']}
  nodes: {a: {}, b: {image: chaos/frr}}
  links: [{endpoints: ['a:eth1', 'b:eth1']}]
`;
    writeFileSync(join(path(), 'writers.clab.yml'), lab);
    const scenario = `name: writers
lab: writers.clab.yml
recovery: 10s
timeline: [{id: cut, at: 1s, for: 1s, black-hole: {link: a~b}}]
`;
    writeFileSync(join(path(), 'writers.yml'), scenario);
    const listHostFiles = (): readonly string[] => {
      const directories = ['/boot', '/etc', '/opt', '/srv', '/usr'];
      // The checkout may be in /opt, and every chaos command of the tests can write to its reports.
      const skipReports = ['-path', join(root, 'reports'), '-prune', '-o'];
      const argv = [...directories, '-xdev', ...skipReports, '-type', 'f', '-printf', '%p %s %m %U %T@\\n'];
      return execFileSync('find', argv, { encoding: 'utf8', maxBuffer: 1 << 28 }).split('\n');
    };
    const before = new Set(listHostFiles());
    for (const kernel of ['host', 'embedded']) {
      const out = join(path(), kernel);
      const argv = [join(root, 'dist/cli/main.js'), 'run', join(path(), 'writers.yml')];
      execFileSync(process.execPath, [...argv, '--kernel', kernel, '--out', out], {
        stdio: 'pipe',
      });
      for (const node of ['a', 'b']) {
        const output = readFileSync(join(out, 'logs', node, 'exec.log'), 'utf8');
        assert(Number(/^(\d+) places$/m.exec(output)?.[1]) >= 50, output);
      }
    }
    const after = new Set(listHostFiles());
    assert.deepEqual(
      [...after].filter((line) => !before.has(line)),
      [],
    );
    assert.deepEqual(
      [...before].filter((line) => !after.has(line)),
      [],
    );
    for (const directory of ['/', '/dev/shm', '/media', '/mnt', '/run', '/tmp', '/var', '/var/lib'])
      assert(!existsSync(join(directory, name)), directory);
  });
});
