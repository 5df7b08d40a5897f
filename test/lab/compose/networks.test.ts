import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { warmChaos } from '../run/warm-chaos.ts';
import { useTempDirectory } from '../../scratch.ts';
import { assertRunPassed } from '../run/assert-run-passed.ts';
import { SEED } from '../run/chaos-run.ts';
import { useTestImages } from './test-images.ts';

const COMPOSE = `name: shop
services:
  db:
    image: acme/web:1
    hostname: primary
    init: true
    restart: always
    ports: ['127.0.0.1:5432:80']
    networks: { back: { aliases: [Store], ipv4_address: 10.5.0.10, ipv6_address: 'fd00:5::10' } }
  names:
    image: acme/dns:1
    ports: ['5353:53/udp']
    networks: { back: { ipv4_address: 10.5.0.53 } }
  app:
    image: acme/tools:1
    dns: [10.5.0.53]
    links: ['db:database']
    extra_hosts: ['gateway=host-gateway']
    networks: [front, back]
  web: { image: acme/web:1, scale: 2, ports: ['8080-8081:80'], networks: [front] }
networks:
  front: {}
  back: { enable_ipv6: true, ipam: { config: [{ subnet: 10.5.0.0/24 }, { subnet: 'fd00:5::/64' }] } }
`;

const SEND_GARBAGE = `
import random, socket
random.seed(1)
for i in range(200):
    data = bytes([0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, i % 3, 2, 100, 98, 0, 0, 1][: i % 19]) + random.randbytes(i % 23)
    socket.socket(type=socket.SOCK_DGRAM).sendto(data, ("127.0.0.11", 53))
    if i % 10 == 0: socket.create_connection(("127.0.0.11", 53)).send(bytes([0, i % 40]) + data)
`;

/** Commands with their nodes and expected output. dig, glibc and curl are independent of chaos. */
const COMMANDS = [
  ['app', `python3 -c '${SEND_GARBAGE}'; dig +noall +answer DB`, /^DB\.\s+600\s+IN\s+A\s+10\.5\.0\.10$/],
  ['app', 'dig +short store database primary shop-db-1 db.shop_back | uniq -c', /^5 10\.5\.0\.10$/],
  ['app', 'dig +short +tcp +keepopen db AAAA web AAAA -x 10.5.0.10', /^fd00:5::10\nshop-db-1\.shop_back\.$/],
  ['app', 'dig +short web | sort', /^172\.18\.0\.\d\n172\.18\.0\.\d$/],
  ['app', 'dig +short a.outside.test; dig +short +tcp a.outside.test', /^192\.0\.2\.7\n192\.0\.2\.7$/],
  ['app', 'ip route show default', /^default via 10\.5\.0\.1 dev eth0$/],
  ['app', 'curl -s gateway:8081/hosts | grep -c 172.18', /^1$/],
  ['app', 'curl -s gateway:5432; echo $?', /^7$/],
  ['front-client', 'dig db | grep -o "status: [A-Z]*"', /SERVFAIL/],
  ['front-client', 'curl -s -m 1 10.5.0.10; echo $?', /^28$/],
  ['host', 'curl -s localhost:5432/hostname', /^primary$/],
] as const;

