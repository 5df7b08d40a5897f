import assert from 'node:assert/strict';
import type { TopologyLink, TopologyNode } from '../../../../src/model/topology/topology.ts';
import { images } from '../../../../src/model/service/registry.ts';
import type { ImageDefinition, ImageStartPlan } from '../../../../src/model/service/service.ts';

const position = { file: 'lab.yml', line: 1, column: 1 };

function image(name: string): ImageDefinition {
  const found = images[name];
  assert.ok(found);
  return found;
}

function node(env: Record<string, string> = {}): TopologyNode {
  const plain = { kind: 'linux', image: 'x', mappedImage: 'x', binds: [], exec: [] };
  return { name: 'n', ...plain, env, labels: {}, sysctls: {}, position };
}

/** Creates a link from `n` to another node. */
function link(interfaceName: string, mac: string): TopologyLink {
  return {
    id: interfaceName,
    a: { node: 'n', interface: interfaceName, mac },
    b: { node: 'other', interface: `x${interfaceName}`, mac: 'aa:c1:ab:00:00:00' },
    mtu: 9500,
    rateBitPerSec: 1e8,
    queueLimitPackets: 1000,
    position,
  };
}

function start(name: string, files: Record<string, string>, topologyNode = node()): ImageStartPlan {
  return image(name).start(topologyNode, [], (path) => files[path]);
}

/** Returns the names of the services that every version has. */
const serviceNames = (startPlan: ImageStartPlan): readonly string[] =>
  startPlan.services.filter((s) => s.isOptional !== true).map((s) => s.name);

describe('bridge image', () => {
  const links = [link('eth2', 'aa:c1:ab:00:00:02'), link('eth10', 'aa:c1:ab:00:00:01')];
  const batchLines = (env: Record<string, string>): readonly string[] => {
    const startPlan = image('bridge').start(node(env), links, () => undefined);
    assert.deepEqual(startPlan.setUp, [['ip', '-batch', '/run/bridge.ip']]);
    return (startPlan.files['/run/bridge.ip'] ?? '').trimEnd().split('\n');
  };

  it('creates a bridge without STP by default, with the lowest port address', () => {
    assert.deepEqual(batchLines({}), [
      'link add name br0 address aa:c1:ab:00:00:01 type bridge mcast_snooping 0 stp_state 0' +
        ' priority 32768 hello_time 200 max_age 2000 forward_delay 1500 ageing_time 30000',
      'link set dev eth10 master br0',
      'link set dev eth10 type bridge_slave cost 2 priority 32',
      'link set dev eth2 master br0',
      'link set dev eth2 type bridge_slave cost 2 priority 32',
      'link set dev br0 up',
    ]);
  });

  it('reads timers, priorities and costs from the environment', () => {
    const lines = batchLines({
      STP: 'on',
      BRIDGE_PRIORITY: '4096',
      HELLO_TIME: '1.5',
      PORT_COST_eth2: '100',
    });
    assert.match(lines[0] ?? '', /stp_state 1 priority 4096 hello_time 150 /);
    assert.match(batchLines({ HELLO_TIME: '10' })[0] ?? '', /hello_time 1000 max_age 2200 /);
    assert.equal(lines[4], 'link set dev eth2 type bridge_slave cost 100 priority 32');
  });

  it('rejects invalid values', () => {
    const validate = (env: Record<string, string>): readonly string[] =>
      (image('bridge').validate?.(node(env), links) ?? []).map((c) => c.message);
    assert.deepEqual(validate({ STP: 'on', HELLO_TIME: '1', PORT_PRIORITY_eth2: '63', OTHER: 'x' }), []);
    assert.deepEqual(validate({ STP: 'true' }), ["invalid value 'true' for STP"]);
    assert.deepEqual(validate({ MAX_AGE: '41' }), ["invalid value '41' for MAX_AGE"]);
    // The root would expire between two hellos.
    const timers = { STP: 'on', HELLO_TIME: '10', MAX_AGE: '6' };
    assert.deepEqual(validate(timers), ['MAX_AGE 6 is too short for a HELLO_TIME of 10']);
    assert.deepEqual(validate({ ...timers, MAX_AGE: '22' }), []);
    assert.deepEqual(validate({ BRIDGE_PRIORITY: '1.5' }), ["invalid value '1.5' for BRIDGE_PRIORITY"]);
    assert.deepEqual(validate({ PORT_COST_eth2: '0' }), ["invalid value '0' for PORT_COST_eth2"]);
    assert.deepEqual(validate({ PORT_COST_eth3: '1' }), [
      "'PORT_COST_eth3': switch 'n' has no link on interface 'eth3'",
    ]);
  });
});

