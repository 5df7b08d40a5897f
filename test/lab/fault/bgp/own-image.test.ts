import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { warmChaos } from '../../run/warm-chaos.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { useTestImages } from '../../compose/test-images.ts';

const formatConfiguration = (own: number, other: number): string => `router bgp 6500${own}
 no bgp ebgp-requires-policy
 neighbor 10.0.0.${other} remote-as external
 neighbor 10.0.0.${other} timers connect 1
`;

const createNode = (number: number) => ({
  kind: 'linux',
  image: 'acme/router:1',
  cmd: 'sleep infinity',
  binds: [`r${number}.conf:/etc/frr/frr.conf`],
  exec: [`ip address add 10.0.0.${number}/24 dev eth1`, '/usr/lib/frr/frrinit.sh start'],
});

const SCENARIO = {
  name: 'own-image',
  lab: 'lab.clab.yml',
  observe: { peers: { bgp: {} } },
  ready: { within: '60s', that: ['peers.sessions == 1'] },
  recovery: '5s',
};

describe('FRR that a script starts in a third-party image', function () {
  this.timeout(600_000);
  const { path } = useTempDirectory();
  const getStore = useTestImages({ 'acme/router:1': { from: 'frr', files: { '/etc/frr/daemons': 'bgpd=yes\n' } } });
  const write = (name: string, data: object): void => writeFileSync(join(path(), name), JSON.stringify(data));

  function run(commandLine: string, scenario: object): void {
    write('scenario.yml', { ...SCENARIO, ...scenario });
    const { code, stdout, stderr } = warmChaos(commandLine.split(' '), path(), {
      env: getStore().env,
      timeoutMs: 500_000,
    });
    assert.equal(code, 0, stdout + stderr);
  }

  beforeEach(() => {
    writeFileSync(join(path(), 'r1.conf'), formatConfiguration(1, 2));
    writeFileSync(join(path(), 'r2.conf'), formatConfiguration(2, 1));
    const topology = {
      nodes: { r1: createNode(1), r2: createNode(2) },
      links: [{ endpoints: ['r1:eth1', 'r2:eth1'] }],
    };
    write('lab.clab.yml', { name: 'pair', topology });
  });

  it('accepts the faults that send commands to a daemon', () => {
    const neighbor = 'neighbor 10.0.0.2 shutdown';
    const config = { node: 'r1', vtysh: ['router bgp 65001', neighbor], undo: ['router bgp 65001', `no ${neighbor}`] };
    run('run scenario.yml --out out', {
      timeline: [
        { id: 'leak', at: '1s', for: '3s', route: { node: 'r1', leak: '192.0.2.0/24' } },
        { id: 'reset', at: '5s', 'bgp-reset': { node: 'r1' } },
        { id: 'shutdown', at: '15s', for: '2s', config },
      ],
      expect: [{ that: 'peers.sessions == 0', at: 'shutdown.start + 1s' }],
    });
  });

  it('is hunted through its daemons, and not through its idle command', () => {
    const kinds = ['bgp-reset', 'admin-down', 'pause', 'restart'];
    run('hunt scenario.yml --runs 1 --jobs 1 --out out', { recovery: '15s', hunt: { kinds } });
    const { untested } = JSON.parse(readFileSync(join(path(), 'out/hunt.json'), 'utf8')).coverage.systematic;
    const cases = JSON.stringify(untested);
    for (const fault of [/bgp-reset/, /admin-down/, /pause: \{node: r\d, process: bgpd/]) assert.match(cases, fault);
    assert.doesNotMatch(cases, /service: cmd/);
  });
});
