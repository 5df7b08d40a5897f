import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { warmChaos } from '../run/warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { writeNetlabDirectory } from '../../unit/input/netlab/netlab-directory.ts';

describe('the scenario that chaos init writes for a network lab', () => {
  const { path } = useTempDirectory();
  const write = (name, text) => writeFileSync(join(path(), name), text);

  function run(expectedCode, ...argv) {
    const { code, stdout, stderr } = warmChaos(argv, path(), { timeoutMs: 500_000 });
    assert.equal(code, expectedCode, stdout + stderr);
    return stdout + stderr;
  }

  function writeLab(nodes, links) {
    const topology = {
      defaults: { kind: 'linux', image: 'linux' },
      nodes,
      links: links.map((link) => ({ endpoints: link.split(' ') })),
    };
    write('lab.clab.yml', JSON.stringify({ name: 'site', topology }));
  }

  it('cuts the link that the traffic takes, and fails when the backup path is gone', () => {
    const router = (id, backup = 'ip ospf area 0') => {
      const timers = 'ip ospf network point-to-point\nip ospf hello-interval 2\nip ospf dead-interval 8';
      write(
        `r${id}.conf`,
        `interface eth1
ip address 10.0.${id}.1/24
ip ospf area 0
interface eth2
ip address 10.2.0.${id}/24
ip ospf cost 500
${backup}
${timers}
interface eth3
ip address 10.3.0.${id}/24
ip ospf cost 5
ip ospf area 0
${timers}
router ospf
`,
      );
      return { image: 'my-frr', binds: [`r${id}.conf:/etc/frr/frr.conf`, 'daemons:/etc/frr/daemons'] };
    };
    write('daemons', 'ospfd=yes\n');
    write(
      'hosts.sh',
      `for i in 1 2; do
docker exec clab-site-h$i ip address add 10.0.$i.2/24 dev eth1
docker exec clab-site-h$i ip route add 10.0.0.0/8 via 10.0.$i.1
done
`,
    );
    writeLab({ h1: {}, h2: {}, r1: router(1), r2: router(2), charts: { image: 'acme/charts' } }, [
      'h1:eth1 r1:eth1',
      'h2:eth1 r2:eth1',
      'r1:eth2 r2:eth2',
      'r1:eth3 r2:eth3',
    ]);
    assert.match(run(0, 'init', 'lab.clab.yml'), /my-frr is not installed/u);
    assert.ok(!readdirSync(path()).includes('reports'));
    const text = readFileSync(join(path(), 'site.chaos.yml'), 'utf8');
    const { lab, ready, timeline, expect } = load(text);
    assert.deepEqual(lab, {
      file: 'lab.clab.yml',
      images: { 'my-frr': 'frr' },
      setup: ['hosts.sh'],
      without: ['charts'],
    });
    assert.deepEqual(ready.that, ['ping.ok', 'ospf.neighbors >= 2']);
    assert.equal(timeline[0]['black-hole'].link, 'r1:eth3~r2:eth3');
    assert.match(expect[0].within, /^1[4-9]s$/u);
    assert.match(run(0, 'run', 'site.chaos.yml'), /Traffic was down for [678]\b/u);

    router(2, '');
    write('site.chaos.yml', text.replace('>= 2', '>= 1'));
    assert.match(run(1, 'run', 'site.chaos.yml'), /traffic fails over/u);
  });

  it('prefers pings whose addresses are not on the link that it cuts', () => {
    const node = (gateway, ...addresses) => ({
      exec: [
        'sysctl -w net.ipv4.ip_forward=1',
        ...addresses.map((address, i) => `ip address add 10.0.${address}/24 dev eth${i + 1}`),
        `ip route add 10.0.0.0/8 via 10.0.${gateway}`,
      ],
    });
    writeLab(
      {
        a: node('1.2', '1.1'),
        b: node('2.2', '1.2', '2.1'),
        c: node('2.1', '2.2', '3.1'),
        d: node('3.1', '3.2', '4.1'),
        e: {},
      },
      ['a:eth1 b:eth1', 'b:eth2 c:eth1', 'c:eth2 d:eth1', 'd:eth2 e:eth1'],
    );
    run(0, 'init', 'lab.clab.yml');
    const { probes, timeline } = load(readFileSync(join(path(), 'site.chaos.yml'), 'utf8'));
    assert.equal(timeline[0]['black-hole'].link, 'b~c');
    assert.doesNotMatch(JSON.stringify(probes), /10\.0\.2\./u);
  });

  it('writes a failover check that the cut hits in every seed, if a bond spreads the traffic', () => {
    const host = (id) => ({
      exec: [
        'ip link add bond0 type bond mode 802.3ad lacp_rate fast miimon 100 xmit_hash_policy layer3+4',
        ...['eth1', 'eth2'].flatMap((port) => [`ip link set ${port} down`, `ip link set ${port} master bond0`]),
        'ip link set bond0 up',
        `ip address add 10.0.0.${id}/24 dev bond0`,
      ],
    });
    writeLab({ a: host(1), b: host(2) }, ['a:eth1 b:eth1', 'a:eth2 b:eth2']);
    run(0, 'init', 'lab.clab.yml');
    const { probes, expect } = load(readFileSync(join(path(), 'site.chaos.yml'), 'utf8'));
    assert.deepEqual([probes.flows1.udp.from, probes.flows2.udp.from].sort(), ['a', 'b']);
    assert.equal(expect[0].back, 'flows1.answered and flows2.answered');
    // LACP gives up a silent member after 2 to 3 s.
    assert.match(run(0, 'run', 'site.chaos.yml', '--seed', '2'), /Traffic was down for [23]\b/u);
  });

  it('runs for a netlab directory with a lossy link', () => {
    const host = (id) => ({
      device: 'linux',
      files: [
        ['initial', '', 'ns', `ip address add 10.0.0.${id}/24 dev eth1\ntc qdisc add dev eth1 root netem loss 3%\n`],
      ],
    });
    writeNetlabDirectory(path(), { a: host(1), b: host(2) }, [['a:eth1', 'b:eth1']]);
    const output = run(0, 'init', '.');
    assert.match(output, /did not fail over/u);
    run(0, 'run', /next: chaos run (\S+)/u.exec(output)[1]);
  });

  const onSubnet = (id, ...more) => ({ exec: [`ip address add 10.0.0.${id}/24 dev eth1`, ...more] });

  it('passes and says so when the cut misses the traffic', () => {
    writeLab({ a: onSubnet(1), b: onSubnet(2) }, ['a:eth1 b:eth1', 'a:eth2 b:eth2']);
    // The last trial run looks for other pings that can use the second link.
    assert.deepEqual(run(0, 'init', 'lab.clab.yml').match(/(?<=trial run )\d/gu), ['1', '2', '3', '4']);
    write('lab.clab.yml', readFileSync(join(path(), 'lab.clab.yml'), 'utf8').replaceAll('dev eth1', 'dev eth2'));
    assert.match(run(0, 'run', 'site.chaos.yml'), /PASS +No outage was visible/u);
  });

  it('has notes for a failed setup command and for traffic that never recovers', () => {
    // The node drops its address when it loses its peer.
    write('quit.sh', 'sleep 10; while ping -c1 -W2 10.0.0.2; do sleep 10; done; ip address flush dev eth1\n');
    const a = { ...onSubnet(1, "sh -c 'sh /quit.sh >/dev/null 2>&1 &'"), binds: ['quit.sh:/quit.sh'] };
    writeLab({ a, b: onSubnet(2, 'no-such-program') }, ['a:eth1 b:eth1']);
    const output = run(0, 'init', 'lab.clab.yml');
    assert.match(output, /cannot pass[^]*had not recovered[^]*next: fix the errors.*run chaos init again/u);
    assert.doesNotMatch(output, /did not fail over|next: chaos run/u);
  });

  it('warns in every run if a setup script or a ping was left out', () => {
    writeLab({ a: onSubnet(1), b: onSubnet(2), c: onSubnet(3) }, ['a:eth1 b:eth1', 'b:eth2 c:eth1']);
    write('setup.sh', 'docker exec clab-site-a sh -c "apt-get install -y openvpn; ip link set eth1 up"\n');
    assert.match(run(0, 'init', 'lab.clab.yml'), /not found.*packages: \[NAME\]/u);
    assert.match(
      run(0, 'run', 'site.chaos.yml'),
      /PASS .*may be incomplete.*pings are not tested[^]*in the lab without setup\.sh/u,
    );
  });

  it('is not written for a lab without addresses', () => {
    writeLab({ a: {}, b: {} }, ['a:eth1 b:eth1']);
    assert.match(run(2, 'init', 'lab.clab.yml'), /no link has an IP address[^]*--setup/u);
    assert.deepEqual(readdirSync(path()), ['lab.clab.yml']);
  });
});