describe('frr image', () => {
  it('keeps the configured options, except those that daemonize', () => {
    const text = 'frr_profile="datacenter"\nzebra_options=" -s 9 --daemon -A 127.0.0.1 -d"\n';
    const [, zebra] = start('frr', { '/etc/frr/daemons': text }).services;
    assert.deepEqual(zebra?.argv.slice(1, 7), ['-F', 'datacenter', '-s', '9', '-A', '127.0.0.1']);
  });

  it('writes an editable daemons file if the lab binds none', () => {
    const text = start('frr', {}).files['/etc/frr/daemons'] ?? '';
    assert.match(text, /^bgpd=no$/m);
    assert.doesNotMatch(text, /zebra|staticd/);
  });

  const daemons = [
    'bgpd=no',
    'ospfd=yes',
    'bfdd="yes"',
    '#ripd=yes',
    'vtysh_enable=yes',
    `zebra_options="  -A 127.0.0.1 -s 90000000"`,
    `ospfd_options=" -d -A 10.0.0.1 -P 0" # why`,
  ].join('\n');

  it('starts zebra and then the enabled daemons, in the foreground', () => {
    const startPlan = start('frr', { '/etc/frr/daemons': daemons });
    assert.deepEqual(serviceNames(startPlan), ['zebra', 'ospfd', 'bfdd']);
    assert.deepEqual(startPlan.services[0]?.isOptional, true, 'mgmtd is optional');
    assert.deepEqual(startPlan.services[2]?.argv, [
      '/usr/lib/frr/ospfd',
      '-A',
      '10.0.0.1',
      '-P',
      '0',
      '--log',
      'stdout',
      '--log-level',
      'info',
    ]);
    assert.equal(startPlan.services[2].readyPath, '/run/frr/ospfd.vty');
    assert.deepEqual(startPlan.configure, []);
  });

  it('parses the daemons file like a shell', () => {
    const text = `# bgpd=yes
export ospfd=true
ripd="1"; isisd='no'
ldpd=0 pimd=on # bfdd=yes
eigrpd_options=" -A 127.0.0.1 babeld=yes"
babeld=
nhrpd=yes#no
`;
    const startPlan = start('frr', { '/etc/frr/daemons': text });
    assert.deepEqual(serviceNames(startPlan), ['zebra', 'ripd', 'ospfd', 'pimd', 'nhrpd']);
  });

  it('loads the integrated configuration once all daemons run', () => {
    const startPlan = start('frr', {
      '/etc/frr/daemons': daemons,
      '/etc/frr/frr.conf': 'router ospf',
    });
    assert.deepEqual(startPlan.configure, [['vtysh', '-b']]);
  });

  it('starts staticd only for static routes', () => {
    const conf = (text: string): readonly string[] => serviceNames(start('frr', { '/etc/frr/frr.conf': text }));
    assert.deepEqual(conf('ip route 10.0.0.0/8 10.0.0.1\n'), ['zebra', 'staticd']);
    assert.deepEqual(conf('vrf x\n ipv6 route ::/0 fe80::1 eth0\n'), ['zebra', 'staticd']);
    assert.deepEqual(conf('hostname r1\n'), ['zebra']);
  });
});

describe('frr image: required daemons', () => {
  const notices = (files: Record<string, string>, topologyNode = node()): readonly string[] =>
    image('frr').notices?.(topologyNode, (path) => files[path]) ?? [];
  const config = `frr defaults traditional
!router rip
interface eth1
 ip ospf area 0
 ipv6 ospf6 area 0
 no ip pim
exit
router bgp 65001
 neighbor 192.0.2.2 remote-as 65002
 neighbor 192.0.2.2 bfd
exit
segment-routing
 srv6
`;
  const required = ['bgpd', 'ospfd', 'ospf6d', 'bfdd'];

  it('starts them with a notice if no daemons file is bound', () => {
    const files = { '/etc/frr/frr.conf': config };
    const startPlan = start('frr', files);
    assert.deepEqual(serviceNames(startPlan), ['zebra', ...required]);
    assert.match(startPlan.files['/etc/frr/daemons'] ?? '', /^bgpd=yes\nripd=no$/m);
    assert.match(notices(files)[0] ?? '', /needs bgpd, ospfd, ospf6d, bfdd, which chaos started although no/);
    assert.deepEqual(serviceNames(start('frr', { '/etc/frr/isisd.conf': '' })), ['zebra', 'isisd']);
  });

  it('reports the daemons that a bound daemons file does not enable', () => {
    const files = { '/etc/frr/frr.conf': config, '/etc/frr/daemons': 'bgpd=yes\nospfd=1\nbfdd=no' };
    assert.deepEqual(serviceNames(start('frr', files)), ['zebra', 'bgpd', 'ospfd']);
    assert.match(notices(files)[0] ?? '', /needs ospf6d, bfdd, which .* set ospf6d=yes, bfdd=yes in that file$/);
    assert.deepEqual(notices({ ...files, '/etc/frr/frr.conf': 'router bgp 1\n' }), []);
  });

  it("does not start them if the lab's commands do", () => {
    const manualNode = {
      ...node(),
      exec: [['sed', '-i', 's/bgpd=no/bgpd=yes/', '/etc/frr/daemons']],
    };
    const files = { '/etc/frr/frr.conf': config };
    assert.deepEqual(serviceNames(start('frr', files, manualNode)), ['zebra', 'staticd']);
    assert.deepEqual(notices(files, manualNode), []);
  });

  for (const [daemon, text] of Object.entries({
    ripd: 'router rip',
    ripngd: 'router ripng',
    isisd: 'interface e\n ip router isis 1',
    babeld: 'router babel',
    pimd: 'interface e\n ip pim',
    pim6d: 'interface e\n ipv6 pim',
    ldpd: 'mpls ldp',
    nhrpd: 'interface e\n ip nhrp network-id 1',
    eigrpd: 'router eigrp 1',
    pbrd: 'pbr-map A seq 1',
    fabricd: 'router openfabric 1',
    vrrpd: 'interface e\n vrrp 5',
    pathd: 'segment-routing\n traffic-eng',
    bfdd: 'bfd\n peer 192.0.2.1',
  }))
    it(`detects the configuration of ${daemon}`, () => {
      assert.deepEqual(serviceNames(start('frr', { '/etc/frr/frr.conf': text })), ['zebra', daemon]);
    });
});

