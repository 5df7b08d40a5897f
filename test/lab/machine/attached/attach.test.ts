import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { mersenne } from 'pure-rand/generator/mersenne';
import { useDockerMachine, type MachineCommandResult } from '../machine-with-docker.ts';
import { assertRunPassed } from '../../run/assert-run-passed.ts';
import { LAB, prepareVendorLab, readMachineState } from './vendor-lab.ts';

const FIXTURES = '/opt/chaos/test/lab/machine/attached';
const NODES = ['r1', 'r2', 'r3'] as const;

interface ReportFields {
  readonly verdict: { readonly outcome: string; readonly reason: string };
  readonly dose: { readonly outcome: string; readonly problems: readonly string[] };
  readonly clean: { readonly outcome: string; readonly left: readonly string[] };
  readonly notes: readonly string[];
  readonly checks: readonly { readonly name: string; readonly outcome: string }[];
  readonly run: { readonly driver: string };
  readonly faults: readonly {
    readonly step: string;
    readonly doses: readonly {
      readonly way: string;
      readonly quantity: string;
      readonly seen: number;
      readonly hit: number;
      readonly judged: string;
    }[];
  }[];
}

/** The lab is deployed with unmodified containerlab on a machine with Docker, which the embedded kernel simulates. */
describe('an existing lab', function () {
  this.timeout(1_200_000);
  const machine = useDockerMachine();

  /** The state of the nodes before any run. Every test must leave them in this state. */
  let initialState: Readonly<Record<string, string>>;

  before(async () => {
    await deploy();
    initialState = await readNodeState();
  });

  async function deploy(): Promise<void> {
    const script = `mkdir -p /root/labs && cd /root/labs && cp -r ${FIXTURES}/ring . && cd ring &&
      CLAB_VERSION_CHECK=disable $(ls -d /opt/cache/chaos/containerlab/*/containerlab) deploy --topo ring.clab.yml`;
    await runOk('sh', '-c', script);
    await waitForOspf();
  }

  async function waitForOspf(): Promise<void> {
    for (const node of NODES) {
      const countNeighbors = `vtysh -c "show ip ospf neighbor" 2>/dev/null | grep -c Full`;
      const waitForNeighbors = `until [ "$(docker exec clab-ring-${node} sh -c '${countNeighbors}')" = 2 ]; do sleep 1; done`;
      const showRouters = `for node in ${NODES.join(' ')}; do docker exec clab-ring-$node sh -c '
        hostname; ps axf; ip -br address; vtysh -c "show ip ospf neighbor" -c "show interface brief"'; done`;
      const { code } = await machine().run('timeout', '90', 'sh', '-c', waitForNeighbors);
      if (code !== 0)
        assert.fail(`${node} lacks an OSPF neighbor:\n${(await machine().run('sh', '-c', showRouters)).output}`);
    }
  }

  async function runOk(...argv: readonly string[]): Promise<string> {
    const result = await machine().run(...argv);
    assert.equal(result.code, 0, result.output);
    return result.stdout;
  }

  const inNode = (node: string, command: string): Promise<string> =>
    runOk('docker', 'exec', `clab-ring-${node}`, 'sh', '-c', command);

  /** The node's own programs read its state, without involving chaos. */
  const STATE_COMMANDS: Readonly<Record<string, string>> = {
    rules: 'nft -s list ruleset',
    queues: 'tc qdisc show',
    // A peer has a new network namespace after its boot. A boot also changes the order of the interfaces.
    links: 'ip -o -d link show | sed "s/ link-netnsid [0-9]*//" | sort',
    addresses: 'ip -o address show | sort',
    // One line per route. OSPF routes are skipped, because they and their next hops may still be arriving.
    routes: 'ip -o route show table all | grep -v "proto ospf" | sort',
    policy: 'ip rule show',
    settings: 'sysctl -a 2>/dev/null | grep ^net | grep -v stable_secret | grep -v "route.*gc"',
    config: 'vtysh -c "show running-config"',
    daemons: 'ps ax -o args= | grep /usr/lib/frr | grep -v grep | sort -u',
    stopped: 'ps ax -o stat=,args= | grep ^T || true',
  };

  /** A stopped node would also leave a namespace with its links behind. */
  const SWITCH_STATE_SCRIPT = `ls /run/netns; nsenter --net=/run/netns/clab-ring-sw sh -c '
    ip -br -4 address show | sed "s/@if[0-9]* */ /" | sort; ip -o link show master br0 | cut -d" " -f2
    nft list tables | grep -v "ip nat" || true'`;

  /** Returns the state of all nodes, keyed by node and aspect. */
  async function readNodeState(): Promise<Readonly<Record<string, string>>> {
    // A link that has just returned repeats its duplicate address detection.
    const waitForDad = `timeout 10 sh -c 'while ip -6 address show tentative | grep -q .; do sleep 0.5; done'`;
    const script = `${waitForDad}; ${Object.values(STATE_COMMANDS).join('; echo @@@; ')}`;
    const state: Record<string, string> = {};
    for (const node of NODES) {
      const parts = (await inNode(node, script)).split('@@@\n');
      for (const [k, aspect] of Object.keys(STATE_COMMANDS).entries()) state[`${node} ${aspect}`] = parts[k] ?? '';
    }
    return { ...state, sw: await runOk('sh', '-ec', SWITCH_STATE_SCRIPT) };
  }

  /**
   * Waits for the qdiscs, rules and route of the faults. They appear at different times, because requests to a paused
   * daemon block.
   */
  async function waitForFaultsInR1(): Promise<void> {
    const expected = /tbf ca01:.*netem ca10:.*table netdev chaos.*198\.51\.100\.0\/24 blackhole/s;
    const deadline = performance.now() + 60_000;
    for (;;) {
      const output = await inNode('r1', 'tc qdisc show; nft list tables; ip rule show');
      if (expected.test(output)) return;
      assert.ok(performance.now() < deadline, output);
    }
  }

  const readReport = async (directory: string): Promise<ReportFields> =>
    JSON.parse(await machine().read(`${directory}/report.json`)) as ReportFields;

  function assertExitCode(result: MachineCommandResult, code: number): void {
    assert.equal(result.code, code, result.output);
  }

  it('is planned with its limitations, without being modified @extended', async () => {
    const plan = await machine().chaos('plan', `${FIXTURES}/faults.yml`);
    assertExitCode(plan, 0);
    assert.match(plan.stdout, /attached {2}lab ring is already running: chaos does not deploy or destroy it/);
    assert.match(
      plan.stdout,
      /r3:eth2: delay, jitter and rate are not supported: r3:eth2 already has a root qdisc \(pfifo 7:\), which chaos does not replace/,
    );
    assert.deepEqual(await readNodeState(), initialState);
  });

  it('receives faults, verifies their effect, and is restored', async () => {
    const machineBefore = await machine().readState();
    const result = await machine().chaos('run', `${FIXTURES}/faults.yml`, '--out', '/root/faults');
    const report = await readReport('/root/faults');
    assertRunPassed(report, result);
    assert.equal(report.run.driver, 'attach');
    assert.ok(report.notes.some((note) => note.startsWith('Lab ring is already running')));
    assert.match(result.output, /r1:eth1 lost configuration .* chaos restored: route 203\.0\.113\.0\/24/u);
    const verifications = report.faults.flatMap((fault) => fault.doses.map((dose) => ({ step: fault.step, ...dose })));
    const lossy = verifications.filter(({ step, quantity }) => step === 'lossy' && quantity === 'loss');
    assert.deepEqual(
      lossy.map(({ judged }) => judged),
      ['as-asked', 'as-asked'],
    );
    const silent = verifications.filter(({ step }) => step === 'silent');
    assert.deepEqual(
      silent.map(({ way, judged }) => [way, judged]),
      [['r1:eth1 -> r2:eth1', 'as-asked']],
    );
    assert.ok((silent[0]?.hit ?? 0) >= 7, JSON.stringify(silent));
    assert.deepEqual(await readNodeState(), initialState);
    assert.deepEqual(await machine().readState(), machineBefore);
  });

  it('gives the same verdicts as namespaces for a carrier loss, a flap, a stopped router and a storm', async () => {
    await inNode('r2', 'echo 1 >/run/frr/stale.pid');
    const result = await machine().chaos('run', `${FIXTURES}/cables.yml`, '--out', '/root/cables');
    const report = await readReport('/root/cables');
    const listOutcomes = ({ checks }: ReportFields) => checks.map(({ name, outcome }) => [name, outcome]);
    const expected = listOutcomes(runInNamespaces('cables.yml'));
    assert.deepEqual(
      expected,
      expected.map(([name]) => [name, name?.startsWith('wrong:') ? 'fail' : 'pass']),
    );
    // Only namespaces have the built-in check of restarted daemons.
    assert.deepEqual(
      listOutcomes(report),
      expected.filter(([name]) => name !== 'stopped programs restart'),
      result.output,
    );
    assert.deepEqual([report.dose.problems, report.clean.left], [[], []]);
    await inNode('r2', 'test ! -e /run/frr/stale.pid');
    assert.deepEqual(await readNodeState(), initialState);
  });

  function runInNamespaces(scenario: string): ReportFields {
    const directory = mkdtempSync(join(tmpdir(), 'attach-'));
    try {
      cpSync(join(import.meta.dirname, 'ring'), join(directory, 'ring'), { recursive: true });
      const text = readFileSync(join(import.meta.dirname, scenario), 'utf8');
      writeFileSync(join(directory, scenario), text.replace('{ attach: ring }', 'ring/ring.clab.yml'));
      const main = join(import.meta.dirname, '../../../../dist/cli/main.js');
      spawnSync(process.execPath, [main, 'run', scenario, '--out', 'run'], { cwd: directory });
      return JSON.parse(readFileSync(join(directory, 'run/report.json'), 'utf8')) as ReportFields;
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }

  /** The kills come up to `withinMs` after a line of the output, so that they meet every phase on any machine. */
  const MOMENTS = [
    { after: /r2: stopped/u, withinMs: 300 },
    { after: /before the power-off/u, withinMs: 3000 },
    { after: /starting 4 nodes/u, withinMs: 3000 },
    { after: /r2: powered on/u, withinMs: 1000 },
    { after: /step flap/u, withinMs: 1500 },
  ];
  const VICTIMS = ['every process', 'the runner', 'the engine', 'the runner with Ctrl-C'] as const;
  const KILL_COUNT = Number(process.env['CHAOS_TEST_SEEDS'] ?? 1);

  for (let seed = 0; seed < KILL_COUNT; seed++) {
    const [victim, moment] = [VICTIMS[seed % VICTIMS.length], MOMENTS[seed % MOMENTS.length]];
    const delayMs = uniformInt(mersenne(seed + 1), 0, moment.withinMs);
    it(`works and is unchanged after a kill of ${victim}, ${delayMs} ms after '${moment.after.source}'`, async () => {
      const run = machine().startRun(`${FIXTURES}/kills.yml`, '--out', `/root/kill-${seed}`);
      await run.waitForOutput(moment.after);
      await sleep(delayMs);
      const pattern = victim === 'the engine' ? '[e]ngine-main' : '[e]ngine-main|[w]atchdog-main|[m]ain.js run';
      if (victim.startsWith('the runner')) await run.signal(victim === 'the runner' ? 'SIGKILL' : 'SIGINT');
      else await runOk('sh', '-c', `pids=$(pgrep -f '${pattern}'); kill -STOP $pids; kill -KILL $pids || true`);
      await run.ended;
      if (victim === 'every process') assertExitCode(await machine().chaos('cleanup'), 0);
      await runOk('timeout', '300', 'sh', '-c', 'while pgrep -f [w]atchdog-main >/dev/null; do sleep 2; done');
      await waitForOspf();
      await runOk('ip', 'netns', 'exec', 'clab-ring-r2', 'ip', 'link', 'show', 'eth1');
      assert.deepEqual(await readNodeState(), initialState);
    });
  }

  async function runStep(name: string, ...steps: readonly string[]): Promise<MachineCommandResult> {
    const timeline = steps.map((step, i) => `  - { id: s${i}, ${step} }`).join('\n');
    const observe = 'observe: { load: { traffic: {} } }';
    await machine().write(
      `/root/${name}.yml`,
      `name: ${name}\nlab: { attach: ring }\n${observe}\ntimeline:\n${timeline}\nrecovery: 1s\n`,
    );
    const result = await machine().chaos('run', `/root/${name}.yml`, '--out', `/root/${name}`);
    return { ...result, output: result.output.replaceAll(/\s+/gu, ' ') };
  }

  it('is not stopped with unsaved configuration, and keeps the network settings of a script @extended', async () => {
    await inNode(
      'r2',
      `ip address add 192.0.2.77/32 dev lo; ip route add 198.51.100.0/24 via 10.0.12.1
      ip rule add to 10.88.0.0/16 prohibit; ip neighbor add 10.0.12.50 lladdr 02:00:00:00:00:50 dev eth1
      sysctl -w net.ipv4.conf.eth1.arp_announce=2; ip link set lo mtu 9000
      ip link add d0 type dummy; vtysh -c configure -c 'interface eth1' -c 'ip ospf cost 77'`,
    );
    await inNode('sw', 'ip address add 192.0.2.78/24 dev eth0; ip route add 10.77.0.0/16 dev eth0');
    const refused = await runStep('unsaved', 'at: 0s, for: 1s, node-stop: { node: [r2, sw] }');
    assertExitCode(refused, 64);
    assert.match(
      refused.output,
      /unsaved\.yml:5:\d+: step 's0': stopping 'r2' loses .*: FRR's 'ip ospf cost 77', interface d0 hint/u,
    );
    assert.match(refused.output, /stopping 'sw' loses [^:]*: address 192\.0\.2\.78, route 10\.77\.0\.0\/16 hint/u);
    const allowed = await runStep('allowed', 'at: 0s, for: 1s, node-stop: { node: [r2, sw], unsaved: lose }');
    assertExitCode(allowed, 0);
    assert.match(allowed.output, /warning: stopping 'r2' loses/u);
    await inNode(
      'r2',
      `set -ex; ip route del 198.51.100.0/24 via 10.0.12.1; ip address del 192.0.2.77/32 dev lo
      ip rule del to 10.88.0.0/16 prohibit; ip neighbor del 10.0.12.50 dev eth1
      grep -x 2 /proc/sys/net/ipv4/conf/eth1/arp_announce; sysctl -w net.ipv4.conf.eth1.arp_announce=0
      ip link show lo | grep 'mtu 9000'; ip link set lo mtu 65536`,
    );
    // Only a fixed address is safe from another node that boots first.
    const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{.IPAMConfig.IPv4Address}}{{end}}';
    assert.match(await runOk('docker', 'inspect', '-f', format, 'clab-ring-sw'), /^([\d.]+) \1$/mu);
    await waitForOspf();
    assert.deepEqual(await readNodeState(), initialState);
  });

  it("gets FRR's configuration back if a boot has not loaded it @extended", async () => {
    // This has the effect of a start script that watchfrr has killed before its last command.
    await inNode(
      'r2',
      `cp -p /usr/lib/frr/frrcommon.sh /run; sed -i 's/^VTYSH=/VTYSH=true #/' /usr/lib/frr/frrcommon.sh`,
    );
    const result = await runStep('unloaded', 'at: 0s, for: 1s, node-stop: { node: r2 }');
    await inNode('r2', 'mv /run/frrcommon.sh /usr/lib/frr');
    assertExitCode(result, 0);
    await waitForOspf();
    assert.deepEqual(await readNodeState(), initialState);
  });

  it('warns if an equal-cost next hop of a routing protocol does not return @extended', async () => {
    const route = 'ip route replace 198.18.0.0/24 proto bird nexthop via 10.0.12.2';
    await inNode('r1', `${route} nexthop via 10.0.13.3`);
    const result = await runStep('thinned', `at: 0s, for: 1s, exec: { node: r1, argv: [sh, -c, ${route}], undo: [] }`);
    await inNode('r1', 'ip route del 198.18.0.0/24');
    assert.match(result.output, /warning: .* from r1 to 198\.18\.0\.0\/24 lacks the next hop eth2 10\.0\.13\.3/u);
    assert.match(await machine().read('/root/thinned/summary.md'), /lacks the next hop eth2/u);
  });

  it('keeps test packets inside if a node has only the default route of the management network', async () => {
    await inNode('sw', 'ip address add 172.31.0.9/24 dev br0; sysctl -w net.ipv4.ip_forward=1');
    await inNode('r1', 'ip route add 198.18.0.0/24 via 172.31.0.9');
    // The machine counts the packets that reach it, and drops them.
    const rules = ['198.18.0.1', '198.18.0.2', '198.18.0.3'].map((to) => `ip daddr ${to} counter drop`).join('; ');
    await runOk('nft', `table ip outside { chain in { type filter hook prerouting priority -300; ${rules}; }; }`);
    await machine().write(
      '/root/stray.yml',
      JSON.stringify({
        name: 'stray',
        lab: { attach: 'ring' },
        probes: {
          forwarded: { icmp: { from: 'r1', to: '198.18.0.1' } },
          local: { icmp: { from: 'sw', to: '198.18.0.2', source: '172.31.0.9' } },
          flow: { udp: { from: 'r1', to: 'r2', address: '198.18.0.2' } },
          managed: { icmp: { from: 'sw', to: '198.18.0.3' } },
        },
        ready: { that: ['not forwarded.ok', 'not local.ok', 'not flow.ok'], hold: '1s' },
        timeline: [{ id: 'idle', at: '0s', act: { as: 'r1', argv: ['true'] } }],
        recovery: '1s',
      }),
    );
    const result = await machine().chaos('run', '/root/stray.yml', '--out', '/root/stray');
    const counters = await runOk('sh', '-c', 'nft list table ip outside; nft delete table ip outside');
    await inNode('r1', 'ip route del 198.18.0.0/24');
    await inNode('sw', 'ip address del 172.31.0.9/24 dev br0');
    assert.match(counters, /packets 0 .*packets 0 .*packets [1-9]/su, `${counters}${result.output}`);
    assert.deepEqual(await readNodeState(), initialState);
  });

  it('cannot pass if a node raises its port during a carrier loss, and keeps a storm inside', async () => {
    await inNode('sw', 'ip link set eth0 master br0');
    // The machine counts the frames that reach the management network.
    const bridge = (await runOk('sh', '-c', 'ls -d /sys/class/net/br-*')).trim();
    const readReceived = async (): Promise<number> =>
      Number(await runOk('sh', '-c', `cat ${bridge}/brif/*/../statistics/rx_packets`));
    const receivedBefore = await readReceived();
    const raise = "exec: { node: [r1, r3], argv: [sh, -c, 'ip link set eth1 up; ip link set eth2 up'], undo: [] }";
    const result = await runStep(
      'raised',
      "at: 0s, for: 2s, storm: { end: 'r1:eth3', direction: out, rate: 200/s }",
      'at: 0s, until: s2.end, carrier-loss: { link: r1~r3 }',
      `at: 1s, for: 4s, ${raise}`,
    );
    const received = (await readReceived()) - receivedBefore;
    await inNode('sw', 'ip link set eth0 nomaster');
    assertExitCode(result, 2);
    assert.match(
      (await readReport('/root/raised')).dose.problems.join(),
      /'s1' could not be verified: link r1~r3 regained its carrier/u,
    );
    assert.ok(received < 100, String(received));
    await waitForOspf();
    assert.deepEqual(await readNodeState(), initialState);
  });

  it('is audited in real time @extended', async () => {
    const options = [
      '--kind',
      'carrier-loss',
      '--hold',
      '10s',
      '--recovery',
      '10s',
      '--rate',
      '5/s',
      '--out',
      '/root/audit',
    ];
    const result = await machine().chaos(
      'review',
      '--attach',
      'ring',
      '--endpoint',
      'r1',
      '--endpoint',
      'r2',
      ...options,
    );
    assertExitCode(result, 0);
    assert.match(
      result.output.replaceAll(/\s+/gu, ' '),
      /expected duration: .* for 5 failures.* trying carrier-loss r1~r2 .*no single point of failure.* each outage is a sample/u,
    );
    assert.deepEqual(await readNodeState(), initialState);
  });

  it('is left alone by a run that deploys and destroys a lab with vendor nodes', async () => {
    await prepareVendorLab(machine());
    const before = await readMachineState(machine());
    const result = await machine().chaos('run', `${LAB}/cut.yml`, '--out', '/root/cut');
    const report = await readReport('/root/cut');
    // The ping needs the address from the startup configuration.
    assertRunPassed(report, result);
    assert.match(result.output, /containerlab deploys this lab, because it has vendor nodes/);
    const requests = report.faults.flatMap(({ doses }) => doses).filter(({ way }) => way === 'h1:eth1 -> r1:eth1');
    assert.deepEqual(
      requests.map(({ judged }) => judged),
      ['as-asked'],
    );
    assert.deepEqual(await readMachineState(machine()), before);
  });

  it('is restored after Ctrl-C during a fault @extended', async () => {
    const run = machine().startRun(`${FIXTURES}/long.yml`, '--out', '/root/long');
    await run.waitForOutput(/staticd .* paused \(/);
    await waitForFaultsInR1();
    await run.signal('SIGINT');
    assert.equal((await run.ended).code, 130);
    assert.deepEqual((await readReport('/root/long')).clean, { outcome: 'clean', left: [] });
    assert.deepEqual(await readNodeState(), initialState);
  });

  it('is restored after the runner is killed during a fault @extended', async () => {
    const run = machine().startRun(`${FIXTURES}/long.yml`, '--out', '/root/killed');
    await run.waitForOutput(/staticd .* paused \(/);
    await waitForFaultsInR1();
    await run.signal('SIGKILL');
    await run.ended;
    // The kernel removes the rules when the engine exits. The watchdog undoes the rest from the journal.
    await runOk('timeout', '60', 'sh', '-c', 'while pgrep -f [w]atchdog-main; do sleep 0.5; done');
    assert.deepEqual(await readNodeState(), initialState);
  });

  it('receives faults from another user over SSH, and is restored when the connection is cut @extended', async () => {
    await runOk(
      'sh',
      '-ec',
      `mkdir -p /run/sshd /root/bin /home/laptop && cd /home/laptop
      echo laptop:x:4711:4711::/home/laptop:/bin/sh >>/etc/passwd
      ln -s /opt/chaos/dist/cli/main.js /root/bin/chaoslab
      mkdir .ssh; for key in /root/host .ssh/id_ed25519; do ssh-keygen -q -N '' -t ed25519 -f $key; done
      echo "127.0.0.1 $(cat /root/host.pub)" >.ssh/known_hosts; cp .ssh/id_ed25519.pub /root/keys; chown -R laptop .
      /usr/sbin/sshd -f /dev/null -h /root/host -o ListenAddress=127.0.0.1 -o AuthorizedKeysFile=/root/keys -o SetEnv=PATH=/root/bin:/node:$PATH`,
    );
    const run = machine().startProcess(
      ...[
        'setpriv',
        '--reuid=4711',
        '--regid=4711',
        '--clear-groups',
        'env',
        '-C',
        '/home/laptop',
        'HOME=/home/laptop',
      ],
      ...['/node/node', '/opt/chaos/dist/cli/main.js', 'run', `${FIXTURES}/long.yml`, '--verbose'],
      ...['--on', 'root@127.0.0.1', '--heartbeat', '10s'],
    );
    await run.waitForOutput(/staticd .* paused \(/);
    await run.waitForOutput(/sw: stopped/u);
    await waitForFaultsInR1();
    await runOk(
      'nft',
      'table inet cut { chain in { type filter hook input priority 0; tcp dport 22 drop; tcp sport 22 drop; }; }',
    );
    assertExitCode(await run.ended, 69);
    await runOk('timeout', '60', 'sh', '-c', 'while pgrep -f [s]erver-relay-main; do sleep 0.5; done');
    assert.deepEqual(await readNodeState(), initialState);
    const remoteDirectory = await runOk('sh', '-c', 'printf %s /root/reports/*-long-1');
    assert.deepEqual((await readReport(remoteDirectory)).clean, { outcome: 'clean', left: [] });
  });

  it('rejects an unknown lab, a conflicting driver and paused containers @extended', async () => {
    const scenario = (lab: string): string => `name: other
lab: { attach: ${lab} }
probes: { p: { icmp: { from: r1, to: r2, address: 10.0.12.2 } } }
ready: { within: 5s, that: p.ok }
timeline: [{ id: off, at: 1s, for: 1s, black-hole: { link: r1~r2 } }]
recovery: 1s
`;
    await machine().write('/root/wrong.yml', scenario('rign'));
    const wrong = await machine().chaos('validate', '/root/wrong.yml');
    assertExitCode(wrong, 69);
    assert.match(wrong.output, /lab 'rign' was not found; running labs: ring/);
    await machine().write('/root/right.yml', scenario('ring'));
    const other = await machine().chaos('run', '/root/right.yml', '--driver', 'containerlab');
    assertExitCode(other, 64);
    assert.match(other.output, /--driver containerlab: lab 'ring' is already running/);
    await runOk('docker', 'pause', 'clab-ring-r2');
    const paused = await machine().chaos('validate', '/root/right.yml');
    await runOk('docker', 'unpause', 'clab-ring-r2');
    assertExitCode(paused, 69);
    assert.match(paused.output, /some containers of lab 'ring' are not running: clab-ring-r2 \(paused\)/);
  });
});