describe('the networks of a Compose lab', () => {
  const { path } = useTempDirectory();
  const store = useTestImages({
    'acme/web:1': { config: { Cmd: ['httpd', '-f', '-p', '80', '-h', '/etc'] } },
    'acme/dns:1': { from: 'linux', config: { Cmd: ['dnsmasq', '-k', '-R', '--address=/outside.test/192.0.2.7'] } },
    'acme/tools:1': { from: 'linux', config: { Cmd: ['sleep', 'infinity'] } },
  });
  const run = (name, scenario, compose = COMPOSE) => {
    writeFileSync(join(path(), 'compose.yaml'), compose);
    writeFileSync(join(path(), `${name}.yml`), `name: ${name}\nlab: compose.yaml\n${scenario}`);
    const argv = ['run', `${name}.yml`, '--kernel', 'embedded', '--seed', SEED, '--out', name];
    const { code, stdout, stderr } = warmChaos(argv, path(), { env: store().env });
    const read = (file) => readFileSync(join(path(), name, file), 'utf8');
    assert.ok(code !== null && code < 3, stdout + stderr);
    return { code, output: stdout + stderr, report: JSON.parse(read('report.json')), read };
  };

  it('resolves names and forwards published ports as Docker does, also during and after faults', () => {
    const acts = COMMANDS.map(([as, command], index) => {
      return `  - { id: ask-${index}, at: 1s, act: ${JSON.stringify({ as, argv: ['sh', '-c', command] })} }`;
    });
    const result = run(
      'faults',
      `probes:
  port: { http: { from: host, to: localhost, port: 5432, path: /hosts, rate: 2/s } }
  open: { tcp: { from: host, to: host, port: 5432, rate: 2/s } }
  udp: { dns: { from: host, to: host, port: 5353, name: outside.test, rate: 2/s } }
  direct: { tcp: { from: app, to: db, port: 80, rate: 2/s } }
  client: { tcp: { from: back-client, to: db, port: 80, rate: 2/s } }
  name: { dns: { from: back-client, to: 127.0.0.11, name: db } }
  own: { dns: { from: db, to: 127.0.0.11, name: app } }
ready: { that: [port.ok, open.ok, udp.ok, direct.ok, client.ok, name.ok] }
timeline:
${acts.join('\n')}
  - { id: hole, at: 20s, for: 5s, black-hole: { link: db~back } }
  - { id: split, at: 40s, for: 5s, partition: { groups: [db, [app, names]] } }
  - { id: outside, at: 60s, for: 5s, partition: { groups: [db, host] } }
  - { id: stop, at: 80s, for: 5s, node-stop: { node: db } }
  - { id: reboot, at: 100s, for: 5s, node-stop: { node: host } }
  - { id: unknown, at: 120s, for: 5s, dns: { node: back-client, answer: nxdomain, name: db } }
recovery: { until: ready, at-most: 30s }
expect:
  - { always: not port.ok and not open.ok and name.ok, during: hole.start + 2s .. hole.end }
  - { always: not direct.ok and port.ok and client.ok, during: split.start + 2s .. split.end }
  - { always: not port.ok and not open.ok and direct.ok, during: outside.start + 2s .. outside.end }
  - { always: not open.ok and not name.ok, during: stop.start + 2s .. stop.end }
  - { always: not name.ok and client.ok, during: unknown.start + 2s .. unknown.end }
  - { always: port.ok and udp.ok and own.ok, during: unknown }
`,
    );
    const events = result
      .read('events.ndjson')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    for (const [index, [, command, expected]] of COMMANDS.entries()) {
      const { output = result.output } =
        events.find(({ type, step }) => type === 'act' && step === `ask-${index}`) ?? {};
      assert.match(output.trim(), expected, `${command}: ${output}`);
    }
    assertRunPassed(result.report, result);
  });

  it('adds delay and loss only between the services that a fault names', () => {
    const result = run(
      'between',
      `probes:
  v4: { icmp: { from: app, to: db, rate: 20/s } }
  v6: { icmp: { from: db, to: app, address: 'fd00:5::20', rate: 20/s } }
  other: { icmp: { from: app, to: names } }
  third: { icmp: { from: names, to: db } }
  replica: { icmp: { from: app, to: web-2 } }
  among: { icmp: { from: web-1, to: web-2 } }
ready: { that: [v4.ok, v6.ok, other.ok, third.ok, replica.ok, among.ok], hold: 1s }
timeline:
  - { id: slow, at: 1s, for: 5s, impair: { node: app, match: { peer: db }, delay: 40ms } }
  - { id: mesh, at: 1s, for: 5s, impair: { node: web, match: { peer: web }, delay: 30ms } }
  - { id: lossy, at: 7s, for: 5s, impair: { node: app, match: { peer: db }, loss: 30% } }
  - { id: cut, at: 14s, for: 3s, drop: { node: app, flow: { destination: web } } }
recovery: 2s
measure:
  lost: { percent: not v4.answered, during: lossy }
expect:
  - { always: v4.rtt >= 80ms and v4.rtt < 85ms and v6.rtt >= 80ms and v6.rtt < 85ms, during: slow.start + 1.5s .. slow.end - 1.5s }
  - { always: among.rtt >= 60ms and among.rtt < 65ms and replica.rtt < 5ms, during: mesh.start + 1.5s .. mesh.end - 1.5s }
  - { always: other.answered and third.answered and other.rtt < 5ms and third.rtt < 5ms }
  - { always: not replica.answered and v4.answered, during: cut.start + 1s .. cut.end - 1s }
`,
      COMPOSE.replace('networks: [front, back]', "networks: { front: {}, back: { ipv6_address: 'fd00:5::20' } }"),
    );
    assertRunPassed(result.report, result);
    // 30 % in each direction loses 51 % of the 100 round trips.
    const [{ value }] = result.report.measures;
    assert.ok(Math.abs(value - 51) < 20, value);
  });

  it('is inconclusive if a service crosses a partition through a published port', () => {
    const { code, output } = run(
      'detour',
      `probes: { detour: { tcp: { from: app, to: host, port: 8080 } } }
ready: { that: [detour.ok] }
recovery: { until: ready, at-most: 2m }
timeline: [{ id: split, at: 1s, for: 3s, partition: { groups: [app, web-1] } }]
expect: [{ always: detour.ok }]
`,
    );
    assert.equal(code, 2, output);
    assert.match(output, /host has a NAT entry/);
  });

  it('is inconclusive if a container routes packets around a partition', () => {
    const end = (
      own,
      other,
    ) => `{ image: acme/tools:1, cap_add: [NET_ADMIN], networks: { both: {}, n${own}: { ipv4_address: 10.${own}.0.5 } },
    command: sh -c 'ip route add 10.${other}.0.0/24 via 10.${own}.0.9; exec sleep 999' }`;
    const compose = `services:
  a: ${end(1, 2)}
  b: ${end(2, 1)}
  router: { image: acme/tools:1, networks: { n1: { ipv4_address: 10.1.0.9 }, n2: { ipv4_address: 10.2.0.9 } } }
networks: { both: {}, n1: { ipam: { config: [{ subnet: 10.1.0.0/24 }] } }, n2: { ipam: { config: [{ subnet: 10.2.0.0/24 }] } } }`;
    const scenario = `probes: { routed: { icmp: { from: a, to: 10.2.0.5 } } }
ready: { that: [routed.ok] }
recovery: { until: ready, at-most: 2m }
timeline: [{ id: split, at: 1s, for: 3s, partition: { groups: [a, b] } }]
expect: [{ always: routed.ok }]`;
    const { code, output } = run('routed', scenario, compose);
    assert.equal(code, 2, output);
    assert.match(output, /router routed packets during the fault/);
  });

  it('keeps a DNS fault active when the container starts again', () => {
    const result = run(
      'restart',
      `probes: { name: { dns: { from: db, to: 127.0.0.11, name: app } } }
ready: { that: [name.ok] }
timeline:
  - { id: unknown, at: 1s, for: 20s, dns: { node: db, answer: nxdomain } }
  - { id: exit, at: 5s, act: { as: db, argv: [sh, -c, '(sleep 1; killall httpd) >/dev/null 2>&1 &'] } }
recovery: { until: ready, at-most: 30s }
expect: [{ always: not name.ok, during: 12s .. 20s }]
`,
    );
    assert.equal(result.read('events.ndjson').match(/"type":"node-up","node":"db"/gu)?.length, 2, result.output);
    assertRunPassed(result.report, result);
  });
});