describe('keepalived and firewall images', () => {
  it('waits for the health checker if keepalived has no VRRP instance', () => {
    const readyPath = (config: string) =>
      start('keepalived', { '/etc/keepalived/keepalived.conf': config }).services[0]?.readyPath;
    const balancer = 'virtual_server 192.0.2.1 80 {\n}\n';
    assert.equal(readyPath(`# vrrp_instance a\n${balancer}`), '/run/checkers.pid');
    assert.equal(readyPath(`${balancer}vrrp_instance a {\n}\n`), '/run/vrrp.pid');
  });

  it("passes the node's env to keepalived as definitions", () => {
    const startPlan = start('keepalived', {}, node({ ADVERT: '0.1', B: 'x y', 'not-a-name': '1' }));
    assert.deepEqual(startPlan.files, { '/etc/keepalived/node.conf': '$ADVERT=0.1\n$B=x y\n' });
    assert.deepEqual(serviceNames(startPlan), ['keepalived']);
    assert.equal(startPlan.services[0]?.afterExec, true);
  });

  it('starts the firewall daemons whose configuration is bound, after loading the rules', () => {
    const all = start('firewall', {
      '/etc/nftables.conf': '',
      '/etc/frr/daemons': 'ospfd=yes',
      '/etc/frr/frr.conf': '',
      '/etc/conntrackd/conntrackd.conf': '',
      '/etc/keepalived/keepalived.conf': '',
    });
    assert.deepEqual(all.setUp, [['nft', '-f', '/etc/nftables.conf']]);
    assert.deepEqual(serviceNames(all), ['zebra', 'ospfd', 'conntrackd', 'keepalived']);
    assert.deepEqual(all.configure, [['vtysh', '-b']]);
    const none = start('firewall', {});
    assert.deepEqual([none.setUp, serviceNames(none), none.configure], [[], [], []]);
  });
});

