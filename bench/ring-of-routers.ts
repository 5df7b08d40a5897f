import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const FRR_CONF = [
  ...[1, 2, 3, 4, 5].map((port) => `interface eth${port}\n ip ospf network point-to-point\n`),
  'router ospf\n network 10.0.0.0/8 area 0\n',
].join('');

/**
 * Writes a lab of OSPF routers and a scenario that cuts one link. A quarter of the routers form a ring, and each of
 * those has three spurs.
 * @param changes sections that override those of the scenario
 * @returns the scenario's path
 */
export function writeRing(directory: string, routers: number, changes: object = {}): string {
  const inRing = Math.ceil(routers / 4);
  const exec = Array.from({ length: routers }, (_, i) => [`ip address add ${loopback(i)}/32 dev lo`]);
  const links = exec.map((_, i) => ({
    endpoints: [i, (i + 1) % inRing].map((router, side) => {
      const commands = exec[router] ?? [];
      const port = `eth${commands.length}`;
      commands.push(`ip address add 10.1.${i}.${side + 1}/30 dev ${port}`);
      return `r${router}:${port}`;
    }),
  }));
  const nodes = Object.fromEntries(exec.map((lines, i) => [`r${i}`, { exec: lines }]));
  const defaults = { kind: 'linux', image: 'chaos/frr', binds: ['frr.conf:/etc/frr/frr.conf:ro'] };
  const scenario = {
    name: `ring-of-${routers}`,
    lab: 'ring.clab.yml',
    observe: { core: { ospf: {} }, fib: { routes: {} } },
    probes: { flow: { path: { from: 'r0', to: 'r1', address: loopback(1), source: loopback(0) } } },
    ready: { within: '5m', hold: '15s', that: ['core.full', 'fib.complete', 'flow.ok'] },
    timeline: [{ id: 'cut', at: '4s', for: '17s', 'carrier-loss': { link: 'r0~r1' } }],
    recovery: '35s',
    measure: {
      flow: { convergence: 'flow', of: 'cut.start' },
      tables: { convergence: 'fib', of: 'cut.start' },
    },
    expect: [{ back: 'flow.ok', of: 'cut.start', within: '10s' }],
  };
  writeFileSync(join(directory, 'frr.conf'), FRR_CONF);
  writeFileSync(
    join(directory, 'ring.clab.yml'),
    JSON.stringify({ name: 'ring', topology: { defaults, nodes, links } }),
  );
  writeFileSync(join(directory, 'ring.yml'), JSON.stringify({ ...scenario, ...changes }));
  return join(directory, 'ring.yml');
}

function loopback(router: number): string {
  return `10.0.0.${router + 1}`;
}
