import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { chaosRun, getMeasure, onlyReport } from '../run/chaos-run.ts';
import { CliLabs } from './cli-labs.ts';

const LABS = 'test/lab/clab/labs';

describe('public labs on the host kernel', function () {
  this.timeout(600_000);
  let labs: CliLabs;

  before(function () {
    if (CliLabs.findSkipReason() !== undefined) this.skip();
    labs = new CliLabs();
  });
  after(() => {
    labs.cleanUp();
  });

  it('ospf-ring: hosts behind two routers of a ring reach each other', () => {
    labs.up(`${LABS}/ospf-ring/ospf-ring.clab.yml`, 'ring');
    labs.execUntilSuccess('ring', 'u1', 'ping', '-c1', '-W1', '10.3.0.10');
    const { out } = labs.exec('ring', 'r1', 'vtysh', '-c', 'show ip ospf neighbor json');
    assert.deepEqual(Object.keys((JSON.parse(out) as { neighbors: object }).neighbors).sort(), [
      '10.255.0.2',
      '10.255.0.3',
    ]);
    labs.down('ring');
  });

  it('exchange: every member learns all other routes across a named bridge', () => {
    labs.up(`${LABS}/exchange/exchange.clab.yml`, 'exchange');
    for (const loopback of ['10.0.0.2', '10.0.0.3']) {
      labs.execUntilSuccess('exchange', 'peer1', 'ping', '-c1', '-W1', '-I', '10.0.0.1', loopback);
    }
    const { out } = labs.exec('exchange', 'peer1', 'ip', '-json', 'route', 'show', 'proto', 'bgp');
    assert.deepEqual(
      (JSON.parse(out) as { dst: string; gateway: string }[]).map(({ dst, gateway }) => [dst, gateway]),
      [
        ['10.0.0.2', '192.168.0.2'],
        ['10.0.0.3', '192.168.0.3'],
      ],
    );
    labs.down('exchange');
  });

  it('stretched-lan: two hosts share a LAN through VXLAN between two routed leaves', () => {
    const { err } = labs.up(`${LABS}/stretched-lan/stretched-lan.clab.yml`, 'stretched');
    assert.doesNotMatch(err, /exec/);
    labs.execUntilSuccess('stretched', 'host-a', 'ping', '-c1', '-W1', '192.168.100.20');
    const { out } = labs.exec('stretched', 'host-a', 'ip', 'neighbor', 'show', '192.168.100.20');
    // The neighbor entry has the other host's MAC, so there is no router between them.
    const peerMac = labs.exec('stretched', 'host-b', 'cat', '/sys/class/net/eth1/address').out.trim();
    assert.match(out, new RegExp(peerMac));
    labs.down('stretched');
  });

  it('flat-switch: nodes derived from each other get three distinct addresses', () => {
    labs.up(`${LABS}/flat-switch/flat-switch.clab.yml`, 'flat');
    for (const address of ['10.66.0.11', '10.66.0.13']) {
      const result = labs.exec('flat', 'attacker', 'ping', '-c1', '-W2', address);
      assert.equal(result.code, 0, result.out);
    }
    const { out } = labs.exec('flat', 'attacker', 'sh', '-c', 'echo $SEGMENT $TOOLS');
    assert.equal(out, 'lab yes\n');
    labs.down('flat');
  });

  it('edge-firewall: allows one client, rejects the other, and writes no host files', () => {
    const writtenFiles = ['/srv/state', '/opt/greeting', '/var/tmp/counters'];
    for (const file of writtenFiles) rmSync(file, { force: true });
    labs.up(`${LABS}/edge-firewall/lab/edge-firewall.clab.yml`, 'edge');
    const url = 'http://10.20.0.10:8080/greeting';
    const fetched = labs.execUntilSuccess('edge', '1', 'curl', '-s', '-m', '3', url);
    assert.equal(fetched.out, "IT'S UP\n");
    // curl exits with 7 when it cannot connect.
    assert.equal(labs.exec('edge', '2', 'curl', '-s', '-m', '3', url).code, 7);
    assert.equal(labs.exec('edge', 'fw', 'cat', '/srv/state').out, 'tables=1\n');
    for (const file of writtenFiles) assert.equal(existsSync(file), false, `${file} exists on the host`);
    labs.down('edge');
  });
});

describe('public labs in the embedded kernel', function () {
  this.timeout(600_000);
  const options = ['--kernel', 'embedded', '--clock', 'warp', '--seed', '1'];

  it("slow-gateway: a fault adds to the delay of the lab's qdisc", async () => {
    const run = await chaosRun(`${LABS}/slow-gateway/slow-gateway.chaos.yml`, ...options);
    assert.equal(run.code, 0, run.output);
    const baselineRttMs = getMeasure(onlyReport(run), 'baseline-rtt');
    const faultRttMs = getMeasure(onlyReport(run), 'fault-rtt');
    // netem at gw1:eth1 adds 150 ms, and the fault 40 ms each way. With the warp clock, forwarding costs only timer
    // ticks.
    assert.ok(baselineRttMs >= 150 && baselineRttMs < 151, `${baselineRttMs} ms`);
    assert.ok(faultRttMs >= 230 && faultRttMs < 231, `${faultRttMs} ms`);
  });

  it('shell-router: shell commands configure and restart the routers', async () => {
    const run = await chaosRun(`${LABS}/shell-router/shell-router.chaos.yml`, ...options);
    assert.equal(run.code, 0, run.output);
    assert.equal(onlyReport(run).verdict.outcome, 'pass');
  });
});