describe('etcd image', () => {
  const CLUSTER = 'etcd-a=http://10.0.0.1:2380,n=http://10.0.0.2:2380';
  const validate = (cluster: string): readonly string[] =>
    (image('etcd').validate?.(node({ ETCD_INITIAL_CLUSTER: cluster }), []) ?? []).map(({ message }) => message);

  it("uses the node's name and advertises its address from the cluster list", () => {
    const [service] = start('etcd', {}, node({ ETCD_INITIAL_CLUSTER: CLUSTER })).services;
    assert.equal(service?.env?.['ETCD_NAME'], 'n');
    assert.equal(service.env['ETCD_INITIAL_ADVERTISE_PEER_URLS'], 'http://10.0.0.2:2380');
    assert.equal(service.env['ETCD_ADVERTISE_CLIENT_URLS'], 'http://10.0.0.2:2379');
  });

  it("keeps the lab's variables and waits for the configured port", () => {
    const env = { ETCD_DATA_DIR: '/data', ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:4001' };
    const [service] = start('etcd', {}, node(env)).services;
    assert.equal(service?.readyPort, 4001);
    assert.ok(!('ETCD_DATA_DIR' in (service.env ?? {})));
  });

  it('rejects a cluster without the node, and invalid members', () => {
    assert.deepEqual(validate(CLUSTER), []);
    assert.deepEqual(validate('etcd-a=http://10.0.0.1:2380'), ["ETCD_INITIAL_CLUSTER has no member 'n'"]);
    for (const member of ['n', 'n=10.0.0.2', 'n=http://10.0.0.2']) {
      assert.match(validate(member)[0] ?? '', /is not a valid cluster member/);
    }
  });
});

describe('postgres image', () => {
  const files = (env: Record<string, string>): Readonly<Record<string, string>> =>
    start('postgres', {}, node(env)).files;
  const findProblems = (env: Record<string, string>): readonly string[] =>
    (image('postgres').validate?.(node(env), []) ?? []).map(({ message }) => message);

  it("writes the lab's settings last, so that they override the defaults", () => {
    const env = { POSTGRES_SYNCHRONOUS: 'pg-b', POSTGRES_SETTINGS: 'jit=on; work_mem = 8MB' };
    const text = files(env)['/etc/postgresql/postgresql.conf'] ?? '';
    assert.match(text, /^synchronous_standby_names = '"pg-b"'$/m);
    assert.ok(text.indexOf('jit=on') > text.indexOf('jit = off'));
    assert.match(text, /^work_mem = 8MB$/m);
  });

  it("passes the primary's address to a standby", () => {
    const [service] = start('postgres', {}, node({ POSTGRES_FOLLOWS: '10.0.0.1' })).services;
    assert.deepEqual(service?.env, { NODE: 'n', FOLLOWS: '10.0.0.1' });
  });

  it('rejects invalid settings and addresses', () => {
    assert.deepEqual(findProblems({ POSTGRES_SETTINGS: 'jit=off;', POSTGRES_FOLLOWS: 'pg-a:5433' }), []);
    assert.deepEqual(findProblems({ POSTGRES_SETTINGS: 'jit' }), ["'jit' is not a valid setting"]);
    assert.deepEqual(findProblems({ POSTGRES_FOLLOWS: 'a b' }), ["'a b' is not a valid address"]);
  });
});

describe('redis image', () => {
  const services = (env: Record<string, string>): readonly string[] => serviceNames(start('redis', {}, node(env)));
  const findProblems = (env: Record<string, string>): readonly (string | undefined)[] =>
    (image('redis').validate?.(node(env), []) ?? []).map(({ variable }) => variable);

  it('runs a server, a sentinel, or both', () => {
    assert.deepEqual(services({}), ['redis']);
    assert.deepEqual(services({ SENTINEL_WATCHES: '10.0.0.1' }), ['redis', 'sentinel']);
    const sentinelOnly = { SENTINEL_WATCHES: '10.0.0.1', REDIS_SERVER: 'off' };
    assert.deepEqual(services(sentinelOnly), ['sentinel']);
  });

  it('writes the server and sentinel settings to their files', () => {
    const env = {
      REDIS_FOLLOWS: '10.0.0.1:6380',
      REDIS_SETTINGS: 'min-replicas-to-write 1',
      SENTINEL_WATCHES: '10.0.0.1',
      SENTINEL_SETTINGS: 'down-after-milliseconds 5000',
    };
    const { files } = start('redis', {}, node(env));
    const server = files['/etc/redis/redis.conf'] ?? '';
    assert.match(server, /^replicaof 10\.0\.0\.1 6380$/m);
    assert.match(server, /^min-replicas-to-write 1$/m);
    const sentinel = files['/etc/redis/sentinel.conf'] ?? '';
    assert.match(sentinel, /^sentinel monitor mymaster 10\.0\.0\.1 6379 2$/m);
    assert.match(sentinel, /^sentinel down-after-milliseconds mymaster 5000$/m);
  });

  it('rejects a node without services, an invalid address and an invalid quorum', () => {
    assert.deepEqual(findProblems({ REDIS_SERVER: 'off' }), ['REDIS_SERVER']);
    assert.deepEqual(findProblems({ REDIS_FOLLOWS: 'a b' }), ['REDIS_FOLLOWS']);
    assert.deepEqual(findProblems({ SENTINEL_QUORUM: '0' }), ['SENTINEL_QUORUM']);
  });
});

describe('mariadb image', () => {
  const findProblems = (env: Record<string, string>): readonly string[] =>
    (image('mariadb').validate?.(node(env), []) ?? []).map(({ variable }) => variable);

  it('rejects an invalid restart delay and a node that is not a member', () => {
    const member = { GALERA_MEMBERS: '10.0.0.1,10.0.0.2', GALERA_ADDRESS: '10.0.0.2' };
    assert.deepEqual(findProblems({ ...member, MARIADB_RESTART: '5' }), []);
    assert.deepEqual(findProblems({ ...member, MARIADB_RESTART: '5s' }), ['MARIADB_RESTART']);
    assert.deepEqual(findProblems({ ...member, GALERA_ADDRESS: '10.0.0.3' }), ['GALERA_ADDRESS']);
  });
});
