import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunEvents } from '../../fault/run-events.ts';

/** Runs a scenario on plain Linux nodes. The lab is ready when the link between the nodes a and b is up. */
export function runOnLinuxNodes(
  { nodes = ['a', 'b'], exec = [] }: { readonly nodes?: readonly string[]; readonly exec?: readonly string[] },
  scenario: object,
  ...options: readonly string[]
): RunEvents {
  const topology = {
    defaults: { kind: 'linux', image: 'chaos/linux', exec },
    nodes: Object.fromEntries(nodes.map((name) => [name, {}])),
    links: [{ endpoints: ['a:eth1', 'b:eth1'] }],
  };
  const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  try {
    const lab = join(directory, 'lab.clab.yml');
    writeFileSync(lab, JSON.stringify({ name: 'plain', topology }));
    const ready = { hold: '0s', that: ['wires.up'] };
    return new RunEvents({ lab, observe: { wires: { link: {} } }, ready, ...scenario }, ...options);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
