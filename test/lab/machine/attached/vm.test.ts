import assert from 'node:assert/strict';
import { findTestGuestDocker } from '../../containerlab/find-guest-docker.ts';
import { assertRunPassed } from '../../run/assert-run-passed.ts';
import { MachineWithDocker, type MachineCommandResult } from '../machine-with-docker.ts';
import { prepareVmFiles } from './vm-image.ts';

const LAB = '/root/vm-lab';
const CONTAINERLAB = 'CLAB_VERSION_CHECK=disable $(ls -d /opt/cache/chaos/containerlab/*/containerlab)';

describe('a lab with QEMU guests behind the datapath of vrnetlab @extended', function () {
  this.timeout(1_800_000);
  let machine: MachineWithDocker;

  before(async function () {
    if (findTestGuestDocker() === undefined) this.skip();
    const mounts = [{ from: prepareVmFiles(), to: '/opt/vm' }];
    machine = await MachineWithDocker.start({ docker: 'with built-in images', mounts });
    await runOk(`cp -r /opt/chaos/test/lab/machine/attached/vm-lab ${LAB}
      docker run --name stand-in --network none -v ${LAB}/image:/new chaos/linux \\
        sh -c 'cp /new/launch /new/cli /usr/local/bin; ln -s /bin/true /usr/local/bin/service'
      docker commit stand-in crpd:stand-in
      docker commit -c 'ENTRYPOINT ["launch"]' -c 'HEALTHCHECK --interval=20s CMD test -e /run/booted' stand-in qemu-switch:1
      docker rm stand-in`);
  });

  after(() => (machine as MachineWithDocker | undefined)?.stop());

  async function runOk(script: string): Promise<string> {
    const { code, output, stdout } = await machine.run('sh', '-ec', script);
    assert.equal(code, 0, output);
    return stdout;
  }

  const inNode = (node: string, script: string): Promise<string> =>
    runOk(`docker exec clab-vms-${node} sh -ec '${script}'`);

  async function writeScenario(lab: string, ...steps: readonly string[]): Promise<string> {
    const timeline = steps.map((step, i) => `  - { id: s${i}, at: 500ms, for: 5s, ${step} }`).join('\n');
    const probes = 'probes: { ping: { icmp: { from: h1, to: 10.0.1.12, rate: 20/s } } }';
    const expect = 'expect: [{ name: recovers, back: ping.ok, of: s0.end, within: 5s }]';
    const ready = 'ready: { within: 20s, that: [ping.ok] }';
    await machine.write(
      `${LAB}/case.yml`,
      `name: case\nlab: ${lab}\n${probes}\n${ready}\ntimeline:\n${timeline}\nrecovery: 1s\n${expect}\n`,
    );
    return `${LAB}/case.yml`;
  }

  function assertResult(
    { code, output }: MachineCommandResult,
    expected: number,
    ...patterns: readonly RegExp[]
  ): void {
    assert.equal(code, expected, output);
    for (const pattern of patterns) assert.match(output.replaceAll(/\s+/gu, ' '), pattern);
  }

  async function assertPasses(scenario: string): Promise<void> {
    const result = await machine.chaos('run', scenario, '--out', `${scenario}.run`);
    assertRunPassed(JSON.parse(await machine.read(`${scenario}.run/report.json`)), result);
  }

  it('is deployed from its file, with faults on an aliased link between two guests', async () => {
    await assertPasses(`${LAB}/deployed.yml`);
    assert.equal(await runOk('docker ps -aq'), '');
  });

  describe('when chaos attaches to it', () => {
    const readDatapaths = (): Promise<string> =>
      runOk(`for node in vm1 vm2; do docker exec clab-vms-$node sh -c '
        nft list tables; tc qdisc show | sort; for n in 1 2; do tc filter show dev tap$n ingress; done'; done`);

    before(() =>
      runOk(`${CONTAINERLAB} deploy --topo ${LAB}/vms.clab.yml
        timeout 400 sh -c 'until [ $(docker ps -q --filter health=healthy | wc -l) = 2 ]; do sleep 5; done' ||
          { docker logs clab-vms-vm1; exit 1; }`),
    );

    after(() => runOk(`${CONTAINERLAB} destroy --cleanup --topo ${LAB}/vms.clab.yml`));

    it('impairs and observes the frames between two guests, and restores their datapath', async () => {
      const before = await readDatapaths();
      await assertPasses(`${LAB}/split.yml`);
      assert.equal(await readDatapaths(), before);
    });

    it('rejects admin-down, because the guest keeps its carrier', async () => {
      await inNode('h1', 'ip link set eth1 down');
      const seen = await inNode('vm1', 'cat /sys/class/net/eth1/carrier; cli cat /sys/class/net/eth0/carrier');
      await inNode('h1', 'ip link set eth1 up');
      assert.equal(seen, '0\n1\n');
      const scenario = await writeScenario(
        '{ attach: vms }',
        'admin-down: { end: "h1:eth1" }',
        'admin-down: { end: "h2:eth3" }',
      );
      assertResult(
        await machine.chaos('run', scenario),
        64,
        /case\.yml:6:11: .* admin-down would not reach 'vm1', because a VM does not see the interfaces of its container \(use carrier-loss/u,
        /admin-down would not reach 'hidden'/u,
      );
    });

    it('takes the carrier from both guests, and stops a guest and waits for its health check', async () => {
      const before = await readDatapaths();
      await assertPasses(`${LAB}/cables.yml`);
      assert.equal(await readDatapaths(), before);
      assert.equal(await runOk('docker ps -q --filter health=healthy | wc -l'), '2\n');
    });

    it('gives the guests their carrier back after chaos is killed', async () => {
      const readCarriers = async (): Promise<string> =>
        (await inNode('vm1', 'cli cat /sys/class/net/eth1/carrier')) +
        (await inNode('vm2', 'cli cat /sys/class/net/eth0/carrier'));
      const timeline = '[{ id: cut, at: 0s, for: 10m, carrier-loss: { link: vm1~vm2 } }]';
      await machine.write(`${LAB}/long.yml`, `name: long\nlab: { attach: vms }\ntimeline: ${timeline}\n`);
      const run = machine.startRun(`${LAB}/long.yml`, '--out', `${LAB}/long.run`);
      await run.waitForOutput(/step cut starts/u);
      while ((await readCarriers()) !== '0\n0\n');
      await run.signal('SIGKILL');
      await run.ended;
      assertResult(await machine.chaos('cleanup'), 0);
      assert.equal(await readCarriers(), '1\n1\n');
    });

    it('restores the datapath after chaos is killed', async () => {
      const before = await readDatapaths();
      const run = machine.startRun(`${LAB}/split.yml`, '--out', `${LAB}/killed.run`);
      await run.waitForOutput(/lab is up|waiting until the lab is ready/u);
      assert.match(await readDatapaths(), /chaos_taps/u);
      await run.signal('SIGKILL');
      await run.ended;
      assertResult(await machine.chaos('cleanup'), 0);
      assert.equal(await readDatapaths(), before);
      assert.match(
        await inNode('vm1', 'cli "for i in 1 2 3 4 5 6 7 8; do ping -c1 -W2 10.0.0.2 && break; done"'),
        /1 packets received/u,
      );
    });

    it('does not report a fault as delivered if the node sends its frames around it', async () => {
      const index = (await inNode('box', 'ip -o link show uplink-1 | cut -d: -f1')).trim();
      await runOk(`docker cp ${LAB}/raw.pl clab-vms-box:/; docker exec -d clab-vms-box perl /raw.pl ${index}`);
      await inNode(
        'box',
        'for pair in "1 2" "2 1"; do set -- $pair; tc qdisc add dev eth$1 clsact; tc filter add dev eth$1 ingress matchall action mirred egress redirect dev eth$2; done',
      );
      const scenario = await writeScenario(
        '{ attach: vms }',
        'black-hole: { link: box~h2, toward: h2 }',
        'impair: { link: "box:uplink/1", toward: h1, delay: 50ms }',
      );
      assertResult(
        await machine.chaos('run', scenario, '--out', `${LAB}/bypass.run`),
        2,
        /'s0' could not be verified: frames on box:eth2 -> h2:eth2 \(n = \d+\) may have bypassed the fault/u,
        /'s1' could not be verified: frames on box:uplink\/1 -> h1:eth3 \(n = \d+\) may have bypassed the fault/u,
      );
      const enter = 'nsenter --net=/proc/$(docker inspect -f {{.State.Pid}} clab-vms-box)/ns/net';
      const validate = `nsenter --net=/proc/1/ns/net /node/node /opt/chaos/dist/cli/main.js validate ${scenario}`;
      assertResult(
        await machine.run('sh', '-c', `${enter} perl ${LAB}/xdp.pl ${index} ${validate}`),
        64,
        /box:uplink\/1 has an XDP program/u,
      );
    });
  });
});
